/**
 * Decides whether the first task of a new database has finished its set-up. A database only sets up an empty folder, so
 * after an early end its next task would be healthy with half of its tables.
 */
import type { ApiTask, ServiceSpec } from '../../docker/types';
import type { Cause } from '../cause';
import { wasKilled } from '../causes/container';
import { HALF_SET_UP_FIX, writtenPlaces } from '../data/half-set-up';
import { type Inventory, mountedData, workloadOf } from '../data/inventory';
import { isSetUpByEntrypoint, runsServer } from '../data/paths';
import { type Content, isOutOfReach, isWithinPlace, mayHaveFiles, type Place, shareFiles } from '../data/places';
import { isAnyJob } from '../services/mode';
import { isCrash } from '../services/rollout/crashes';
import { commandOf, isComplete } from '../services/tasks';
import type { NewDatabase } from './history';

/** Lists the databases that start on empty folders, or on remote ones, which may be empty. */
export function findNewDatabases(specs: readonly ServiceSpec[], inventory: Inventory): NewDatabase[] {
  const disks = [...inventory.disks.values()];
  const mayBeEmpty = (place: Place): boolean =>
    disks.length > 0 && disks.every((disk) => isOutOfReach(place, disk) || !mayHaveFiles(place, disk));
  const databases: NewDatabase[] = [];
  for (const spec of specs) {
    const folders = databaseFolders(spec, inventory);
    if (folders.length === 0 || !folders.every(mayBeEmpty)) continue;
    // Finds the empty mounts around the folders, such as the volume that has the database in its subfolder `pgdata`.
    const enclosing = writtenPlaces([spec], inventory).filter(
      (place) => mayBeEmpty(place) && folders.some((folder) => isWithinPlace(folder, place)),
    );
    const isOutermost = (place: Place): boolean =>
      !enclosing.some((other) => other !== place && isWithinPlace(place, other));
    const places = enclosing.filter(isOutermost);
    databases.push({ service: spec.Name, folders, places });
  }
  // Two services that write to the same folder are both left out, as it is unknown which of them is the database.
  return databases.filter((one) => !databases.some((other) => other !== one && shareFiles(one.folders, other.folders)));
}

/**
 * Lists the folders in which a service's image sets up its database. There are none if the service runs another command
 * of that image, such as a dump.
 */
export function databaseFolders(spec: ServiceSpec, inventory: Inventory): Place[] {
  const workload = workloadOf(spec, inventory);
  const declared = commandOf(spec.TaskTemplate);
  const command = declared.length > 0 ? declared : (workload.image?.command ?? []);
  if (isAnyJob(spec) || !runsServer(command)) return [];
  const mounted = mountedData(workload, inventory.record.policies);
  // `isOfImage`: the image keeps its data at that path, as by a `VOLUME`. Other mounts, as for dumps, don't count.
  return mounted.filter(({ path, isOfImage }) => isOfImage && isSetUpByEntrypoint(path));
}

/** What a run sees of a first task. */
export interface SetUpEvidence {
  listens: boolean;
  hasEnded: boolean;
  /** What the node has in each of the database's folders. */
  contents: readonly Content[];
  /** True if the files may be the work of a later task. */
  isAmbiguous: boolean;
  /** Seconds since the run first saw the task. */
  seconds: number;
}

/**
 * - `finished`: the database listens.
 * - `under way`: its first task still runs.
 * - `cut short`: the task has written files, and has ended without listening.
 * - `wrote nothing`: the task has ended without a file, so the next task counts as the first.
 * - `not followed`: the task isn't watched any longer, for example because it has written no file in time.
 * - `unknown`: the task has ended, and it can't be told whether it has written files.
 */
export type SetUpState = 'finished' | 'under way' | 'cut short' | 'wrote nothing' | 'not followed' | 'unknown';

/** A database writes its first file within seconds. */
const FIRST_FILE_SECONDS = 60;

export function judgeSetUp({ listens, hasEnded, contents, isAmbiguous, seconds }: SetUpEvidence): SetUpState {
  if (listens) return 'finished';
  if (isAmbiguous) return 'unknown';
  if (contents.includes('files')) return hasEnded ? 'cut short' : 'under way';
  if (contents.includes('unknown')) return hasEnded ? 'unknown' : 'under way';
  if (hasEnded) return 'wrote nothing';
  return seconds > FIRST_FILE_SECONDS ? 'not followed' : 'under way';
}

/**
 * Describes a first task that has ended during the set-up. Unlike the usual advice for a crash, the fix doesn't point
 * to the service's log, which is removed with the service.
 */
export function describeEarlyEnd(task: ApiTask): Cause {
  // The task was stopped from outside, for example by a restart of Docker or of the node.
  if (!isCrash(task) && !isComplete(task))
    return { cause: 'it was stopped during its first start', fix: HALF_SET_UP_FIX };
  const [ending, fix] = wasKilled(task)
    ? ['was killed', '`journalctl` on its node may say what has killed it; prevent that, then deploy again']
    : ['has ended', 'correct its settings or its scripts for the set-up, then deploy again'];
  return { cause: `it ${ending} during its first start`, fix };
}
