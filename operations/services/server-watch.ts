/**
 * Tests that the new tasks of services listen on their ports, and answer for their sites. A "server" is one running
 * task of such a service, and a "try" is one round of these tests (./servers.ts). ./wait.ts calls `follow` after each
 * reading of the swarm, and `judge` once the tasks have converged. So the tries run while the tasks are watched for
 * crashes, and take no extra time.
 */
import type { Cause } from '../../core/swarm/cause';
import { isServer, serverFault, type SiteRoute } from '../../core/swarm/releases/servers';
import {
  type Convergence,
  convergenceOf,
  type ServiceConvergence,
} from '../../core/swarm/services/rollout/convergence';
import type { RolloutOutcome } from '../../core/swarm/services/rollout/progress';
import type { SwarmSnapshot } from '../../core/swarm/snapshot';
import type { NodeAccess } from '../access/on-node';
import { type Server, serversOf, type TriedServer, tryServers } from './servers';

/** What the servers have to do. */
export interface ServerDemands {
  routes: readonly SiteRoute[];
  /** The URLs that have worked before, and so must not answer with a server error. */
  worked: ReadonlySet<string>;
  /** Ids of the ports that need not answer. */
  optionalPorts: readonly string[];
  /** Names of the services that aren't tried. */
  excused: ReadonlySet<string>;
  /** Time from the start of the last task until all servers work. */
  seconds: number;
}

/** Pause between two tries. */
const RETRY_MS = 1000;

export class ServerWatch {
  /** The last try of each task, by its id. */
  private readonly tried = new Map<string, TriedServer>();
  private servers: Server[] = [];
  private deadline?: number;
  private nextTry = 0;
  private isTimeUp = false;

  constructor(
    private readonly demands: ServerDemands,
    private readonly access: NodeAccess,
  ) {}

  /** The last try of each task that runs. */
  get results(): TriedServer[] {
    return this.servers.flatMap(({ task }) => this.tried.get(task.ID) ?? []);
  }

  /** True if every running task has passed, or can't be tried. */
  get haveAllPassed(): boolean {
    return this.unsettled.length === 0;
  }

  /**
   * Begins a try if one is due, without waiting for it: a server that hangs must not hide a crash.
   * @param snapshot with only the services of `convergence`
   */
  follow(convergence: Convergence, snapshot: SwarmSnapshot): void {
    const { routes, excused, seconds } = this.demands;
    this.servers = snapshot.services
      .filter(({ Spec }) => isServer(Spec, routes) && !excused.has(Spec.Name))
      .flatMap((service) => serversOf(service, snapshot));
    // Nothing is tried until all services have their tasks, as an earlier answer could still come from an old database.
    if (convergence.services.some(({ running, desired }) => running < desired)) return;
    const due = this.unsettled;
    const begin = Date.now();
    if (due.length === 0 || begin < this.nextTry) return;
    const deadline = (this.deadline ??= begin + seconds * 1000);
    // No second try begins while this one runs.
    this.nextTry = Infinity;
    void tryServers(due, routes, this.access).then((results) => {
      // A try without a reading, as when the node didn't answer, doesn't replace an earlier fault.
      for (const result of results) {
        const keepsEarlierFault = !result.reading && this.faultOf(result) !== undefined;
        if (!keepsEarlierFault) this.tried.set(result.task.ID, result);
      }
      this.isTimeUp = Date.now() >= deadline;
      this.nextTry = Date.now() + RETRY_MS;
    });
  }

  /** Gives the servers their whole time again. */
  restartClock(): void {
    this.deadline = undefined;
    this.isTimeUp = false;
  }

  /** For services that have converged: waits until all servers have passed, or fails the faulty ones in the end. */
  judge(convergence: Convergence): RolloutOutcome {
    const { unsettled } = this;
    if (unsettled.length === 0) return { done: convergence };
    const hasUntried = unsettled.some(({ task }) => !this.tried.has(task.ID));
    if (!this.isTimeUp || hasUntried)
      return {
        pending: unsettled.flatMap((server) => this.faultOf(server)?.cause ?? [])[0] ?? 'trying ports and sites',
      };
    const waited = `waited ${this.demands.seconds} s for it (answerTimeoutSeconds)`;
    const services = this.withFaults(convergence).services.map((service): ServiceConvergence =>
      service.isServerFault
        ? { ...service, failed: true, isOverdue: true, errors: [...service.errors, waited] }
        : service,
    );
    return { done: convergenceOf(services) };
  }

  /** Gives each service the fault that its server has so far. */
  withFaults(convergence: Convergence): Convergence {
    const services = convergence.services.map((judged): ServiceConvergence => {
      const server = this.servers.find((one) => one.service.ID === judged.id && this.faultOf(one));
      const fault = server && this.faultOf(server);
      if (!fault) return judged;
      const evidence = { errors: [fault.cause], suspect: server.task, fix: fault.fix };
      // `early` would make the release try again, which only helps if a task has started before its network was ready.
      return { ...judged, ...evidence, converged: false, early: false, isServerFault: true };
    });
    return { ...convergence, services };
  }

  /** The servers that are untried or have a fault. A server whose node couldn't be asked counts as passed. */
  private get unsettled(): Server[] {
    return this.servers.filter((server) => {
      const { reading, error } = this.tried.get(server.task.ID) ?? {};
      return reading ? this.faultOf(server) !== undefined : error === undefined;
    });
  }

  private faultOf({ service, task }: Server): Cause | undefined {
    const { reading } = this.tried.get(task.ID) ?? {};
    const { routes, worked, optionalPorts } = this.demands;
    return reading && serverFault(service, routes, reading, worked, optionalPorts);
  }
}
