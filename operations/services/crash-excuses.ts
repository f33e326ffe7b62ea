/**
 * Decides which crashes don't count against a release. For example, shop_web crashes while shop_db is still starting,
 * and runs once shop_db listens. Such a crash is "excused". A release has one `CrashExcuses` for all its waves, and
 * ./wait.ts calls it after each reading of the tasks.
 */
import type { ApiTask } from '../../core/docker/types';
import { wasKilled } from '../../core/swarm/causes/container';
import { readinessOf } from '../../core/swarm/releases/first-start';
import { listensForOthers, type SiteRoute } from '../../core/swarm/releases/servers';
import { hasContainer, isEnded, isFailed, isWanted, lastOf } from '../../core/swarm/services/tasks';
import type { SwarmSnapshot } from '../../core/swarm/snapshot';
import type { Investigation } from '../access/on-node';
import { serversOf, tryServers } from './servers';

export interface ExcuseTerms {
  /** Names of the services whose crashes may be excused: those that start for the first time, and untouched ones. */
  excusable: ReadonlySet<string>;
  /** Names of the services whose tasks the deployment starts. */
  started: ReadonlySet<string>;
  /** The tasks before the deployment. */
  found: readonly ApiTask[];
  routes: readonly SiteRoute[];
  /** How long a starting task excuses the crashes of others. */
  limitSeconds: number;
}

export class CrashExcuses {
  /** Ids of the crashed tasks that were only waiting for another service. */
  readonly excused = new Set<string>();
  /** Ids of the tasks that weren't ready when a task crashed, by the id of that task. */
  private readonly awaited = new Map<string, string[]>();

  constructor(
    private readonly terms: ExcuseTerms,
    private readonly investigation: Investigation,
  ) {}

  /**
   * Leaves out the crashes that have happened while another service wasn't ready, unless that service has failed too.
   * The last crash of each replica always stays in the list, so that the task after it is watched for long enough.
   */
  async withoutExcusedCrashes(tasks: readonly ApiTask[], swarm: SwarmSnapshot): Promise<ApiTask[]> {
    const ids = swarm.services.filter(({ Spec }) => this.terms.excusable.has(Spec.Name)).map(({ ID }) => ID);
    const old = new Set(this.terms.found.filter(isEnded).map(({ ID }) => ID));
    const crashes = tasks
      .filter(({ ID }) => !old.has(ID))
      .filter((task) => ids.includes(task.ServiceID) && isFailed(task) && hasContainer(task) && !wasKilled(task))
      .sort((one, other) => one.CreatedAt.localeCompare(other.CreatedAt));
    const unseen = crashes.filter(({ ID }) => !this.awaited.has(ID));
    await Promise.all(unseen.map(async (crash) => this.awaited.set(crash.ID, await this.findUnready(crash, swarm))));
    const unfailedTasks = swarm.tasks.filter((task) => (task.JobIteration ? !isFailed(task) : !isEnded(task)));
    // True if a task that wasn't ready at the time of the crash has neither failed nor, unless it is a job, ended.
    const hadReason = (crash?: ApiTask): boolean =>
      unfailedTasks.some(({ ID }) => this.awaited.get(crash?.ID ?? '')?.includes(ID));
    const replicas = [
      ...Map.groupBy(crashes, ({ ServiceID, Slot, NodeID = '' }) => `${ServiceID} ${Slot ?? NodeID}`).values(),
    ];
    this.excused.clear();
    // The replica's next crash after such a crash is excused too: the database may have opened its port between the
    // task's attempt to connect and its end.
    for (const ofReplica of replicas)
      for (const [index, crash] of ofReplica.entries())
        if (hadReason(crash) || hadReason(ofReplica[index - 1])) this.excused.add(crash.ID);
    const last = replicas.map(lastOf);
    return tasks.filter((task) => !this.excused.has(task.ID) || last.includes(task));
  }

  /**
   * Returns the ids of the tasks that a crashed task may have been waiting for: recently created tasks that don't run
   * yet, don't listen yet, or still have to complete. `readinessOf` says which of these a service needs. All times are
   * from the leader's clock.
   */
  private async findUnready(crash: ApiTask, swarm: SwarmSnapshot): Promise<string[]> {
    const { started, routes, limitSeconds } = this.terms;
    const since = Date.parse(crash.UpdatedAt) - limitSeconds * 1000;
    const young = swarm.tasks.filter(
      (task) => isWanted(task) && !task.Status.Err && Date.parse(task.CreatedAt) > since,
    );
    const unready = swarm.services.map(async (service): Promise<ApiTask[]> => {
      const readiness = readinessOf(service, crash, started, routes);
      const tasks = readiness ? young.filter(({ ServiceID }) => ServiceID === service.ID) : [];
      const servers = readiness === 'listens' ? serversOf(service, { ...swarm, tasks }) : [];
      const tried = await tryServers(servers, [], this.investigation);
      return [
        ...tasks.filter(({ Status }) => Status.State !== 'running' || readiness === 'completes'),
        ...tried.flatMap(({ task, reading }) => (listensForOthers(reading) ? [] : task)),
      ];
    });
    return (await Promise.all(unready)).flat().map(({ ID }) => ID);
  }
}
