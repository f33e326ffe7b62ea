/**
 * The rule for going back after a failed release: a service doesn't get its earlier image again if its files have changed
 * since a new image started on them, or if that can't be found out. Nextcloud, for example, may have converted half of them.
 * Files on which the earlier image is still running don't count, as going back starts nothing new there.
 *
 * This file chooses the files to look at; operations/release/changed-files.ts looks at them.
 */
import { commandLine } from '../../command-line';
import type { ApiService, ApiTask, ServiceSpec, TaskSpec } from '../../docker/types';
import { grouped } from '../../records';
import { placeText } from '../data/describe';
import { isOfSystem } from '../data/paths';
import { isTemplate, type Place, placeIn, shareFiles } from '../data/places';
import { isAnyJob } from '../services/mode';
import { hasStarted, isEnded, isWanted } from '../services/tasks';
import { serviceNamed, type SwarmSnapshot } from '../snapshot';
import { imageOf, storageOf } from '../specs';

/** A stack before a release, and after it has failed. */
export interface BeforeAndAfter {
  before: SwarmSnapshot;
  now: SwarmSnapshot;
}

/** A volume or folder on one node that a release has given to a new image, and that an earlier image would get back. */
export interface FilesAtRisk {
  /** The spec to go back to. */
  earlier: ServiceSpec;
  place: Place;
  nodeId: string;
  /** The release's tasks with a new image that mount the place for writing, of any service. */
  writers: ApiTask[];
  /** True if the earlier image still runs on another node, which has the same files if they are on a network share. */
  isInUseElsewhere: boolean;
}

/** Why a service can't go back to its earlier image. */
export interface Obstacle extends Pick<FilesAtRisk, 'earlier' | 'place'> {
  /** The node's name. */
  node: string;
  /** When the new image first started there, by the node's clock. Absent if that is unknown. */
  since?: Date;
  /** Why it is unknown whether the files have changed. Absent if they have. */
  doubt?: string;
}

/** Lists the files that have to be unchanged for a service to go back to the spec `earlier`. */
export function filesAtRisk(earlier: ServiceSpec, stack: BeforeAndAfter): FilesAtRisk[] {
  if (!changesImage(earlier, stack.now)) return [];
  const newTasks = tasksWithNewImage(stack).filter((task) => imageOfTask(task) !== imageOf(earlier));
  const serving = servingTasksOf(earlier, stack.now);
  const risks: FilesAtRisk[] = [];
  for (const place of placesOf(earlier.TaskTemplate)) {
    // With a template such as `data-{{.Task.Slot}}`, an old task has other files than the new task of another replica.
    const usersBeside = (writer: ApiTask): ApiTask[] =>
      serving.filter(({ Slot }) => !isTemplate(place) || Slot === writer.Slot);
    const alone = newTasks
      .filter((task) => shareFiles([place], writtenPlacesOf(task.Spec)))
      .filter((task) => !usersBeside(task).some(({ NodeID }) => NodeID === task.NodeID));
    for (const [nodeId, writers] of grouped(alone, ({ NodeID = '' }) => NodeID)) {
      const isInUseElsewhere = writers.every((writer) => usersBeside(writer).length > 0);
      if (nodeId !== '') risks.push({ earlier, place, nodeId, writers: [...writers], isInUseElsewhere });
    }
  }
  return risks;
}

/**
 * True if a service has to be stopped before its files count as unchanged. It could still write to them, as Redis does when
 * it is told to stop. A service whose old tasks still serve is only stopped for a new task that runs on other files.
 * @param returning the specs that the stack goes back to
 */
export function mustStopForCheck(
  { ID, Spec }: ApiService,
  returning: readonly ServiceSpec[],
  stack: BeforeAndAfter,
): boolean {
  if (isAnyJob(Spec) || !changesImage(Spec, stack.before)) return false;
  return returning.some((earlier) => {
    if (imageOf(earlier) === imageOf(Spec) || !changesImage(earlier, stack.now)) return false;
    if (!shareFiles(placesOf(earlier.TaskTemplate), writtenPlacesOf(Spec.TaskTemplate))) return false;
    if (servingTasksOf(earlier, stack.now).length === 0) return true;
    return filesAtRisk(earlier, stack)
      .filter(({ place, isInUseElsewhere }) => !(place.isRemote && isInUseElsewhere))
      .flatMap(({ writers }) => writers)
      .some((task) => task.ServiceID === ID && hasStarted(task) && !isEnded(task));
  });
}

/** True if a task's process has run. Docker reports a mistyped command as `starting container failed`. */
export function mayHaveWritten(task: ApiTask): boolean {
  return hasStarted(task) && !task.Status.Err?.startsWith('starting container failed');
}

/**
 * True if swarm may have deleted earlier tasks of this task's replica that the release has started. Swarm deletes the oldest
 * tasks beyond its limit, which `max_attempts` overrides (swarmkit taskreaper/task_reaper.go).
 * @param taskHistoryLimit negative if swarm keeps all tasks
 */
