/**
 * Names the version of a task, such as `release 7`. The command `logs` labels its lines with it, to tell apart the
 * tasks that one replica has had.
 */
import type { ApiTask, ServiceSpec } from '../../docker/types';
import { grouped } from '../../records';
import type { Release } from './history';
import { isSameVersion } from './undo';

/** Enough to tell the few tasks of a service apart. Docker's commands accept the start of an id. */
const ID_LENGTH = 6;

/**
 * Returns the release that has started a task, such as `release 7`. Among the releases with the task's settings, that
 * is the first one that was completed after the task was created. A task that was created after all of them, as after a
 * crash, gets the newest. A task of a failed release matches none, and is named by its id.
 * @param releases of the task's stack, the newest first
 */
export function versionOf(task: ApiTask, service: ServiceSpec, releases: readonly Release[]): string {
  const hasTask = (released: ServiceSpec): boolean => {
    if (released.Name !== service.Name) return false;
    // Networks and placement aren't compared: a release has the names of networks where a task has their ids, and the
    // pins may have changed since.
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

/** True if any replica has tasks of several versions. Otherwise, the replica's number is enough as a label. */
export function hasMixedVersions(tasks: readonly { replica: string; version: string }[]): boolean {
  const replicas = [...grouped(tasks, ({ replica }) => replica).values()];
  return replicas.some((ofReplica) => ofReplica.some(({ version }) => version !== ofReplica[0].version));
}
