/**
 * Finds out on the nodes whether files have changed since a new image started on them; the rule is in
 * core/swarm/releases/changed-files.ts. The time of the start is that of a file which Docker writes just before it starts a
 * container. So it is later than the old task's last write, and comes from the same clock as the times of the files.
 */
import { posix } from 'node:path';
import type { ApiNode, ApiTask, ServiceSpec } from '../../core/docker/types';
import { firstLineOf } from '../../core/errors';
import { clusterSpecFromApi } from '../../core/swarm/cluster-settings';
import { isNetworkShare } from '../../core/swarm/data/node-storage';
import { rootsOf } from '../../core/swarm/data/places';
import { isReady, nameOf } from '../../core/swarm/nodes';
import {
  type FilesAtRisk,
  filesAtRisk,
  mayHaveWritten,
  mayLackPredecessors,
  type Obstacle,
} from '../../core/swarm/releases/changed-files';
import type { SwarmSnapshot } from '../../core/swarm/snapshot';
import type { ConnectedMachine } from '../access/access';
import { NODE_SECONDS, onNode } from '../access/on-node';
import type { StepContext } from '../context';
import { inspectPaths, runOnFiles } from '../data/files';
import type { DataAccess } from '../data/reader';

/** What one node has answered; undefined if the files are unchanged. */
type Finding = Pick<Obstacle, 'since' | 'doubt'> | undefined;

const DELETED = 'swarm has deleted the first tasks of the new image';
const REMOTE = 'it is not on the node’s own disk';

/** Looks at the files once while the new tasks may still run, and again when they have ended. */
export class ChangedFiles {
  /** The tasks that were seen so far, by id. Swarm deletes old tasks, and all tasks of a service that is scaled to 0. */
  private readonly seen: Map<string, ApiTask>;
  private isFirstLook = true;
  /** When each task's container started, in seconds since 1970 with nine decimals, by the id of the task. */
  private readonly starts = new Map<string, string>();

  /**
   * @param before the stack before the release
   * @param watched the tasks that the release has seen while it waited
   * @param limitSeconds time for the search of one volume or folder, which reads the times of all files if none has changed
   */
  constructor(
    private readonly before: SwarmSnapshot,
    watched: readonly ApiTask[],
    private readonly limitSeconds: number,
    private readonly access: DataAccess,
    private readonly context: StepContext,
  ) {
    this.seen = new Map(watched.map((task) => [task.ID, task]));
  }

  /** Returns what keeps services from going back to these specs. */
  async findObstacles(returning: readonly ServiceSpec[], now: SwarmSnapshot): Promise<Obstacle[]> {
    const { before, access, context, isFirstLook } = this;
    this.isFirstLook = false;
    const risks = this.risksIn(returning, now);
    if (risks.length === 0) return [];
    const { Spec } = await access.onManager(({ api }) => api.swarmInspect({ signal: context.signal }));
    const { taskHistoryLimit } = clusterSpecFromApi(Spec);
    // Only the first look needs the whole history: a later one knows the first tasks.
    const isIncomplete = (task: ApiTask): boolean =>
      isFirstLook && mayLackPredecessors(task, { before, now }, taskHistoryLimit);
    const obstacles = risks.map(async (risk): Promise<Obstacle[]> => {
      const { earlier, place, nodeId, writers } = risk;
      const node = now.nodes.find(({ ID }) => ID === nodeId);
      const finding = await this.look(risk, node, writers.some(isIncomplete));
      return finding ? [{ earlier, place, node: node ? nameOf(node) : 'a removed node', ...finding }] : [];
    });
    return (await Promise.all(obstacles)).flat();
  }

  /** Reads when the new tasks have started, before a stop may delete them. A failure shows in the next look. */
  async noteStarts(returning: readonly ServiceSpec[], now: SwarmSnapshot): Promise<void> {
    const reads = this.risksIn(returning, now).map(async ({ nodeId, writers }) => {
      const node = now.nodes.find(({ ID }) => ID === nodeId);
      if (node) await this.on(node, NODE_SECONDS, (machine, signal) => this.readStarts(writers, machine, signal));
    });
    await Promise.allSettled(reads);
  }

  private risksIn(returning: readonly ServiceSpec[], now: SwarmSnapshot): FilesAtRisk[] {
    for (const task of now.tasks) this.seen.set(task.ID, task);
    // Swarm only deletes a task that has ended, so a deleted one no longer counts as serving.
    const tasks = [...this.seen.values()].map((task) =>
      now.tasks.includes(task) ? task : { ...task, DesiredState: 'remove' },
    );
    return returning.flatMap((earlier) => filesAtRisk(earlier, { before: this.before, now: { ...now, tasks } }));
  }

  private async look(risk: FilesAtRisk, node: ApiNode | undefined, isIncomplete: boolean): Promise<Finding> {
    const { place, writers, isInUseElsewhere } = risk;
    if (place.isRemote && isInUseElsewhere) return undefined;
    if (!node || !isReady(node)) return { doubt: 'the node is down' };
    if (!writers.some(mayHaveWritten)) return undefined;
    if (isIncomplete) return { doubt: DELETED };
    try {
      return await this.on(node, this.limitSeconds, (machine, signal) => this.search(risk, machine, signal));
    } catch (error) {
      this.context.signal.throwIfAborted();
      return { doubt: firstLineOf(error) };
    }
  }

  private async search(risk: FilesAtRisk, machine: ConnectedMachine, signal: AbortSignal): Promise<Finding> {
    const { place, writers, isInUseElsewhere } = risk;
    const { api, ssh } = machine;
    const starts = await this.readStarts(writers, machine, signal);
    if (starts.includes('deleted')) return { doubt: DELETED };
    const [first] = starts.filter((start) => start !== 'never').sort((one, other) => Number(one) - Number(other));
    if (first === undefined) return undefined;
    const since = new Date(Number(first) * 1000);
    const roots = rootsOf(place, { volumes: await api.volumes({ signal }), containers: [], paths: new Map() });
    if (!roots) return { since, doubt: REMOTE };
    const paths = roots.map((root) => posix.join(root, place.subpath ?? ''));
    // The times of a share's files come from the clock of its server.
    const states = await inspectPaths(ssh, new Map(paths.map((path) => [path, ''])), signal);
    if ([...states.values()].some(isNetworkShare)) return isInUseElsewhere ? undefined : { since, doubt: REMOTE };
    this.context.status(`looking for changed files in ${place.source}`);
    const answer = await runOnFiles(ssh, 'changed_since', [first, ...paths], signal);
    return answer === 'unchanged' ? undefined : { since };
  }

  /** Returns for each task that may have written the time of its start, `never` or `deleted`. */
  private async readStarts(
    tasks: readonly ApiTask[],
    { api, ssh }: ConnectedMachine,
    signal: AbortSignal,
  ): Promise<string[]> {
    const started = tasks.filter(mayHaveWritten);
    const { DockerRootDir: root } = await api.info({ signal });
    const folders = started.map(({ Status }) => `${root}/containers/${Status.ContainerStatus?.ContainerID}`);
    const lines = (await runOnFiles(ssh, 'start_times', folders, signal)).split('\n');
    return started.map(({ ID }, index) => {
      const line = lines[index] ?? 'deleted';
      if (/^\d/.test(line)) this.starts.set(ID, line);
      return this.starts.get(ID) ?? line;
    });
  }

  private on<T>(
    node: ApiNode,
    seconds: number,
    work: (machine: ConnectedMachine, signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    return onNode(node, { machineOf: this.access.machineOf, signal: this.context.signal }, work, seconds);
  }
}