export function mayLackPredecessors(task: ApiTask, { before, now }: BeforeAndAfter, taskHistoryLimit: number): boolean {
  const attempts = Number(task.Spec.RestartPolicy?.MaxAttempts ?? 0);
  const limit = attempts > 0 ? attempts + 1 : taskHistoryLimit;
  const replicaOf = ({ ServiceID, Slot, NodeID }: ApiTask): string => `${ServiceID} ${Slot ?? NodeID}`;
  const listed = now.tasks.filter((other) => replicaOf(other) === replicaOf(task));
  const hasOlderTask = listed.some(({ ID }) => before.tasks.some((old) => old.ID === ID));
  return limit >= 0 && listed.length >= limit && !hasOlderTask;
}

/**
 * Returns the lines of a release's error on the services that keep their new image, with the ways on.
 * @param services of the stack, as they run now
 */
export function describeObstacles(
  obstacles: readonly Obstacle[],
  services: readonly ApiService[],
  { environment, stack = '' }: { environment: string; stack: string | undefined },
): string[] {
  if (obstacles.length === 0) return [];
  const specs = services.map(({ Spec }) => Spec);
  const facts = new Set<string>();
  const names = new Set<string>();
  const restores = new Map<string, string>();
  // The earliest start comes last, so that its time chooses the backup of a volume that several services have.
  const latestFirst = obstacles.toSorted(
    (one, other) => Number(other.since ?? Infinity) - Number(one.since ?? Infinity),
  );
  for (const { earlier, place, node, since, doubt } of latestFirst) {
    const renamed = specs.find((spec) => shareFiles([place], writtenPlacesOf(spec.TaskTemplate)));
    const { Name } = specs.find((spec) => spec.Name === earlier.Name) ?? renamed ?? earlier;
    const files = `${placeText(place)} on ${node}`;
    const finding = doubt
      ? `it is unknown whether ${files} has changed (${doubt})`
      : `${files} has changed since the new image started`;
    facts.add(`${Name} keeps its new image, as the old one may no longer read its data: ${finding}`);
    names.add(Name);
    const before = since ? ` --before ${since.toISOString().replace(/\.\d+/, '')}` : '';
    const restore = commandLine('restore', environment, '--volume', place.source) + before;
    restores.set(place.source, isTemplate(place) ? `restore ${files}` : restore);
  }
  const up = commandLine('up', environment);
  // A restore starts a service with replicas again, and the new image would convert the restored files too.
  const steps = [
    `take the change back, set deploy.replicas to 0 for ${[...names].join(', ')}, and run: ${up}`,
    ...restores.values(),
    `take the 0 back, and run: ${up}`,
  ];
  return [
    ...facts,
    `to go on, correct the cause, and run: ${up}`,
    'to go back with the files of a backup:',
    ...steps.map((step, index) => `  ${index + 1}. ${step}`),
    `to go back with the files as they are, if the old image can read them: ${commandLine('rollback', environment, stack)}`,
  ];
}

/** True unless the stack has a service with the name and the image of `spec`. */
function changesImage(spec: ServiceSpec, stack: SwarmSnapshot): boolean {
  const service = serviceNamed(spec.Name, stack);
  return !service || imageOf(service.Spec) !== imageOf(spec);
}

/** Lists the tasks that a release has created with an image that their service didn't have before. */
function tasksWithNewImage({ before, now }: BeforeAndAfter): ApiTask[] {
  const oldIds = new Set(before.tasks.map(({ ID }) => ID));
  const oldImages = new Map(before.services.map(({ ID, Spec }) => [ID, imageOf(Spec)]));
  return now.tasks.filter((task) => !oldIds.has(task.ID) && imageOfTask(task) !== oldImages.get(task.ServiceID));
}

/** Lists the tasks that still run the image of `earlier`, and that swarm hasn't told to stop. */
function servingTasksOf(earlier: ServiceSpec, now: SwarmSnapshot): ApiTask[] {
  const id = serviceNamed(earlier.Name, now)?.ID;
  return now.tasks
    .filter((task) => task.ServiceID === id && imageOfTask(task) === imageOf(earlier))
    .filter((task) => isWanted(task) && task.Status.State === 'running');
}

function imageOfTask({ Spec }: ApiTask): string {
  return imageOf({ TaskTemplate: Spec });
}

/** Lists the volumes and folders that a task mounts, without the node's own folders, such as /var/log. */
function placesOf({ ContainerSpec }: TaskSpec): Place[] {
  const places = (ContainerSpec?.Mounts ?? []).flatMap((mount) => placeIn(mount) ?? []);
  return places.filter(({ kind, source }) => kind !== 'folder' || !isOfSystem(source));
}

function writtenPlacesOf({ ContainerSpec }: TaskSpec): Place[] {
  const Mounts = ContainerSpec?.Mounts?.filter(
    (mount) => storageOf({ ContainerSpec: { Image: '', Mounts: [mount] } }).length > 0,
  );
  return placesOf({ ContainerSpec: { Image: '', Mounts } });
}
