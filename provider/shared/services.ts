/** Reads and changes the services of a whole swarm, whichever stack they belong to. */
import { isNotFound } from '../../core/docker/engine-api';
import { type ServiceSpec } from '../../core/docker/types';
import { type SwarmLook } from '../../core/swarm/services/replicas';
import { canonical } from '../../core/swarm/services/tasks';
import { type OperationContext } from '../protocol/resource';
import { type RunOnManager } from './access';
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
