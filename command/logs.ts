/** Prints the logs of all tasks of a service. */
import type { Command } from 'commander';
import type { LogLine } from '../core/docker/service-log';
import { hostnameOf, isReady } from '../core/swarm/membership/nodes';
import type { ConnectedMachine } from '../provider/shared/access';
import { targetOf } from './environment';
import { UsageError } from './project';
import { serviceCommand, serviceNamed } from './services';
import { parseSince } from './since';
import { interruption, withSwarm } from './swarm';

interface LogsOptions {
  follow?: true;
  since?: number;
  tail?: number;
}

export function addLogs(program: Command): void {
  serviceCommand(program, 'logs', 'print the logs of all tasks of a service, with the node of each line')
    .option('--follow', 'keep printing new lines')
    .option('--since <time>', 'only newer lines: a duration such as 10m or 2h, or a date', (text) =>
      parseSince(text, Date.now()),
    )
    .option('--tail <lines>', 'number of lines from the end of each log', parseLines)
    .action(async (environment: string, service: string, options: LogsOptions) => {
      const signal = interruption();
      await withSwarm(targetOf(environment), signal, (onManager) =>
        onManager((manager) => printLog(manager, service, options, signal)),
      );
    });
}

function parseLines(text: string): number {
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw new UsageError(`'${text}' is not a number of lines`);
}

async function printLog(
  manager: ConnectedMachine,
  name: string,
  options: LogsOptions,
  signal: AbortSignal,
): Promise<void> {
  const { api } = manager;
  const { ID: id } = await serviceNamed(manager, name);
  const [nodes, tasks] = await Promise.all([api.nodes(), api.tasks({ service: [id] })]);
  const names = new Map(nodes.map((node) => [node.ID, hostnameOf(node)]));
  const slots = new Map(tasks.map((task) => [task.ID, task.Slot]));
  const width = Math.max(
    0,
    ...tasks.map(({ ID, NodeID = '' }) => placeOf({ task: ID, node: NodeID }, names, slots).length),
  );
  // Each node keeps the logs of its own tasks. This comes first, as the engine may wait for such a node.
  const down = nodes.filter((node) => !isReady(node) && tasks.some(({ NodeID }) => NodeID === node.ID));
  if (down.length > 0) {
    console.error(`error: the log lacks the lines of nodes that are down: ${down.map(hostnameOf).join(', ')}`);
    process.exitCode = 1;
  }
  try {
    for await (const line of api.serviceLog(id, options, signal)) {
      console.log(`${placeOf(line, names, slots).padEnd(width)}  ${line.text}`);
    }
  } catch (error) {
    // After Ctrl-C, errors of the closed connection don't matter.
    if (!signal.aborted) throw error;
  }
}

/** Returns the node and replica number of a line, as in `node4 2`. Global services have no replica numbers. */
function placeOf(
  { task = '', node = '' }: Pick<LogLine, 'task' | 'node'>,
  names: ReadonlyMap<string, string>,
  slots: ReadonlyMap<string, number | undefined>,
): string {
  return [names.get(node) ?? node, slots.get(task)].filter(Boolean).join(' ');
}
