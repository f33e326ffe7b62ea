/**
 * Follows the health checks of a release's starting tasks; ./wait.ts calls `judge` after each reading of the swarm.
 * Swarm would stop an unhealthy task even in the middle of a migration, so such tasks get more time to start than their
 * compose file declares (core/swarm/services/health-checks.ts). This class then decides when a task has failed.
 */
import type { Healthcheck } from '../../core/docker/machine-types';
import type { ApiContainer, ApiNode, ApiTask } from '../../core/docker/types';
import { failingHealthCheck } from '../../core/swarm/causes/container';
import { describeWait } from '../../core/swarm/releases/first-start';
import { hasTimeToStart, startTimesOf } from '../../core/swarm/services/health-checks';
import type { ServiceConvergence } from '../../core/swarm/services/rollout/convergence';
import { type Investigation, onNode } from '../access/on-node';

/** Pause between two reads of a container. */
const READ_MS = 2000;

/** Failed checks aren't reported in a container's first seconds, as most tasks fail their first checks. */
const QUIET_SECONDS = 10;

interface Reading {
  /** In milliseconds since 1970. */
  at: number;
  found?: { container: ApiContainer; ofImage: Healthcheck };
}

export class HealthWatch {
  /** By the id of the task. */
  private readonly readings = new Map<string, Reading>();

  /**
   * @param goesBack returns true for a service that can return to its previous version. Such a service gets no extra
   * time: it fails as soon as its declared check would have stopped it
   */
  constructor(
    private readonly goesBack: (service: string) => Promise<boolean>,
    private readonly access: Investigation,
  ) {}

  /**
   * For a starting task whose check fails, adds to the service what it waits for. Marks the service as failed if the
   * check's program is missing, or if the declared time is over and the service can go back.
   */
  async judge(service: ServiceConvergence, nodes: readonly ApiNode[]): Promise<ServiceConvergence> {
    const tasks = [...service.slots.values(), service.suspect ?? []].flat();
    const task = tasks.find(({ Status }) => Status.State === 'starting');
    const node = nodes.find(({ ID }) => ID === task?.NodeID);
    if (service.failed || !task || !node || !hasTimeToStart(task.Spec)) return service;
    const found = await this.read(task, node);
    const fault = found && failingHealthCheck(found.container, task);
    if (!fault) return service;
    const { age, allowed } = startTimesOf(task.Spec, found.ofImage, found.container);
    if (age > allowed && (await this.goesBack(service.name))) {
      const errors = [`its health check has not passed within ${Math.round(allowed)} s`, ...service.errors];
      const knownCause = failingHealthCheck(found.container, task, 'healthcheck.start_period');
      return { ...service, failed: true, suspect: task, errors, knownCause };
    }
    if (age < QUIET_SECONDS) return service;
    // Waiting can't help, but the task hasn't crashed. With `isOverdue`, it counts like a task that has run out of
    // time, so a database that is setting itself up is left running.
    if (fault.lacksProgram) return { ...service, failed: true, isOverdue: true, suspect: task };
    return { ...service, waitsFor: describeWait(task, fault) };
  }

  /** Returns undefined if the node doesn't answer. Then only the release's time limit can fail the service. */
  private async read(task: ApiTask, node: ApiNode): Promise<Reading['found']> {
    const last = this.readings.get(task.ID);
    if (last && Date.now() - last.at < READ_MS) return last.found;
    const found = await onNode(node, this.access, async ({ api }, signal) => {
      const container = await api.container(task.Status.ContainerStatus?.ContainerID ?? '', { signal });
      const ofImage = last?.found?.ofImage ?? (await api.image(container.Image, { signal })).Config?.Healthcheck;
      return { container, ofImage: ofImage ?? {} };
    }).catch(() => undefined);
    this.readings.set(task.ID, { at: Date.now(), found });
    return found;
  }
}
