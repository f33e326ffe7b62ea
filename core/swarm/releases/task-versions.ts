/** Tells apart the tasks that one replica has had, for the labels of log lines. */
import type { ApiTask, ServiceSpec } from '../../docker/types';
import { grouped } from '../../records';
import type { Release } from './history';
import { isSameVersion } from './undo';

/** Enough to tell the few tasks of a service apart. Docker's commands accept the start of an id. */
const ID_LENGTH = 6;

/**
 * Returns `release 7` for the release that has started a task: the first with its settings that has ended after the task began.
 * A task that began later, as after a crash, gets the newest with its settings. A task of a failed release is named by its id.
 * @param releases of the task's stack, the newest first
 */
export function versionOf(task: ApiTask, service: ServiceSpec, releases: readonly Release[]): string {
  const hasTask = (released: ServiceSpec): boolean => {
    if (released.Name !== service.Name) return false;
    // A release has other forms of these than a task: names for ids, and the pins of its time.
    const { Networks, Placement } = released.TaskTemplate;
    return isSameVersion(released, { ...released, TaskTemplate: { ...task.Spec, Networks, Placement } });
  };
  const fitting = releases.filter(({ services }) => services.some(hasTask));
  const release = fitting.findLast(({ time }) => Date.parse(time) >= Date.parse(task.CreatedAt)) ?? fitting[0];
  return release ? `release ${release.number}` : versionById(task.ID);
}

export function versionById(taskId: string): string {
  return `task ${taskId.slice(0, ID_LENGTH)}`;
}

/** True if a replica has tasks of several versions. Otherwise, its number says enough. */
export function hasMixedVersions(tasks: readonly { replica: string; version: string }[]): boolean {
  const replicas = [...grouped(tasks, ({ replica }) => replica).values()];
  return replicas.some((own) => own.some(({ version }) => version !== own[0].version));
}
