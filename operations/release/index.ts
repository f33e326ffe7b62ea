/** The one sequence of a release. Deployments, `rollback` and `restart` only differ in their plans. */
import type { StepContext } from '../context';
import type { DataAccess } from '../data/reader';
import { provideImages } from '../images/provide';
import { type WithLock } from '../lock';
import type { ReleasePlan } from './plan';
import { checkOrRefuse, refuseObstacles } from './refusals';
import { EarlyTasksError, Rollout } from './rollout';

export type ReleaseAccess = DataAccess & { withLock: WithLock };

/**
 * @param work what others are told while the swarm is locked
 * @throws ReleaseRefusal or DataRefusal before any task has stopped; else a StepError after the changes were undone
 */
export function release<Result>(
  work: string,
  makePlan: () => Promise<ReleasePlan<Result>>,
  access: ReleaseAccess,
  context: StepContext,
): Promise<Result> {
  const attempt = (): Promise<Result> =>
    access.withLock(work, async () => {
      const plan = await makePlan();
      const checked = await checkOrRefuse(plan, access, context);
      refuseObstacles(await provideImages(checked, access, context), plan);
      const rollout = new Rollout(plan, checked, access, context);
      try {
        await rollout.apply();
        await rollout.judge();
      } catch (error) {
        throw await rollout.undo(error);
      } finally {
        rollout.stopWatching();
      }
      return rollout.record();
    });
  return attempt().catch((error: unknown) => {
    if (!(error instanceof EarlyTasksError)) throw error;
    context.info(
      'retrying: tasks started on a node before their network was ready there, or their configs and secrets',
    );
    return attempt();
  });
}
