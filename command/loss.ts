/** Explains a swarm that can't be asked, if it may be lost (core/swarm/data/restore/loss.ts). */
import { traitsOf } from '../config/machines/kinds';
import { type EnvironmentFile } from '../config/schema';
import { HostKeys } from '../config/ssh/host-keys';
import { Failure, hasCode } from '../core/errors';
import { type StoredResource } from '../core/state/exported';
import { ifLostForGood, storedEnvironmentIn, unfinishedRestore } from '../core/swarm/data/restore/loss';
import { type Access, type AccessContext } from '../operations/access/access';
import { findLoss } from '../operations/data/loss';
import { NoManager } from '../operations/no-manager';
import { readRestoreRecord } from './data/restore-record';
import { guestAmong, machinesAmong, type StoredNode } from './stored';
import { agreementsOf, type NamedEnvironment } from './target';

/** A machine of the state, with the address and the host key that the user has declared since. */
export interface PresentMachine extends StoredNode {
  /** False if the file doesn't say where it is, as for a machine that the program creates. */
  isDeclared: boolean;
  hasMoved: boolean;
  /** True if the file or known_hosts has a key for it. */
  hasDeclaredKey: boolean;
}

/** Returns the settings of the environment file, not validated; none if it can't be read. */
export function declaredSettings({ project, environment }: NamedEnvironment): Partial<EnvironmentFile> {
  try {
    return project.fileOf(environment).merged.value ?? {};
  } catch {
    return {};
  }
}

export function presentMachines(target: NamedEnvironment, resources: readonly StoredResource[]): PresentMachine[] {
  const { nodes, ssh, machines, hosts } = declaredSettings(target);
  const entries = !traitsOf(machines?.kind).isCreated && Array.isArray(nodes) ? nodes : [];
  const hostKeys = new HostKeys({ ...ssh });
  return machinesAmong(resources).map((stored) => {
    const { name, connection: old } = stored;
    const entry = entries.find((node) => node.name === name);
    const [host, given] = [entry?.host ?? entry?.address, entry?.hostKey];
    // Such a machine answers at `host` only until it has got its fixed address.
    const mayBeAtEither = (entry?.network ?? hosts?.network) !== undefined && host !== entry?.address;
    if (typeof host !== 'string' || typeof given === 'object' || mayBeAtEither)
      return { ...stored, isDeclared: false, hasMoved: false, hasDeclaredKey: false };
    const port = entry?.port ?? ssh?.port ?? old.port;
    const keys = given
      ? [given]
      : hostKeys.pinned({ host, port, client: old.client }, undefined, name, '').knownHostKeys;
    const hostKey = keys.find((key) => key === old.hostKey) ?? keys[0] ?? old.hostKey;
    return {
      ...stored,
      connection: { ...old, host, port, hostKey },
      // Its jump host may have changed too.
      isDeclared: old.proxy?.host === (entry?.jumpHost ?? ssh?.jumpHost)?.host,
      hasMoved: host !== old.host || port !== old.port,
      hasDeclaredKey: keys.length > 0,
    };
  });
}

/** Returns the error with what the machines show; the same error if that is no loss. */
export async function explainLoss(
  error: unknown,
  running: NamedEnvironment & { access: Access; quietly: AccessContext; resources: readonly StoredResource[] },
): Promise<unknown> {
  const { environment, access, quietly, resources } = running;
  // Only the owner can restore a swarm.
  if (guestAmong(resources)) return error;
  if (hasCode(error, 'no-nodes') && readRestoreRecord(running)) {
    const { cause, fix } = unfinishedRestore(environment);
    return new Failure({ cause, fix }, { cause: error });
  }
  if (!(hasCode(error, 'no-nodes') || (error instanceof NoManager && !error.isLoginRefused))) return error;
  const holdings = storedEnvironmentIn(agreementsOf(running), resources);
  if (hasCode(error, 'no-nodes') && holdings.data.length === 0) return error;
  const machines = presentMachines(running, resources);
  const isOff = error instanceof NoManager && error.areAllOff && !machines.some(({ hasMoved }) => hasMoved);
  const loss = isOff ? undefined : await findLoss(access, machines, holdings, quietly);
  if (isOff || loss?.kind === 'unreachable')
    return new Error(`${error.message}\n       ${ifLostForGood(holdings)}`, { cause: error });
  return loss ? new Error(loss.message, { cause: error }) : error;
}
