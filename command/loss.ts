/**
 * When a command finds no manager, or no nodes in the state, the swarm may be lost, as after a reinstallation of its
 * machines. This file then probes the machines, and puts their condition and the way to restore the swarm into the
 * command's error. core/swarm/data/restore/loss.ts has the rules and the texts.
 */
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

/** A machine of the state, with the host, port and host key that the environment file gives it today. */
export interface PresentMachine extends StoredNode {
  /** False if the file doesn't say where the machine is (as if the program creates it), or has another jump host. */
  isDeclared: boolean;
  /** True if its host or port in the file differs from that in the state. */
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

/** Returns the machines of the state, each with the connection from the file where the file has a usable one. */
export function presentMachines(target: NamedEnvironment, resources: readonly StoredResource[]): PresentMachine[] {
  const { nodes, ssh, machines, hosts } = declaredSettings(target);
  const entries = !traitsOf(machines?.kind).isCreated && Array.isArray(nodes) ? nodes : [];
  const hostKeys = new HostKeys({ ...ssh });
  return machinesAmong(resources).map((stored) => {
    const { name, connection: old } = stored;
    const entry = entries.find((node) => node.name === name);
    const host = entry?.host ?? entry?.address;
    const keyInFile = entry?.hostKey;
    // With `network` settings, a machine answers at `host` only until it has got its fixed `address`.
    const mayHaveLeftHost = (entry?.network ?? hosts?.network) !== undefined && host !== entry?.address;
    // The file isn't validated, so a host or key may be a mapping such as `{ secure: … }`, which is unusable here.
    if (typeof host !== 'string' || typeof keyInFile === 'object' || mayHaveLeftHost)
      return { ...stored, isDeclared: false, hasMoved: false, hasDeclaredKey: false };
    const port = entry?.port ?? ssh?.port ?? old.port;
    // A key in the file counts before those in known_hosts.
    const keys = keyInFile
      ? [keyInFile]
      : hostKeys.pinned({ host, port, client: old.client }, undefined, name, '').knownHostKeys;
    // The key from the state stays in use if it is among these, or if there are none.
    const hostKey = keys.find((key) => key === old.hostKey) ?? keys[0] ?? old.hostKey;
    return {
      ...stored,
      connection: { ...old, host, port, hostKey },
      // The connection keeps the jump host from the state, which is wrong if the file has another one.
      isDeclared: old.proxy?.host === (entry?.jumpHost ?? ssh?.jumpHost)?.host,
      hasMoved: host !== old.host || port !== old.port,
      hasDeclaredKey: keys.length > 0,
    };
  });
}

/** Returns an error that explains the loss of the swarm, or `error` itself if nothing points to a loss. */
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
  const hasNoNodes = hasCode(error, 'no-nodes');
  // After a refused login, no machine is probed, as another try could lock the user out.
  const hasNoManager = error instanceof NoManager && !error.isLoginRefused;
  if (!hasNoNodes && !hasNoManager) return error;
  const storedEnvironment = storedEnvironmentIn(agreementsOf(running), resources);
  // A state with neither nodes nor data has nothing to lose.
  if (hasNoNodes && storedEnvironment.data.length === 0) return error;
  const machines = presentMachines(running, resources);
  // If all managers are off, probing them again only helps if the file gives a machine a new address.
  const isOff = error instanceof NoManager && error.areAllOff && !machines.some(({ hasMoved }) => hasMoved);
  const loss = isOff ? undefined : await findLoss(access, machines, storedEnvironment, quietly);
  if (isOff || loss?.kind === 'unreachable')
    return new Error(`${error.message}\n       ${ifLostForGood(storedEnvironment)}`, { cause: error });
  return loss ? new Error(loss.message, { cause: error }) : error;
}
