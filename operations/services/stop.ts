import { type ServiceSpec } from '../../core/docker/types';
import { isScheduled, suspended, withRunStopped } from '../../core/swarm/schedules/marks';
import { isGlobal, isJob } from '../../core/swarm/services/mode';
import { unfinished } from '../../core/swarm/services/tasks';
import { type RunOnManager } from '../access/access';
import { changeService } from '../access/services';
import { waitUntil, type Observation } from '../access/wait';
import { type StepContext } from '../context';

/** No node has this id, so a service with this constraint runs nowhere. */
export const NOWHERE = 'node.id==none';

/** Time that Docker gives a container to stop if its service has no `stop_grace_period`. */
const DEFAULT_GRACE_SECONDS = 10;
/** Time for the swarm to notice that containers have ended. */
const NOTICE_SECONDS = 60;

/**
 * Stops services and waits until their containers have ended. For services of the environment's stacks, an `up` with
 * refresh finds the difference and starts them again.
 * @param names of services on the swarm
 * @param stop returns the spec of a stopped service
 * @throws StepError if containers don't end
 */
export async function stopServices(
  on: RunOnManager,
  names: readonly string[],
  context: Pick<StepContext, 'signal' | 'status'>,
  stop = stopped,
): Promise<void> {
  const { signal } = context;
  const all = await on(({ api }) => api.services({}, { signal }));
  const services = all.filter(({ Spec }) => names.includes(Spec.Name) && !isJob(Spec.Mode));
  await Promise.all(services.map(({ ID }) => changeService(on, ID, context, stop)));
  const graces = services.map(({ Spec }) => graceSecondsOf(Spec));
  const wait = {
    machine: names.join(', '),
    step: 'its containers to end',
    limitSeconds: Math.max(DEFAULT_GRACE_SECONDS, ...graces) + NOTICE_SECONDS,
    fix: 'find the containers that still run with `docker service ps`, stop them, then run this again',
  };
  await waitUntil(wait, context, async (): Promise<Observation<true>> => {
    const ids = services.map(({ ID }) => ID);
    if (ids.length === 0) return { done: true };
    const [tasks, nodes] = await on(({ api }) =>
      Promise.all([api.tasks({ service: ids }, { signal }), api.nodes({}, { signal })]),
    );
    const running = unfinished(tasks, nodes).length;
    return running === 0 ? { done: true } : { pending: `${running} still running` };
  });
}

/** Returns the specification of the same service with no tasks. */
export function stopped(spec: ServiceSpec): ServiceSpec {
  if (isScheduled(spec)) return suspended(withRunStopped(spec, Date.now() / 1000));
  if (!isGlobal(spec.Mode)) return { ...spec, Mode: { Replicated: { Replicas: 0 } } };
  const { Placement: placement, ...task } = spec.TaskTemplate;
  const constraints = placement?.Constraints ?? [];
  if (constraints.includes(NOWHERE)) return spec;
  return { ...spec, TaskTemplate: { ...task, Placement: { ...placement, Constraints: [...constraints, NOWHERE] } } };
}

function graceSecondsOf({ TaskTemplate: { ContainerSpec: container } }: ServiceSpec): number {
  return (container?.StopGracePeriod ?? DEFAULT_GRACE_SECONDS * 1e9) / 1e9;
}
