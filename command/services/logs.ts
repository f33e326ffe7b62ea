/** Prints the logs of all tasks of a service. */
import type { Command } from 'commander';
import type { LogLine } from '../../core/docker/service-log';
import { withFix } from '../../core/errors';
import { hostnameOf, isReady } from '../../core/swarm/membership/nodes';
import type { ConnectedMachine } from '../../operations/access/access';
import { withEnvironment } from '../open';
import { UsageError } from '../project/project';
import { targetOf } from '../target';
import { interruption } from '../terminal/process';
import { serviceCommand, serviceNamed } from './services';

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
      await withEnvironment(targetOf(environment), { signal: interruption() }, ({ onManager, signal }) =>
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

const SECONDS = { s: 1, m: 60, h: 3600, d: 86_400 } as const;

/**
 * @param text a duration, such as `90s`, `10m`, `2h` or `1d`; or a date, such as `2026-01-31` or `2026-01-31T12:00:00Z`
 * @param now in milliseconds since 1970
 * @returns seconds since 1970
 */
export function parseSince(text: string, now: number): number {
  const ago = /^(\d{1,9})([smhd])$/.exec(text.trim());
  if (ago) return Math.floor(now / 1000) - Number(ago[1]) * SECONDS[ago[2] as keyof typeof SECONDS];
  const date = /^\d{4}-\d\d-\d\d/.test(text.trim()) ? Date.parse(text.trim()) : Number.NaN;
  if (!Number.isNaN(date)) return Math.floor(date / 1000);
  throw new UsageError(
    withFix(`'${text}' is not a time`, 'use a duration (90s, 10m, 2h, 1d) or a date (2026-01-31T12:00:00Z)'),
  );
}
