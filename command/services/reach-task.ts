/** For `exec` and `tunnel`: finds a running task of a service, and logs in to its node. */
import type { Command } from 'commander';
import { commandLine } from '../../core/command-line';
import { Failure, isConnectionFailure, usageError } from '../../core/errors';
import { isAt, nameOf } from '../../core/swarm/nodes';
import { type RunningTask, runningTasks } from '../../core/swarm/services/running-tasks';
import type { ConnectedMachine, RunOnManager } from '../../operations/access/access';
import type { StoredNode } from '../stored';
import { serviceNamed } from './services';

export interface TaskChoice {
  node?: string;
  replica?: number;
}

export function withTaskChoice(command: Command): Command {
  return command
    .option('--node <name>', 'use a task on this node')
    .option('--replica <number>', 'use the task of this replica, as `tasks` shows it', parseReplica);
}

function parseReplica(text: string): number {
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw usageError(`'${text}' is not the number of a replica`);
}

export interface TaskSearch extends TaskChoice {
  environment: string;
  /** The environment's name in the swarm, if it is a guest there. */
  guest?: string;
  service: string;
  /** The nodes of the environment. */
  nodes: readonly StoredNode[];
  /** True to suggest `--fresh` if the service has no running task. */
  offersFresh?: boolean;
}

export interface ReachedTask {
  machine: ConnectedMachine;
  container: string;
  /** For messages: `replica 2 on node3`. */
  location: string;
}

/** Returns the first matching task whose node lets us in. @throws Error that says which tasks run, if none matches */
export async function reachTask(
  search: TaskSearch,
  onManager: RunOnManager,
  connect: (node: StoredNode) => Promise<ConnectedMachine>,
): Promise<ReachedTask> {
  const { environment, service, nodes, node, replica } = search;
  const running = await onManager(async (manager) => {
    const { ID: id } = await serviceNamed(manager, service, search.guest);
    return runningTasks(...(await Promise.all([manager.api.tasks({ service: [id] }), manager.api.nodes()])));
  });
  if (running.length === 0) {
    const why = `see why: ${commandLine('tasks', environment, service)}`;
    const fresh = 'to run the command in a fresh container, add --fresh';
    throw new Failure({ cause: `${service} has no running task`, fix: [why, ...(search.offersFresh ? [fresh] : [])] });
  }
  const machineOf = (task: RunningTask): StoredNode | undefined => nodes.find((one) => isAt(task.node, one));
  const nodeOf = (task: RunningTask): string => machineOf(task)?.name ?? nameOf(task.node);
  const locationOf = (task: RunningTask): string =>
    `${task.replica ? `replica ${task.replica}` : 'task'} on ${nodeOf(task)}`;
  const isChosen = (task: RunningTask): boolean =>
    (node === undefined || nodeOf(task) === node) && (replica === undefined || task.replica === replica);
  const failures: Error[] = [];
  for (const task of running.filter(isChosen)) {
    const machine = machineOf(task);
    try {
      if (machine) return { machine: await connect(machine), container: task.container, location: locationOf(task) };
      failures.push(
        new Error(`${service} runs on ${nodeOf(task)}, which is not in ${environment}, so there is no login for it`),
      );
    } catch (error) {
      // Swarm takes a while to notice that a machine is off. A wrong key or login is never skipped.
      if (!isConnectionFailure(error) || error.code !== 'unreachable') throw error;
      failures.push(error);
    }
  }
  throw (
    failures[0] ?? usageError(`${service} has no such task`, `choose one of: ${running.map(locationOf).join(', ')}`)
  );
}
