/**
 * Decides whether the first task on a new volume has finished its set-up. A database only sets up an empty folder, so
 * after an early end its next task would be healthy with half of its tables.
 */
import type { ApiTask, ServiceSpec } from '../../../docker/types';
import type { Cause } from '../../causes/cause';
import { wasKilled } from '../../causes/container';
import { HALF_SET_UP_FIX, writtenPlaces } from '../../data/half-set-up';
import { type Inventory, serviceNamed } from '../../data/inventory';
import {
  contentOf,
  isOutOfReach,
  isSamePlace,
  isTemplate,
  isWithinPlace,
  type Place,
  shareFiles,
} from '../../data/places';
import type { DatabaseFolder, FirstTask, SetUp } from '../../releases/history';
import type { ServerReading } from '../../releases/servers';
import { isAnyJob } from '../mode';
import type { SwarmSnapshot } from '../replicas';
import { hasContainer, isComplete, isCurrent, isEnded, lifeOf } from '../tasks';
import { isCrash } from './crashes';
import { findDatabases } from './databases';
import type { FirstStarts } from './first-start';
import { isReadable } from './set-up-log';

/** Lists the services that start on empty volumes or folders, and the earlier set-ups that still matter. */
export function findSetUps(
  { specs, others, inventory, released }: FirstStarts,
  earlier: readonly SetUp[],
  swarm: SwarmSnapshot,
): SetUp[] {
  const isReleased = (spec: ServiceSpec): boolean => released.some(({ Name }) => Name === spec.Name);
  const running = inventory.services.map(({ Spec }) => Spec).filter(isReleased);
  const inUse = [...findDatabases(running, inventory, swarm).values()].flat();
  const databases = findDatabases([...specs, ...others], inventory, swarm);
  const added = [
    ...specs.flatMap((spec) => setUpOf(spec, inventory, { inUse, databases }) ?? []),
    ...others.flatMap((spec) => possibleSetUpOf(spec, inventory, { inUse, databases }, isReleased(spec)) ?? []),
  ].filter(({ service }) => !earlier.some((setUp) => setUp.service === service && setUp.folders && isOpen(setUp)));
  const kept = earlier.filter((setUp) => isOpen(setUp) || isYetToStart(setUp, inventory));
  return [...kept.filter((setUp) => !added.some(({ service }) => service === setUp.service)), ...added];
}

function isOpen({ firstTasks = [] }: SetUp): boolean {
  return firstTasks.some(({ isFinished }) => !isFinished);
}

/** Files that no first task has written are the user's. */
function isYetToStart({ places, firstTasks = [] }: SetUp, { disks }: Inventory): boolean {
  if (firstTasks.length > 0) return false;
  return Object.entries(places).every(([node, own]) => own.every((one) => contentOf(one, disks.get(node)) !== 'files'));
}

interface DatabaseFolders {
  /** Those of released databases. Other folders that are out of reach may be empty. */
  inUse: readonly Place[];
  /** Those of each database of the deployment, by its name. */
  databases: ReadonlyMap<string, DatabaseFolder[]>;
}

function setUpOf(spec: ServiceSpec, inventory: Inventory, { inUse, databases }: DatabaseFolders): SetUp | undefined {
  if (isAnyJob(spec)) return undefined;
  const folders = databases.get(spec.Name) ?? [];
  const isDatabase = folders.length > 0;
  const neighbours = [...databases.values()].flat().filter((folder) => !shareFiles([folder], folders));
  // The other volumes of a database are for dumps or logs.
  const isOwn = (place: Place): boolean =>
    folders.some((folder) => folder.source === place.source && isWithinPlace(folder, place)) &&
    !shareFiles([place], neighbours);
  const written = writtenPlaces([spec], inventory).filter((place) => !isDatabase || isOwn(place));
  const mayBeNew = isDatabase && !shareFiles(folders, inUse);
  const byNode = [...inventory.disks].flatMap(([node, disk]) => {
    const mayBeEmpty = (place: Place): boolean =>
      isOutOfReach(place, disk) ? mayBeNew : ['missing', 'empty'].includes(contentOf(place, disk));
    const empty = written.filter(mayBeEmpty);
    return empty.length > 0 && folders.every(mayBeEmpty) ? [[node, outermost(empty)] as const] : [];
  });
  if (byNode.length === 0) return undefined;
  return {
    service: spec.Name,
    ...(isDatabase && { folders }),
    places: Object.fromEntries(byNode),
    earlierTasks: startedTasksOf(spec, inventory).map(({ ID }) => ID),
  };
}

