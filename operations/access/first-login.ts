/**
 * For `init --from`, which makes a project from an existing swarm: logs in to machines that no environment knows yet,
 * and reads their swarm. Nothing on them is changed.
 */
import { type ApiInfo, type ApiSwarm } from '../../core/docker/types';
import { StepError } from '../../core/errors';
import { hostOf } from '../../core/ip-addresses';
import { formatHostKey } from '../../core/ssh/keys/host-key';
import { type MachineEndpoint } from '../../core/swarm/endpoints';
import { type RunningSwarm } from '../../core/swarm/takeover/stacks';
import { type Access, type AccessContext, type ConnectedMachine } from './access';
import { readSwarmState } from './services';

export interface Visited extends ConnectedMachine {
  /** The key that the machine has proven to have. */
  hostKey: string;
  info: ApiInfo;
}

/**
 * @param machine if it has no `hostKey`, the key that it presents is trusted, unless known_hosts has a different key
 */
export async function firstLogin(access: Access, machine: MachineEndpoint, context: AccessContext): Promise<Visited> {
  const hostKey = machine.connection.hostKey ?? formatHostKey(await access.hostKeyOf(machine, context));
  const connected = await access.connect({ ...machine, connection: { ...machine.connection, hostKey } }, context);
  return { ...connected, hostKey, info: await connected.api.info({ signal: context.signal }) };
}

/** @throws StepError if the machine is no manager, or can't act as one */
export async function readWholeSwarm(
  manager: Visited,
  { signal }: AccessContext,
): Promise<RunningSwarm & { swarm: ApiSwarm }> {
  const problem = managerProblem(manager.info.Swarm);
  if (problem) throw new StepError({ subject: manager.name, step: 'reading the swarm', ...problem });
  const [swarm, contents] = await Promise.all([
    manager.api.swarmInspect({ signal }),
    readSwarmState(manager, { signal }),
  ]);
  return { swarm, ...contents };
}

function managerProblem(state: ApiInfo['Swarm']): { cause: string; fix: string } | undefined {
  if (state.LocalNodeState === 'locked')
    return { cause: 'it is locked', fix: 'run `docker swarm unlock` there, or name another manager' };
  if (['', 'inactive'].includes(state.LocalNodeState))
    return { cause: 'it is in no swarm', fix: 'name a manager of the swarm; for a new swarm, leave out --from' };
  if (state.LocalNodeState === 'active' && !state.ControlAvailable) {
    const managers = (state.RemoteManagers ?? []).map(({ Addr }) => hostOf(Addr)).sort();
    return { cause: 'it is a worker', fix: `name a manager; it knows ${managers.join(', ') || 'none'}` };
  }
  if (state.Cluster?.ID) return undefined;
  return {
    cause: state.Error || 'it has no contact with a majority of the managers',
    fix: 'start the managers that are down, or name another one',
  };
}
