/** Reads and changes the services of a whole swarm, whichever stack they belong to. */
import { isNotFound } from '../../core/docker/engine-api';
import { type ServiceSpec } from '../../core/docker/types';
import { type SwarmContents } from '../../core/swarm/services/refusals';
import { type SwarmLook } from '../../core/swarm/services/replicas';
import { canonical } from '../../core/swarm/services/tasks';
import { type RunningSwarm } from '../../core/swarm/takeover/stacks';
import { type OperationContext } from '../protocol/resource';
import { type ConnectedMachine, type RunOnManager } from './access';
import { changeVersioned } from './versioned';

type Context = Pick<OperationContext, 'signal'>;

export function readSwarm(onManager: RunOnManager, { signal }: Partial<Context> = {}): Promise<SwarmLook> {
  return onManager(async ({ api }) => {
    const [services, tasks, nodes] = await Promise.all([
      api.services({}, { signal }),
      api.tasks({}, { signal }),
      api.nodes({}, { signal }),
    ]);
    return { services, tasks, nodes };
  });
}

/** Reads everything in a swarm but its tasks. */
export async function readContents({ api }: ConnectedMachine, { signal }: Context): Promise<SwarmContents> {
  const [nodes, services, networks, configs, secrets] = await Promise.all([
    api.nodes({}, { signal }),
    api.services({}, { signal }),
    api.networks({}, { signal }),
    api.configs({}, { signal }),
    api.secrets({}, { signal }),
  ]);
  return { nodes, services, networks, configs, secrets };
}

export async function readRunningSwarm(manager: ConnectedMachine, { signal }: Context): Promise<RunningSwarm> {
  const [contents, tasks] = await Promise.all([readContents(manager, { signal }), manager.api.tasks({}, { signal })]);
  return { ...contents, tasks };
}

/** Changes the spec of a service, unless it has the change already or somebody has removed it. */
export async function changeService(
  onManager: RunOnManager,
  id: string,
  { signal }: Context,
  change: (spec: ServiceSpec) => ServiceSpec,
): Promise<void> {
  await onManager(({ api }) =>
    changeVersioned(async () => {
      const { Version, Spec } = await api.service(id, { signal });
      const spec = change(Spec);
      if (canonical(spec) !== canonical(Spec)) await api.serviceUpdate(id, Version.Index, { spec }, { signal });
    }),
  ).catch((error: unknown) => {
    if (!isNotFound(error)) throw error;
  });
}
