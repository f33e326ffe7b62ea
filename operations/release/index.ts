/**
 * The steps of every release. A caller locks and reads the swarm with {@link withSwarmForRelease}, builds its request,
 * and passes it to {@link planOrRefuse} and then to {@link execute}. Deployments, `rollback` and `restart` only differ
 * in their requests.
 */
import { changeRefusal, hasCode } from '../../core/errors';
import { refusalOfObstacles } from '../../core/swarm/releases/locate';
import { planRelease } from '../../core/swarm/releases/plan';
import { readSwarmState, type SwarmState } from '../access/services';
import { type StepContext, tell } from '../context';
import { provideImages } from './images';
import { observe, type PlannedRelease } from './observe';
import type { Passed, ReleaseAccess, ReleaseRequest } from './request';
import { type PortLender, Rollout } from './rollout';

/**
 * Locks and reads the swarm, and runs `release`. Repeats all that once if the release has only failed because tasks
 * started on a node before their network, configs or secrets were ready there.
 * @param work describes the release to other runs that find the swarm locked, such as `a release of shop`
 */
export async function withSwarmForRelease<Result>(
  work: string,
  access: ReleaseAccess,
  context: StepContext,
  release: (swarm: SwarmState) => Promise<Result>,
): Promise<Result> {
  const attempt = (): Promise<Result> =>
    access.withLock(work, async () => release(await access.onManager((manager) => readSwarmState(manager, context))));
  try {
    return await attempt();
  } catch (error) {
    if (!hasCode(error, 'early-tasks')) throw error;
    context.info(
      'retrying: tasks started on a node before their network was ready there, or their configs and secrets',
    );
    return attempt();
  }
}

/**
 * Reads the nodes, plans the release, and provides its images. Changes no service.
 * @throws StepError (`refused`)
 */
export async function planOrRefuse(
  request: ReleaseRequest,
  swarm: SwarmState,
  access: ReleaseAccess,
  context: StepContext,
): Promise<PlannedRelease> {
  const observed = await observe(request, swarm, access, context);
  const decision = planRelease(request, observed.seen);
  tell(decision.notices, context);
  if (decision.kind === 'refused') throw changeRefusal(decision.refusal);
  const { plan } = decision;
  const obstacles = await provideImages(
    plan.images,
    { logins: request.logins, supply: access.images },
    access,
    context,
  );
  if (obstacles.length > 0) throw changeRefusal(refusalOfObstacles(obstacles, request));
  return { ...observed, request, plan };
}

/**
 * Changes the services, and waits until they work. If they don't, undoes the changes.
 * @param ports frees the ports that other stacks still publish. Default: no other stack has a port of this one
 * @throws StepError after the changes were undone
 */
export async function execute(
  release: PlannedRelease,
  access: ReleaseAccess,
  context: StepContext,
  ports?: PortLender,
): Promise<Passed> {
  const rollout = new Rollout(release, access, context, ports);
  try {
    await rollout.apply();
    await rollout.judge();
  } catch (error) {
    throw await rollout.undo(error);
  } finally {
    rollout.stopWatching();
  }
  return rollout.finish();
}
