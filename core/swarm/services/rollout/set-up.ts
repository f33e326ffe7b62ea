/**
 * Decides whether the first task on a new volume has ended before its set-up. A database only sets up an empty folder,
 * so its next task would be healthy with half of its tables.
 */
import type { ApiTask, ServiceSpec } from '../../../docker/types';
import { wasKilled } from '../../causes/container';
import { wholePlaces } from '../../data/half-set-up';
import { type Inventory, mountedData, serviceNamed, workloadOf } from '../../data/inventory';
import { isSetUpByEntrypoint, runsServer } from '../../data/paths';
import { contentOf, type Place } from '../../data/places';
import { currentRelease, type History, type SetUp } from '../../releases/history';
import { isAnyJob } from '../mode';
import { endedWithItsNode, groupTasks, hasContainer } from '../tasks';
import { isCrash } from './crashes';

/**
 * Lists the services that start on empty volumes or folders, and those that did so in a run that hasn't released them.
 * @param starting the services that start for the first time
 */
export function findSetUps(starting: readonly ServiceSpec[], inventory: Inventory, history: History): SetUp[] {
  const released = currentRelease(history)?.services.map(({ Name }) => Name) ?? [];
  const open = (history.setUps ?? []).filter(
    (setUp) => !released.includes(setUp.service) && hasWrittenFiles(setUp, inventory),
  );
  const others = starting.filter((spec) => !isAnyJob(spec) && !open.some(({ service }) => service === spec.Name));
  return [...open, ...others.flatMap((spec) => setUpOf(spec, inventory) ?? [])];
}

function hasWrittenFiles({ service, places }: SetUp, inventory: Inventory): boolean {
  return (
    serviceNamed(service, inventory) !== undefined &&
    Object.entries(places).some(([node, own]) =>
      own.some((place) => contentOf(place, inventory.disks.get(node)) === 'files'),
    )
  );
}

function setUpOf(spec: ServiceSpec, inventory: Inventory): SetUp | undefined {
  const all = wholePlaces([spec], inventory);
  const byNode = [...inventory.disks].flatMap(([node, disk]) => {
    const isEmpty = (place: Place): boolean => ['missing', 'empty'].includes(contentOf(place, disk));
    // Beside a database that has its files, an empty volume is for dumps or logs.
    return all.some(isEmpty) && databasePlaces(spec, inventory).every(isEmpty)
      ? [[node, all.filter(isEmpty)] as const]
      : [];
  });
  if (byNode.length === 0) return undefined;
  const id = serviceNamed(spec.Name, inventory)?.ID;
  return {
    service: spec.Name,
    isDatabase: databasePlaces(spec, inventory).length > 0,
    places: Object.fromEntries(byNode),
    earlierTasks: inventory.tasks.filter(({ ServiceID }) => ServiceID === id).map(({ ID }) => ID),
  };
}

function databasePlaces(spec: ServiceSpec, inventory: Inventory): Place[] {
  if (!runsServer(commandOf(spec))) return [];
  return mountedData(workloadOf(spec, inventory), inventory.record.policies).filter(
    ({ path, isOfImage }) => isOfImage && isSetUpByEntrypoint(path),
  );
}

function commandOf({ TaskTemplate: { ContainerSpec } }: ServiceSpec): string[] {
  return [...(ContainerSpec?.Command ?? []), ...(ContainerSpec?.Args ?? [])];
}

/** True for a database that never opens a port for others, so that nothing shows the end of its set-up. */
export function hasOnlySocket(spec: ServiceSpec): boolean {
  return /--skip[-_]networking|listen_addresses=(''|""|localhost)?( |$)/.test(commandOf(spec).join(' '));
}

/**
 * Lists the first tasks on the new places that were killed. Those of a database also count if they have crashed, as at an
 * error in a script. An application that exits has usually been waiting for another service.
 * @param tasks of the service
 */
export function tasksCutShort({ isDatabase, places, earlierTasks }: SetUp, tasks: readonly ApiTask[]): ApiTask[] {
  const started = tasks
    .filter((task) => hasContainer(task) && !earlierTasks.includes(task.ID) && places[task.NodeID ?? ''])
    .sort((one, other) => one.CreatedAt.localeCompare(other.CreatedAt));
  return [...groupTasks(started, ({ Slot, NodeID = '' }) => String(Slot ?? NodeID)).values()]
    .flatMap((own) => own.slice(0, 1))
    .filter((task) => wasKilled(task) || (isDatabase && (isCrash(task) || endedWithItsNode(task))));
}
