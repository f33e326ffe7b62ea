/** Follows the services that start on empty volumes or folders, and marks what they leave half set up. */
import type { ApiNode, ApiTask } from '../../core/docker/types';
import { messageOf } from '../../core/errors';
import { wasKilled } from '../../core/swarm/causes/container';
import { placeText } from '../../core/swarm/data/describe';
import { describeHalfSetUp, type HalfSetUp } from '../../core/swarm/data/half-set-up';
import { serviceNamed } from '../../core/swarm/data/inventory';
import { halfSetUpMarkers, mayHaveFiles, type Place } from '../../core/swarm/data/places';
import type { SetUp } from '../../core/swarm/releases/history';
import { listensForOthers } from '../../core/swarm/releases/servers';
import type { SwarmSnapshot } from '../../core/swarm/services/replicas';
import type { ServiceConvergence } from '../../core/swarm/services/rollout/convergence';
import type { FirstStarts } from '../../core/swarm/services/rollout/first-start';
import { hasOnlySocket, tasksCutShort } from '../../core/swarm/services/rollout/set-up';
import { lifeOf, reasonOf } from '../../core/swarm/services/tasks';
import { NodeReader } from '../data/reader';
import { serversOf, tryServers } from '../health/network/servers';
import { runOnFiles } from '../volumes/files';
import type { Investigation } from './diagnose';

/** Pause between two looks at the ports of the databases, each of which starts processes on their nodes. */
const LOOK_MS = 2000;

/** The first task of a service, with the places that were empty on its node. */
interface FirstTask {
  task: ApiTask;
  places: readonly Place[];
}

export class SetUpWatch {
  /** By the name of the service. */
  readonly cutShort = new Map<string, FirstTask>();
  /** Names of the databases that didn't listen at the last look. */
  unfinished: string[] = [];
  /** Ids of the tasks that have crashed without writing a file. The next task is the first one then. */
  private readonly harmless = new Set<string>();
  private firstLook?: number;
  private lastLook = -Infinity;

  /** @param limitSeconds how long a set-up is expected to take at most */
  constructor(
    private readonly starts: FirstStarts,
    private readonly limitSeconds: number,
    private readonly investigation: Investigation,
  ) {}

  /** @param tasks may include those of other services @returns the service as failed; undefined unless its set-up was cut short */
  async findFailure(service: ServiceConvergence, tasks: readonly ApiTask[]): Promise<ServiceConvergence | undefined> {
    const setUp = this.starts.setUps.find((one) => one.service === service.name);
    const own = tasks.filter(({ ServiceID }) => ServiceID === service.id);
    const first = setUp && (await this.findCutShort(setUp, own));
    if (!first) return undefined;
    this.cutShort.set(service.name, first);
    const { task } = first;
    // The usual advice names the service's log, which goes with the service.
    const [ending, fix] = wasKilled(task)
      ? ['was killed', '`journalctl` on its node may say what has killed it; prevent that, then deploy again']
      : ['has ended', 'correct its settings or its scripts for the set-up, then deploy again'];
    const known = service.errors.length > 0 ? service.errors : [reasonOf(task) ?? []].flat();
    const errors = [...known, `it ${ending} during its first start`];
    return { ...service, failed: true, early: false, suspect: task, errors, fix };
  }

  /**
   * True while a new database doesn't listen, up to the time limit. Its task counts as running during the set-up, also
   * with a health check such as `pg_isready`, which asks the temporary server.
   */
  async isUnderWay(swarm: SwarmSnapshot): Promise<boolean> {
    const databases = this.starts.setUps.filter(({ isDatabase }) => isDatabase).map(({ service }) => service);
    const open = this.firstLook === undefined ? databases : this.unfinished;
    this.firstLook ??= Date.now();
    if (Date.now() - this.lastLook >= LOOK_MS) {
      const services = open.flatMap((name) => serviceNamed(name, swarm) ?? []);
      const servers = services.flatMap((service) => (hasOnlySocket(service.Spec) ? [] : serversOf(service, swarm)));
      const tried = await tryServers(servers, [], this.investigation);
      const silent = tried.filter(({ reading, error }) => error === undefined && !listensForOthers(reading));
      this.unfinished = [...new Set(silent.map(({ service }) => service.Spec.Name))];
      this.lastLook = Date.now();
    }
    return this.unfinished.length > 0 && Date.now() - this.firstLook < this.limitSeconds * 1000;
  }

  /** Marks what the ended tasks have written, so that no later deployment starts on it unasked. @returns lines for the error */
  async markHalfSetUp(): Promise<string[]> {
    const { environment, machineOf, signal } = this.investigation;
    const reader = new NodeReader(machineOf, signal);
    const found: HalfSetUp[] = [];
    const failures: string[] = [];
    for (const first of this.cutShort.values()) {
      for (const { place, node } of await this.writtenBy(first, reader)) {
        const markers = halfSetUpMarkers(place, reader.disks.get(node.ID));
        try {
          if (markers.length === 0) throw new Error('its files can’t be reached');
          await runOnFiles((await reader.connect(node)).ssh, 'mark', markers, signal);
          found.push({ place, node, markers });
        } catch (error) {
          failures.push(
            `empty ${placeText(place)} before the next deployment: it may be half set up, and could not be marked: ${messageOf(error)}`,
          );
        }
      }
    }
    const { cause, fixes } = describeHalfSetUp(found, environment);
    return [...(found.length > 0 ? [cause] : []), ...fixes, ...failures];
  }

  private async findCutShort(setUp: SetUp, tasks: readonly ApiTask[]): Promise<FirstTask | undefined> {
    const { machineOf, signal } = this.investigation;
    const open = tasks.filter(({ ID }) => !this.harmless.has(ID));
    for (const task of tasksCutShort(setUp, open).filter((one) => !this.hadTimeToFinish(one))) {
      const first = { task, places: setUp.places[task.NodeID ?? ''] ?? [] };
      if (wasKilled(task) || (await this.writtenBy(first, new NodeReader(machineOf, signal))).length > 0) return first;
      this.harmless.add(task.ID);
    }
    return undefined;
  }

  /** A task of an earlier run may have worked for days. */
  private hadTimeToFinish(task: ApiTask): boolean {
    const isEarlier = this.starts.inventory.tasks.some(({ ID }) => ID === task.ID);
    return isEarlier && lifeOf(task) > this.limitSeconds * 1000;
  }

  private async writtenBy({ task, places }: FirstTask, reader: NodeReader): Promise<{ place: Place; node: ApiNode }[]> {
    const node = this.starts.inventory.nodes.find(({ ID }) => ID === task.NodeID);
    if (!node) return [];
    await reader.readDisks([node], places);
    return places.filter((place) => mayHaveFiles(place, reader.disks.get(node.ID))).map((place) => ({ place, node }));
  }
}
