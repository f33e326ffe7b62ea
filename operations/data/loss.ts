/**
 * Finds out whether a swarm is lost, as when its managers were replaced by empty machines. This file asks the machines,
 * and changes nothing. core/swarm/data/restore/loss.ts decides from their answers.
 */
import { StepError } from '../../core/errors';
import { HostKeyError } from '../../core/ssh/errors/dial-errors';
import { formatHostKey, parseHostKey } from '../../core/ssh/keys/host-key';
import {
  judgeLoss,
  type MachineProbe,
  type StoredEnvironment,
  type SwarmLoss,
} from '../../core/swarm/data/restore/loss';
import { isFolder } from '../../core/swarm/data/volumes/local';
import { type MachineEndpoint } from '../../core/swarm/endpoints';
import { type Access, type AccessContext, type ConnectedMachine } from '../access/access';
import { isUnreachable } from '../no-manager';
import { inspectPaths } from './files';

/** Prints something if the machine has, or has had, Docker. */
const FIND_DOCKER = 'ls -d /var/lib/docker 2>/dev/null; command -v docker; command -v dockerd; true';

/** Returns undefined if the swarm may still have a manager. */
export async function findLoss(
  access: Access,
  machines: readonly (MachineEndpoint & { role: string })[],
  stored: StoredEnvironment,
  context: AccessContext,
): Promise<SwarmLoss | undefined> {
  const probeAll = (role: string): Promise<MachineProbe[]> =>
    Promise.all(machines.filter((one) => one.role === role).map((one) => probeMachine(access, one, stored, context)));
  const managers = await probeAll('manager');
  // The workers only matter once the swarm is known to be gone: they may have some of its data left.
  const isSwarmGone = managers.every(({ kind }) => kind === 'no manager');
  return judgeLoss(managers, isSwarmGone ? await probeAll('worker') : [], stored);
}

/**
 * Finds out whether a machine is certainly no manager, and which data it has. Throws only if the run is cancelled. The
 * result is `unknown` whenever the machine may still be a manager, also after an error.
 */
export async function probeMachine(
  access: Access,
  { name, connection }: MachineEndpoint,
  { data }: StoredEnvironment,
  context: AccessContext,
): Promise<MachineProbe> {
  const machine = { name, connection: { ...connection, dialErrorLimit: 1 } };
  const probe = access.connect(machine, { ...context, mayBeDown: true }).then(
    (connected) => readMachine(connected, data.filter(isFolder), context.signal),
    (error: unknown) => explainFailedLogin(access, machine, error, context),
  );
  return probe.catch(() => {
    context.signal.throwIfAborted();
    return { name, kind: 'unknown' };
  });
}

async function explainFailedLogin(
  access: Access,
  machine: MachineEndpoint,
  error: unknown,
  context: AccessContext,
): Promise<MachineProbe> {
  const { name, connection } = machine;
  if (isUnreachable(error)) return { name, kind: 'unreachable' };
  const expected = parseHostKey(connection.hostKey ?? '');
  const isKeyRefused = error instanceof StepError && error.code === 'host-key';
  if (!expected || !isKeyRefused) return { name, kind: 'unknown' };
  const shown = await access.hostKeyOf(machine, context, expected);
  // The expected key is refused if known_hosts revokes it. That is no sign of a new machine.
  if (shown.equals(expected.blob)) return { name, kind: 'unknown' };
  const cause = new HostKeyError(expected.blob, shown).message;
  return { name, kind: 'other key', cause, hostKey: formatHostKey(shown) };
}

async function readMachine(
  { name, api, ssh }: ConnectedMachine,
  folders: readonly string[],
  signal: AbortSignal,
): Promise<MachineProbe> {
  const swarm = (await api.info({ signal }).catch(() => undefined))?.Swarm;
  // An engine that is locked, still joining, in error or not answering may be a manager too.
  const mayManage = swarm
    ? swarm.ControlAvailable || !['inactive', 'active'].includes(swarm.LocalNodeState)
    : (await ssh.run('looking for Docker', FIND_DOCKER, { signal, timeoutSeconds: 60 })) !== '';
  if (mayManage) return { name, kind: 'unknown' };
  const volumes = swarm ? await api.volumes({ signal }) : [];
  // Without a reference file (''), files of any age count.
  const paths = await inspectPaths(ssh, new Map(folders.map((folder) => [folder, ''])), signal);
  const filled = [...paths].filter(([, { content }]) => !['missing', 'empty'].includes(content));
  return { name, kind: 'no manager', data: [...volumes.map(({ Name }) => Name), ...filled.map(([path]) => path)] };
}
