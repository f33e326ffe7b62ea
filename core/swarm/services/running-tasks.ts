/** Lists the tasks of a service whose containers a command can use, as to run a shell in one. */
import type { ApiNode, ApiTask } from '../../docker/types';
import { compareNames, isReady, nameOf } from '../nodes';

export interface RunningTask {
  container: string;
  node: ApiNode;
  /** Replica number; undefined in a global service. */
  replica?: number;
}

/**
 * Lists the tasks with a container on a node that is Ready, the best first: those that run and should go on, then those
 * that aren't healthy yet or are about to stop; each by replica and node.
 */
export function runningTasks(tasks: readonly ApiTask[], nodes: readonly ApiNode[]): RunningTask[] {
  const ranked = tasks.flatMap(({ NodeID, Slot: replica, DesiredState, Status }) => {
    const node = nodes.find(({ ID }) => ID === NodeID);
    const container = Status.ContainerStatus?.ContainerID;
    if (!node || !isReady(node) || !container || !['starting', 'running'].includes(Status.State)) return [];
    const rank = Status.State === 'running' && DesiredState === 'running' ? 0 : 1;
    return [{ rank, task: { container, node, replica } }];
  });
  return ranked
    .sort(
      (one, other) =>
        one.rank - other.rank ||
        (one.task.replica ?? 0) - (other.task.replica ?? 0) ||
        compareNames(nameOf(one.task.node), nameOf(other.task.node)),
    )
    .map(({ task }) => task);
}
