/** Stops services without removing them, as for a shutdown or the move of a volume, and waits for their tasks. */
import { type ApiFilter, type ApiTask, type ServiceSpec } from '../../core/docker/types';
import { DEFAULT_GRACE_SECONDS, graceSecondsOf, LONGEST_SAFE_GRACE_SECONDS } from '../../core/swarm/releases/slow-stop';
import { isScheduled, suspended, withRunStopped } from '../../core/swarm/schedules/marks';
import { isGlobal, isJob } from '../../core/swarm/services/mode';
import { unfinished } from '../../core/swarm/services/tasks';
import { type RunOnManager } from '../access/access';
import { changeService } from '../access/services';
import { waitUntil, type Observation } from '../access/wait';
import { type StepContext } from '../context';

/** No node has this id, so a service with this constraint runs nowhere. */
export const NOWHERE = 'node.id==none';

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
  if (services.length === 0) return;
  const graces = services.map(({ Spec }) => graceSecondsOf(Spec.TaskTemplate));
  const filter = { service: services.map(({ ID }) => ID) };
  await waitUntilEnded(names.join(', '), graces, context, () => readUnfinished(on, filter, context));
}

/**
 * Waits until stopping tasks have ended.
 * @param subject the services or the node, for messages
 * @param graces the seconds that the tasks may take
 * @param readTasks lists the tasks that are left
 * @throws StepError if they take much longer
 */
export async function waitUntilEnded(
  subject: string,
  graces: readonly number[],
  context: Pick<StepContext, 'signal' | 'status'>,
  readTasks: () => Promise<ApiTask[]>,
): Promise<void> {
  const longest = Math.max(DEFAULT_GRACE_SECONDS, ...graces);
  const wait = {
    machine: subject,
    step: 'its containers to end',
    limitSeconds: longest + NOTICE_SECONDS,
    // A wait that may take minutes asks the manager less often.
    intervalMs: longest > LONGEST_SAFE_GRACE_SECONDS ? 1000 : undefined,
    fix: 'find the containers that still run with `docker service ps`, stop them, then run this again',
  };
  await waitUntil(wait, context, async (): Promise<Observation<true>> => {
    const { length } = await readTasks();
    return length === 0 ? { done: true } : { pending: `${length} still running` };
  });
}

/** Lists the tasks that haven't ended, on nodes that are Ready. */
export async function readUnfinished(
  on: RunOnManager,
  filter: ApiFilter,
  { signal }: Pick<StepContext, 'signal'>,
): Promise<ApiTask[]> {
  const [tasks, nodes] = await on(({ api }) => Promise.all([api.tasks(filter, { signal }), api.nodes({}, { signal })]));
  return unfinished(tasks, nodes);
}

/**
 * Returns the spec of the same service with no tasks. A scheduled job is suspended, a replicated service gets 0
 * replicas, and a global service gets the constraint {@link NOWHERE}.
 */
export function stopped(spec: ServiceSpec): ServiceSpec {
  if (isScheduled(spec)) return suspended(withRunStopped(spec, Date.now() / 1000));
  if (!isGlobal(spec.Mode)) return { ...spec, Mode: { Replicated: { Replicas: 0 } } };
  const { Placement: placement, ...task } = spec.TaskTemplate;
  const constraints = placement?.Constraints ?? [];
  if (constraints.includes(NOWHERE)) return spec;
  return { ...spec, TaskTemplate: { ...task, Placement: { ...placement, Constraints: [...constraints, NOWHERE] } } };
}
