/** Follows the crashes that a command sees while it waits for its verdict. */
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
  /** When each task that has started during the watch was first seen running, by id. The nodes' clocks may differ. */
  private readonly runningSince = new Map<string, number>();

  /** @param isWanted by the name of a service */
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
    const unwatched = new Set([...first.values()].filter(isCrash).map(({ ID }) => ID));
    const watched = snapshot.services.filter(({ Spec }) => this.isWanted(Spec.Name) && !isAnyJob(Spec));
    const verdicts = judgeConvergence(watched, tasks, snapshot.nodes).services.map(({ name, places }) => {
      const counted = [...places].map(([place, own]) => [place, withoutOldCrashes(own, unwatched)] as const);
      return [
        name,
        judgeCrashes(new Map(counted), now, { tasks: snapshot.tasks, runningSince, excused: unwatched }),
      ] as const;
    });
    return new Map(verdicts);
  }
}

/**
 * Drops the crashes from before the watch, unless such a crash is the latest of all: the new task still gets a trial.
 * Old and new crashes aren't added up, as the user may have fixed the cause while the next task was already running.
 */
function withoutOldCrashes(tasks: readonly ApiTask[], unwatched: ReadonlySet<string>): ApiTask[] {
  const last = lastOf(tasks.filter(isCrash));
  return tasks.filter((task) => task === last || !unwatched.has(task.ID));
}
