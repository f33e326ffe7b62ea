/**
 * Plans the way back from a failed deployment, so that no earlier image starts on files that a new one has changed
 * (core/swarm/releases/changed-files.ts). A service whose files have changed is left alone. One whose files are still unchanged
 * is stopped, and the files are looked at again, as a program may write to them when it ends.
 */
import type { ApiService, ApiTask, ServiceSpec } from '../../core/docker/types';
import { isHttpsStack } from '../../core/https/sites';
import { type BeforeAndAfter, mustStopForCheck, type Obstacle } from '../../core/swarm/releases/changed-files';
import { type FailedDeployment, planUndo, type UndoPlan } from '../../core/swarm/releases/undo';
import type { TaskHistory } from '../../core/swarm/services/rollout/task-history';
import type { StepContext } from '../context';
import type { DataAccess } from '../data/reader';
import { stopForUpdate } from '../services/stop-for-update';
import { readStack } from '../services/view';
import { ChangedFiles } from './changed-files';
import type { Wave } from './services';

export interface SafeUndo extends UndoPlan {
  /** Why services keep their new image. */
  obstacles: Obstacle[];
  /** The services that were stopped for the look at their files. The caller starts or removes them. */
  stopped: ApiService[];
  /** The tasks of the stack, as they were read last. */
  tasks: readonly ApiTask[];
}

export async function planSafeUndo(
  deployment: Omit<FailedDeployment, 'outdated'> & Pick<Wave, 'stack' | 'limitSeconds'> & { history: TaskHistory },
  { before, now }: BeforeAndAfter,
  access: DataAccess,
  context: StepContext,
): Promise<SafeUndo> {
  const { stack, updated, limitSeconds, history } = deployment;
  const { onManager } = access;
  const planWith = (obstacles: Obstacle[]): SafeUndo => {
    const outdated = obstacles.map(({ earlier }) => earlier.Name);
    return { ...planUndo({ ...deployment, outdated }, now), obstacles, stopped: [], tasks: now.tasks };
  };
  const returningIn = ({ reverted, restored }: UndoPlan): ServiceSpec[] => [
    ...reverted.flatMap(({ ID }) => updated.get(ID) ?? []),
    ...restored,
  ];
  // A proxy only stores certificates, which any Caddy reads or orders again. All sites depend on its way back.
  if (isHttpsStack(stack)) return planWith([]);

  const files = new ChangedFiles(before, history.add(now.tasks), limitSeconds, access, context);
  const plan = planWith(await files.findObstacles(returningIn(planWith([])), now));
  const returning = returningIn(plan);
  const stopped = [...plan.reverted, ...plan.discarded].filter((one) =>
    mustStopForCheck(one, returning, { before, now }),
  );
  if (stopped.length === 0) return plan;

  await files.noteStarts(returning, await readStack(stack, onManager, context));
  const purpose = 'to see whether its files are unchanged';
  await Promise.all(stopped.map((service) => stopForUpdate(onManager, service, context, { purpose })));
  const ended = await readStack(stack, onManager, context);
  const obstacles = [...plan.obstacles, ...(await files.findObstacles(returning, ended))];
  return { ...planWith(obstacles), stopped, tasks: [...now.tasks, ...ended.tasks] };
}