/** No check can see that a remote volume is empty, so its database is followed unless it runs on that volume now. */
function possibleSetUpOf(
  spec: ServiceSpec,
  inventory: Inventory,
  { inUse, databases }: DatabaseFolders,
  isReleased: boolean,
): SetUp | undefined {
  const folders = databases.get(spec.Name)?.filter(({ isRemote }) => isRemote) ?? [];
  const started = startedTasksOf(spec, inventory);
  const runsOn = (folder: Place): boolean => !started.every(isEnded) && inUse.some((one) => isSamePlace(folder, one));
  if (folders.every(runsOn)) return undefined;
  const places = Object.fromEntries(inventory.nodes.map(({ ID }) => [ID, folders]));
  const earlierTasks = started.map(({ ID }) => ID);
  return { service: spec.Name, expectsData: true, isReleased, folders, places, earlierTasks };
}

function outermost(places: readonly Place[]): Place[] {
  return places.filter((place) => !places.some((other) => other !== place && isWithinPlace(place, other)));
}

function startedTasksOf({ Name }: ServiceSpec, inventory: Inventory): ApiTask[] {
  const id = serviceNamed(Name, inventory)?.ID;
  return inventory.tasks.filter((task) => task.ServiceID === id && hasStarted(task));
}

/** A task that waits for its restart delay has a container too. */
function hasStarted(task: ApiTask): boolean {
  return hasContainer(task) && (isEnded(task) || ['starting', 'running'].includes(task.Status.State));
}

/** The oldest first. */
function newTasksOf(setUp: SetUp, swarm: SwarmSnapshot): ApiTask[] {
  const service = serviceNamed(setUp.service, swarm);
  return swarm.tasks
    .filter((task) => task.ServiceID === service?.ID && isCurrent(task, service))
    .filter((task) => hasStarted(task) && !setUp.earlierTasks.includes(task.ID))
    .sort((one, other) => one.CreatedAt.localeCompare(other.CreatedAt));
}

/** Lists the tasks that have started on the volumes of a first task after it, the oldest first. */
export function successorsOf({ id, slot, nodeId }: FirstTask, setUp: SetUp, swarm: SwarmSnapshot): ApiTask[] {
  const mayMove = slot !== undefined && setUp.folders?.every(({ isRemote }) => isRemote) === true;
  const tasks = newTasksOf(setUp, swarm).filter(({ Slot, NodeID }) => Slot === slot && (mayMove || NodeID === nodeId));
  // Swarm forgets the oldest tasks first.
  return tasks.slice(tasks.findIndex(({ ID }) => ID === id) + 1);
}

/** Returns the recorded first tasks, and those of the replicas that have started since. */
export function firstTasksOf(setUp: SetUp, swarm: SwarmSnapshot): FirstTask[] {
  const firstTasks = [...(setUp.firstTasks ?? [])];
  for (const { ID: id, Slot: slot, NodeID: nodeId = '' } of newTasksOf(setUp, swarm))
    if (setUp.places[nodeId] && !firstTasks.some((first) => first.slot === slot && first.nodeId === nodeId))
      firstTasks.push({ id, slot, nodeId });
  return firstTasks;
}

/**
 * Decides for a task whose log can't tell. Swarm soon drops the logs of a crash loop, so a task without a log is taken to
 * have done the same as its predecessor.
 */
export function mayHaveBegun({ hasBegun }: FirstTask, setUp: SetUp, log: readonly string[] = []): boolean {
  return hasBegun === true || (!setUp.expectsData && (!setUp.hasEndedWithoutSetUp || isReadable(log)));
}

/** A helper with the image of a database may mount its folder, and never listen. It is finished with that database. */
export function withSharedEnds(setUps: readonly SetUp[]): SetUp[] {
  const served = setUps.flatMap(({ service, folders = [], firstTasks = [] }) =>
    firstTasks.flatMap(({ isServer, nodeId }) =>
      isServer ? folders.map((folder) => ({ service, folder, nodeId })) : [],
    ),
  );
  const isHelper = ({ service, folders = [] }: SetUp, { nodeId }: FirstTask): boolean =>
    served
      .filter((one) => one.service !== service && (one.nodeId === nodeId || one.folder.isRemote))
      .some(({ folder }) => !isTemplate(folder) && folders.some((own) => isWithinPlace(folder, own)));
  return setUps.map((setUp) => ({
    ...setUp,
    firstTasks: setUp.firstTasks?.map((first) => (isHelper(setUp, first) ? { ...first, isFinished: true } : first)),
  }));
}

