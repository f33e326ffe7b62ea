/** Shows current and earlier tasks of a service. */
import type { Command } from 'commander';
import { commandLine } from '../../core/command-line';
import type { ApiNode, ApiTask } from '../../core/docker/types';
import { compareNames, isReady } from '../../core/swarm/nodes';
import { isPlaceholder } from '../../core/swarm/schedules/marks';
import { isEnded, isWanted, nodeNameOf, reasonOf } from '../../core/swarm/services/tasks';
import { align } from '../../core/text/columns';
import { judgeSnapshot } from '../../operations/health';
import { findingText } from '../../operations/health/findings';
import { withDiagnoses } from '../../operations/health/read';
import { serviceFindings } from '../../operations/health/workloads/service-findings';
import { markUnhealthy } from '../../operations/services/unhealthy';
import { withEnvironment } from '../open';
import { targetOf } from '../target';
import { interruption } from '../terminal/process';
import { serviceCommand, serviceNamed } from './services';

export function addTasks(program: Command): void {
  serviceCommand(
    program,
    'tasks',
    'show the current and earlier tasks of a service, with the reasons for failures',
  ).action(async (environment: string, service: string) => {
    await withEnvironment(targetOf(environment), { signal: interruption() }, async (running) => {
      const snapshot = await running.onManager(async (manager) => {
        const found = await serviceNamed(manager, service, running.guest);
        const [tasks, nodes] = await Promise.all([manager.api.tasks({ service: [found.ID] }), manager.api.nodes()]);
        return { services: [found], tasks, nodes };
      });
      // A task that swarm has stopped as unhealthy may have the state `complete`. This shows it as `failed`.
      const marked = { ...snapshot, tasks: await markUnhealthy(snapshot.tasks, running) };
      console.log(taskTable(marked.tasks, snapshot.nodes, Date.now()));
      const { services } = judgeSnapshot(marked, { nodes: running.nodes, services: [] });
      const diagnosed = (await withDiagnoses(services, marked, running)).filter(({ diagnosis }) => diagnosis);
      // A fix that only says to run this very command is left out.
      const thisCommand = commandLine('tasks', environment, service);
      for (const { fix, ...finding } of serviceFindings({ name: environment, isOff: false }, diagnosed, Date.now()))
        console.log(`\n${findingText({ ...finding, fix: fix?.endsWith(thisCommand) ? undefined : fix })}`);
    });
  });
}

/** @param now milliseconds since 1970 */
export function taskTable(tasks: readonly ApiTask[], nodes: readonly ApiNode[], now: number): string {
  const byId = new Map(nodes.map((node) => [node.ID, node]));
  // The tasks of a global service have no replica number, and go by their node.
  const slotOf = (task: ApiTask): string => String(task.Slot ?? nodeNameOf(task, byId) ?? '');
  // A placeholder is the task that swarm keeps pending between two runs of a scheduled job.
  const sorted = tasks
    .filter((task) => !isPlaceholder(task))
    .sort((one, other) => compareNames(slotOf(one), slotOf(other)) || (one.CreatedAt < other.CreatedAt ? 1 : -1));
  // A task on a node that is down has an unknown state: the swarm only keeps the last one that the node has reported.
  const ready = new Set(nodes.filter(isReady).map(({ ID }) => ID));
  const isUnknown = (task: ApiTask): boolean => !isEnded(task) && !!task.NodeID && !ready.has(task.NodeID);
  const rows = sorted.map((task) => [
    // Earlier tasks are indented below the current one.
    isWanted(task) ? slotOf(task) : `  ${slotOf(task)}`,
    nodeNameOf(task, byId) ?? 'not assigned',
    isUnknown(task) ? 'unknown' : task.Status.State,
    ago(task.Status.Timestamp, now),
    (task.Spec.ContainerSpec?.Image ?? '').replace(/@sha256:.*/, ''),
    isUnknown(task) ? `its node is down; last state: ${task.Status.State}` : (reasonOf(task) ?? ''),
  ]);
  return align([['TASK', 'NODE', 'STATE', 'SINCE', 'IMAGE', 'REASON'], ...rows]);
}

const UNITS = [
  ['d', 86_400],
  ['h', 3600],
  ['m', 60],
] as const;

/** Formats the time since a date in its largest unit: `3 h`. */
function ago(time: string, now: number): string {
  const seconds = Math.max(0, Math.round((now - Date.parse(time)) / 1000));
  const [unit, length] = UNITS.find(([, size]) => seconds >= size) ?? ['s', 1];
  return `${Math.floor(seconds / length)} ${unit}`;
}
