/** Follows the services that start for the first time, over all waves of a deployment. */
import type { ApiTask } from '../../core/docker/types';
import { failingHealthCheck, type HealthFault, wasKilled } from '../../core/swarm/causes/container';
import { listensForOthers, type SiteRoute } from '../../core/swarm/releases/servers';
import type { SwarmSnapshot } from '../../core/swarm/services/replicas';
import type { Convergence, ServiceConvergence } from '../../core/swarm/services/rollout/convergence';
import { describeWait, type FirstStarts, readinessOf } from '../../core/swarm/services/rollout/first-start';
import { describeEarlyEnd } from '../../core/swarm/services/rollout/set-up';
import {
  groupTasks,
  hasContainer,
  isEnded,
  isFailed,
  isWanted,
  lastOf,
  reasonOf,
} from '../../core/swarm/services/tasks';
import { serversOf, tryServers } from '../health/network/servers';
import { containerOf, type Investigation } from './diagnose';
import { OVERDUE_FIX, type SetUpWatch } from './set-up';

/** Pause between two looks at the health check of a starting task. */
const LOOK_MS = 10_000;

export class FirstStartWatch {
  /** Ids of the crashed tasks that were only waiting for another service. */
  readonly excused = new Set<string>();
  /** Ids of the tasks that weren't ready when a task crashed, by the id of that task. */
  private readonly awaited = new Map<string, string[]>();
  /** By the id of the task. */
  private readonly looks = new Map<string, { at: number; fault?: HealthFault }>();

  /** @param terms `limitSeconds` is how long a starting task excuses the crashes of others */
  constructor(
    private readonly starts: FirstStarts,
    readonly setUps: SetUpWatch,
    private readonly terms: { routes: readonly SiteRoute[]; limitSeconds: number },
    private readonly investigation: Investigation,
  ) {}

  has(service: string): boolean {
    return this.starts.specs.some(({ Name }) => Name === service);
  }

  /**
   * Leaves out the crashes that have happened while another service wasn't ready, unless that service has failed too.
   * The last crash of each replica stays, so that its successor has to outlast it.
   */
  async withoutExcusedCrashes(tasks: readonly ApiTask[], swarm: SwarmSnapshot): Promise<ApiTask[]> {
    const ids = swarm.services.filter(({ Spec }) => this.has(Spec.Name)).map(({ ID }) => ID);
    const crashes = tasks
      .filter((task) => ids.includes(task.ServiceID) && isFailed(task) && hasContainer(task) && !wasKilled(task))
      .sort((one, other) => one.CreatedAt.localeCompare(other.CreatedAt));
    const unseen = crashes.filter(({ ID }) => !this.awaited.has(ID));
    await Promise.all(unseen.map(async (crash) => this.awaited.set(crash.ID, await this.findUnready(crash, swarm))));
    const sound = swarm.tasks.filter((task) => (task.JobIteration ? !isFailed(task) : !isEnded(task)));
    const hadReason = (crash?: ApiTask): boolean =>
      sound.some(({ ID }) => this.awaited.get(crash?.ID ?? '')?.includes(ID));
    const replicas = [
      ...groupTasks(crashes, ({ ServiceID, Slot, NodeID = '' }) => `${ServiceID} ${Slot ?? NodeID}`).values(),
    ];
    this.excused.clear();
    // The database may have opened its port between a task's attempt to connect and its end.
    for (const own of replicas)
      for (const [index, crash] of own.entries())
        if (hadReason(crash) || hadReason(own[index - 1])) this.excused.add(crash.ID);
    const last = replicas.map(lastOf);
    return tasks.filter((task) => !this.excused.has(task.ID) || last.includes(task));
  }

  /** Fails the services whose set-up was cut short, or whose health check can never pass. */
  async judge(convergence: Convergence, swarm: SwarmSnapshot): Promise<Convergence> {
    await this.setUps.look(swarm);
    const services = await Promise.all(convergence.services.map((service) => this.judgeService(service)));
    return { ...convergence, services, failed: services.some(({ failed }) => failed) };
  }

  private async judgeService(service: ServiceConvergence): Promise<ServiceConvergence> {
    const { name } = service;
    const broken = this.setUps.cutShort.find((open) => open.service === name);
    if (broken) {
      const { task } = broken;
      const { cause, fix } = describeEarlyEnd(task);
      const known = service.errors.length > 0 || !task ? service.errors : [reasonOf(task) ?? []].flat();
      return { ...service, failed: true, early: false, suspect: task, errors: [...known, cause], fix };
    }
    const checked = await this.withHealthFault(service);
    const setUp = this.setUps.describeWait(name);
    if (checked.failed || setUp === undefined) return checked;
    return { ...checked, waitsFor: checked.waitsFor ?? setUp, fix: OVERDUE_FIX };
  }

  private async withHealthFault(service: ServiceConvergence): Promise<ServiceConvergence> {
    const { name, suspect } = service;
    const fault = this.has(name) && suspect?.Status.State === 'starting' ? await this.healthOf(suspect) : undefined;
    if (!suspect || !fault) return service;
    return { ...service, failed: service.failed || fault.lacksProgram, waitsFor: describeWait(suspect, fault) };
  }

  private async healthOf(task: ApiTask): Promise<HealthFault | undefined> {
    const look = this.looks.get(task.ID) ?? { at: Date.now() };
    this.looks.set(task.ID, look);
    if (Date.now() - look.at < LOOK_MS) return look.fault;
    const container = await containerOf(task, this.investigation);
    const fault = container && failingHealthCheck(container, task);
    this.looks.set(task.ID, { at: Date.now(), fault });
    return fault;
  }

  /** Returns the ids of the tasks that a crashed task may have been waiting for. Goes by the leader's clock. */
  private async findUnready(crash: ApiTask, swarm: SwarmSnapshot): Promise<string[]> {
    const { routes, limitSeconds } = this.terms;
    const since = Date.parse(crash.UpdatedAt) - limitSeconds * 1000;
    const young = swarm.tasks.filter(
      (task) => isWanted(task) && !task.Status.Err && Date.parse(task.CreatedAt) > since,
    );
    const unready = swarm.services.map(async (service): Promise<ApiTask[]> => {
      const readiness = readinessOf(service, crash, this.starts, routes);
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