/** The default ports of PostgreSQL, MySQL and MariaDB, MongoDB, and ClickHouse. */
const DATABASE_PORTS = new Set([5432, 3306, 27_017, 8123]);

export function listensAsDatabase(reading: ServerReading | undefined): boolean {
  return reading?.listeners.some(({ port, isLoopback }) => !isLoopback && DATABASE_PORTS.has(port)) ?? false;
}

/** What was seen of a first task. */
export interface SetUpEvidence extends Pick<FirstTask, 'hasRunServer'> {
  /** Undefined if swarm has forgotten it, as after the removal of its service. */
  task: ApiTask | undefined;
  /** True if it has started before this run. */
  isEarlier: boolean;
  /** True if it listens for others, or its log reports the end of the set-up. */
  showsEnd: boolean;
  /** Milliseconds for which this run has seen it. */
  watchedMs: number;
  /** Undefined if its node doesn't answer. */
  hasFiles: boolean | undefined;
  /** True if its folders can't be inspected. `hasFiles` then says whether it has begun a set-up. Default: false. */
  isRemote?: boolean;
  /** True if it was `idle` at the last look. Default: false. */
  wasIdle?: boolean;
}

/**
 * - `wrote nothing`: the task has ended, and the next one is the first.
 * - `idle`: the task seems to be a helper, so nothing waits for it. It may yet start a server while the run lasts.
 * - `unproven`: nothing shows the end of the set-up, but the task is old enough to have data of users.
 */
export type SetUpState = 'finished' | 'under way' | 'cut short' | 'wrote nothing' | 'idle' | 'unproven';

/** A database starts its server within seconds. Other programs only use its image, as for dumps. */
const SERVER_START_MS = 60_000;

/** As long as a health check waits at a first start. */
const LONGEST_SET_UP_MS = 3_600_000;

/** @param now milliseconds since 1970 */
export function judgeDatabase(evidence: SetUpEvidence, limitSeconds: number, now: number): SetUpState {
  const { task, isEarlier, showsEnd, watchedMs, hasRunServer, isRemote, wasIdle } = evidence;
  const hasFiles = hasRunServer !== false && evidence.hasFiles;
  if (showsEnd) return 'finished';
  if (wasIdle && !hasRunServer) return task && !isEnded(task) ? 'idle' : 'finished';
  if (task?.Status.Err?.includes('starting container failed')) return 'wrote nothing';
  if (hasFiles === undefined) return 'under way';
  if (!task) return hasFiles ? 'cut short' : 'wrote nothing';
  const life = isEnded(task) ? lifeOf(task) : now - Date.parse(task.CreatedAt);
  if (hasFiles && isEarlier && life > Math.max(LONGEST_SET_UP_MS, limitSeconds * 1000)) return 'unproven';
  if (isEnded(task)) return hasFiles || (wasKilled(task) && !isEarlier && !isRemote) ? 'cut short' : 'wrote nothing';
  return !hasFiles && watchedMs > Math.min(SERVER_START_MS, (limitSeconds * 1000) / 2) ? 'idle' : 'under way';
}

/** Only a kill counts for a service that is no database: if it exits, it has usually been waiting for another service. */
export function judgeOtherService({ task, isEarlier, hasFiles }: SetUpEvidence, limitSeconds: number): SetUpState {
  if (task && !isEnded(task)) return 'under way';
  if (!task || !wasKilled(task)) return 'finished';
  if (!isEarlier) return 'cut short';
  if (lifeOf(task) > limitSeconds * 1000) return 'finished';
  return hasFiles === false ? 'wrote nothing' : 'cut short';
}

/** The usual advice for a crash names the service's log, which goes with the service. */
export function describeEarlyEnd(task: ApiTask | undefined): Cause {
  // A restart of Docker or of the node also ends a task as failed.
  if (!task || !(isCrash(task) || isComplete(task)))
    return { cause: 'it was stopped during its first start', fix: HALF_SET_UP_FIX };
  const [ending, fix] = wasKilled(task)
    ? ['was killed', '`journalctl` on its node may say what has killed it; prevent that, then deploy again']
    : ['has ended', 'correct its settings or its scripts for the set-up, then deploy again'];
  return { cause: `it ${ending} during its first start`, fix };
}
