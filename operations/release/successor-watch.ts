/**
 * Keeps swarm from stopping an old task for a "successor" that fails its health check. A successor is the new task of a
 * start-first update, which starts beside the old one.
 *
 * If an unhealthy container exits with 0, as Apache does, Docker reports its task as running for a moment (moby,
 * daemon/cluster/executor/container/controller.go, Start), and swarm stops the old task. But Docker waits two seconds
 * before it stops an unhealthy container. So this watch inspects the containers of successors, and rolls the service
 * back within that time, which ends the update before the wrong report.
 */
import { setMaxListeners } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import type { ApiNode, ApiService, ApiTask } from '../../core/docker/types';
import { causeInContainer } from '../../core/swarm/causes/container';
import { isReady, nameOf } from '../../core/swarm/nodes';
import { startingSuccessors } from '../../core/swarm/releases/successors';
import { canRollBackAtOnce } from '../../core/swarm/releases/undo';
import {
  type Convergence,
  convergenceOf,
  type ServiceConvergence,
} from '../../core/swarm/services/rollout/convergence';
import type { ConnectedMachine } from '../access/access';
import type { StepContext } from '../context';
import type { DataAccess } from '../data/reader';
import { NoManager } from '../no-manager';
import { stoppedAsUnhealthy } from '../services/unhealthy';
import { readStack } from '../services/view';
import { rollBack, type Wave } from './services';

/** Pause between two searches for new tasks. */
const SEARCH_MS = 1000;

/** Pause between two inspections of a container. It leaves most of the two seconds to the rollback. */
const INSPECT_MS = 250;

interface Successor {
  service: ApiService;
  task: ApiTask;
  node: ApiNode;
  /** The manager that has listed the task. A new search for one would take too long. */
  manager: ConnectedMachine;
}

/** Runs beside the whole release, which may be busy with another service when a container becomes unhealthy. */
export class SuccessorWatch {
  /** The successors that the last search has found, by the id of the task. */
  private successors = new Map<string, Successor>();
  /** Ids of the tasks whose containers are being inspected. */
  private readonly followed = new Set<string>();
  /** Why this watch has rolled a service back, by the id of the service. */
  private readonly unhealthy = new Map<string, Pick<ServiceConvergence, 'suspect' | 'errors' | 'knownCause'>>();
  private readonly ended = new AbortController();
  private readonly context: StepContext;

  /**
   * @param mayStay returns true for a service that may keep its new version after a failure, so it isn't rolled back
   */
  constructor(
    private readonly wave: Wave,
    private readonly mayStay: (service: string) => boolean,
    private readonly access: DataAccess,
    context: StepContext,
  ) {
    // Each followed task adds listeners to the signal, for a timer and a request.
    setMaxListeners(Infinity, this.ended.signal);
    this.context = { ...context, signal: this.ended.signal };
  }

  start(): void {
    const startsFirst = this.wave.specs.some(({ UpdateConfig }) => UpdateConfig?.Order === 'start-first');
    void this.repeat(
      SEARCH_MS,
      () => startsFirst,
      () => this.search(),
    );
  }

  stop(): void {
    this.ended.abort();
  }

  /** Names the unhealthy task of each service that was rolled back here. Swarm only knows of a rollback on request. */
  withCauses(convergence: Convergence): Convergence {
    const services = convergence.services.map((service): ServiceConvergence => {
      const cause = this.unhealthy.get(service.id);
      return cause ? { ...service, ...cause, failed: true, early: false, fix: undefined } : service;
    });
    return convergenceOf(services);
  }

  /**
   * Repeats `work` while it is needed, and ignores its errors. The release asks the same machines and reports their
   * failures, and it undoes an update that swarm has paused.
   */
  private async repeat(pauseMs: number, isNeeded: () => boolean, work: () => Promise<void>): Promise<void> {
    const { signal } = this.context;
    while (!signal.aborted && isNeeded())
      await Promise.allSettled([work(), setTimeout(pauseMs, undefined, { signal })]);
  }

  private async search(): Promise<void> {
    const { stack, specs, previousVersions, unchangedChecks } = this.wave;
    if (previousVersions.size === 0) return;
    const { manager, swarm } = await this.access
      .onManager(async (one) => ({ manager: one, swarm: await readStack(stack, (work) => work(one), this.context) }))
      .catch((error: unknown) => {
        // Without a manager the watch ends, as another wait for one would outlast the release.
        if (error instanceof NoManager) this.stop();
        throw error;
      });
    // Only services that this release has updated, and that nobody else has changed since.
    const starting = swarm.services
      .filter((service) => previousVersions.has(service.ID) && unchangedChecks.get(service.Spec.Name)?.(service))
      .filter((service) => canRollBackAtOnce(service, specs, swarm))
      .flatMap((service) =>
        startingSuccessors(service, swarm).flatMap((task) => {
          const node = swarm.nodes.find(({ ID }) => ID === task.NodeID);
          return node && isReady(node) ? { service, task, node, manager } : [];
        }),
      );
    this.successors = new Map(starting.map((successor) => [successor.task.ID, successor]));
    for (const { task, node } of starting) if (!this.followed.has(task.ID)) void this.follow(task.ID, node);
  }

  /**
   * Inspects a task's container for as long as the task is a successor. Tries only one login for each task, as a node
   * may ban a computer after several failed ones.
   */
  private async follow(taskId: string, node: ApiNode): Promise<void> {
    this.followed.add(taskId);
    const machine = await this.access.machineOf(node).catch(() => undefined);
    if (!machine) return;
    await this.repeat(
      INSPECT_MS,
      () => this.successors.has(taskId),
      () => this.inspect(taskId, machine),
    );
    this.followed.delete(taskId);
  }

  private async inspect(taskId: string, { api }: ConnectedMachine): Promise<void> {
    const successor = this.successors.get(taskId);
    const id = successor?.task.Status.ContainerStatus?.ContainerID;
    if (!id) return;
    const { service, task, node, manager } = successor;
    const container = await api.container(id, { signal: this.context.signal });
    const { Running, Health } = container.State;
    // Docker calls every container unhealthy once it has ended.
    if (!Running || Health?.Status !== 'unhealthy' || this.mayStay(service.Spec.Name)) return;
    const Status = stoppedAsUnhealthy(task);
    this.unhealthy.set(service.ID, {
      suspect: { ...task, Status },
      errors: [`${nameOf(node)}: ${Status.Err}`],
      knownCause: causeInContainer(task, nameOf(node), container),
    });
    this.context.status(`rolling back the service ${service.Spec.Name}, whose new task is unhealthy`);
    // A second request has an outdated version, and so changes nothing.
    await rollBack(manager, service, this.context);
  }
}
