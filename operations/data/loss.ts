/** Looks at the machines of a swarm that has no working manager (core/swarm/data/restore/loss.ts). Changes nothing. */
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

export async function findLoss(
  access: Access,
  machines: readonly (MachineEndpoint & { role: string })[],
  stored: StoredEnvironment,
  context: AccessContext,
): Promise<SwarmLoss | undefined> {
  const look = (role: string): Promise<MachineProbe[]> =>
    Promise.all(machines.filter((one) => one.role === role).map((one) => lookAt(access, one, stored, context)));
  const managers = await look('manager');
  return judgeLoss(managers, managers.every(({ kind }) => kind === 'no manager') ? await look('worker') : [], stored);
}

export async function lookAt(
  access: Access,
  { name, connection }: MachineEndpoint,
  { data }: StoredEnvironment,
  context: AccessContext,
): Promise<MachineProbe> {
  const machine = { name, connection: { ...connection, dialErrorLimit: 1 } };
  const sighting = access.connect(machine, { ...context, mayBeDown: true }).then(
    (connected) => readMachine(connected, data.filter(isFolder), context.signal),
    async (error: unknown): Promise<MachineProbe> => {
      if (isUnreachable(error)) return { name, kind: 'unreachable' };
      const pinned = parseHostKey(connection.hostKey ?? '');
      if (!pinned || !(error instanceof StepError) || error.code !== 'host-key') throw error;
      const shown = await access.hostKeyOf(machine, context, pinned);
      // The key may be revoked.
      if (shown.equals(pinned.blob)) throw error;
      return {
        name,
        kind: 'other key',
        cause: new HostKeyError(pinned.blob, shown).message,
        hostKey: formatHostKey(shown),
      };
    },
  );
  return sighting.catch(() => {
    context.signal.throwIfAborted();
    return { name, kind: 'unknown' };
  });
}

async function readMachine(
  { name, api, ssh }: ConnectedMachine,
  folders: readonly string[],
  signal: AbortSignal,
): Promise<MachineProbe> {
  const swarm = (await api.info({ signal }).catch(() => undefined))?.Swarm;
  const mayManage = swarm
    ? swarm.ControlAvailable || !['inactive', 'active'].includes(swarm.LocalNodeState)
    : (await ssh.run('looking for Docker', FIND_DOCKER, { signal, timeoutSeconds: 60 })) !== '';
  if (mayManage) return { name, kind: 'unknown' };
  const volumes = swarm ? await api.volumes({ signal }) : [];
  const paths = await inspectPaths(ssh, new Map(folders.map((folder) => [folder, ''])), signal);
  const filled = [...paths].filter(([, { content }]) => !['missing', 'empty'].includes(content));
  return { name, kind: 'no manager', data: [...volumes.map(({ Name }) => Name), ...filled.map(([path]) => path)] };
}
