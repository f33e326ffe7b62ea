/**
 * Follows the crashes of tasks while a command waits for the environment to be healthy (../settle.ts). The command
 * calls `judge` with each new snapshot of the swarm. For each service it learns whether the service keeps crashing, or
 * whether the new task after a crash has to be watched for longer.
 */
import { type ApiTask } from '../../../core/docker/types';
import { isAnyJob } from '../../../core/swarm/services/mode';
import { judgeConvergence } from '../../../core/swarm/services/rollout/convergence';
import { type CrashVerdict, isCrash, judgeCrashes } from '../../../core/swarm/services/rollout/crashes';
import { TaskHistory } from '../../../core/swarm/services/rollout/task-history';
import { lastOf } from '../../../core/swarm/services/tasks';
import type { SwarmSnapshot } from '../../../core/swarm/snapshot';

export class CrashWatch {
  private readonly history = new TaskHistory();
  /** The tasks of the first snapshot, by id. */
  private first?: ReadonlyMap<string, ApiTask>;
  /**
   * When each task that has started during the watch was first seen running, by id. This is this computer's time, as
   * the nodes' clocks may differ.
   */
  private readonly runningSince = new Map<string, number>();

  /** @param isWanted returns true for the name of a service to watch */
  constructor(private readonly isWanted: (service: string) => boolean) {}

  /** @param now milliseconds since 1970 @returns the verdict for each service, by its name */
  judge(snapshot: SwarmSnapshot, now: number): Map<string, CrashVerdict> {
    const tasks = this.history.add(snapshot.tasks);
    const { runningSince } = this;
    const first = (this.first ??= new Map(tasks.map((task) => [task.ID, task])));
    const started = tasks.filter(
      ({ ID, Status }) => Status.State === 'running' && first.get(ID)?.Status.State !== 'running',
    );
    for (const { ID } of started) if (!runningSince.has(ID)) runningSince.set(ID, now);
    const earlierCrashes = new Set([...first.values()].filter(isCrash).map(({ ID }) => ID));
    const watched = snapshot.services.filter(({ Spec }) => this.isWanted(Spec.Name) && !isAnyJob(Spec));
    const verdicts = judgeConvergence(watched, tasks, snapshot.nodes).services.map(({ name, slots }) => {
      const counted = [...slots].map(([slot, ofSlot]) => [slot, withoutOldCrashes(ofSlot, earlierCrashes)] as const);
      // After an `excused` crash, the new task is only watched for the shortest time.
      const circumstances = { tasks: snapshot.tasks, runningSince, excused: earlierCrashes };
      return [name, judgeCrashes(new Map(counted), now, circumstances)] as const;
    });
    return new Map(verdicts);
  }
}

/**
 * Drops a slot's crashes from before the watch, except the slot's latest crash, so that its new task is still watched.
 * Old and new crashes aren't added up, as the user may have fixed the cause while the next task was already running.
 */
function withoutOldCrashes(tasks: readonly ApiTask[], earlierCrashes: ReadonlySet<string>): ApiTask[] {
  const last = lastOf(tasks.filter(isCrash));
  return tasks.filter((task) => task === last || !earlierCrashes.has(task.ID));
}
