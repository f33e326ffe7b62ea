/**
 * The subcommand `logs`: prints the logs of all tasks of a service, or of all services of a stack. It reads them
 * through a manager. If no manager answers or no line arrives, it asks each machine's Docker instead (machine-logs.ts).
 */
import type { Command } from 'commander';
import { byText } from '../../core/compose/yaml/cursor';
import { IncompleteLog, type LogLine } from '../../core/docker/service-log';
import type { ApiService } from '../../core/docker/types';
import { messageOf, usageError } from '../../core/errors';
import { hostnameOf, isReady } from '../../core/swarm/nodes';
import { historiesAmong, type History, RELEASE_LABEL } from '../../core/swarm/releases/history';
import { hasMixedVersions, versionById, versionOf } from '../../core/swarm/releases/task-versions';
import type { SwarmSnapshot } from '../../core/swarm/snapshot';
import { stackOf } from '../../core/swarm/specs';
import { firstToEnd, pause } from '../../core/time-limit';
import type { ConnectedMachine } from '../../operations/access/access';
import { askInTime, patienceFor } from '../../operations/examination/with-managers';
import { type RunningEnvironment, withEnvironment } from '../open';
import { stackOrders } from '../stored';
import { targetOf } from '../target';
import { quietlyInterruptible } from '../terminal/process';
import { tellingOfWait } from '../terminal/waiting';
import { type LogOptions, type LogSource, printSources } from './log-sources';
import { printMachineLogs } from './machine-logs';
import { noSuchService, reachableBy, serviceCommand } from './services';

/**
 * Time to wait for the first line, before the machines are asked instead: one node whose runtime hangs keeps the swarm
 * from sending any line. It doesn't apply to --follow, where a log may stay empty.
 */
const SILENT_SECONDS = 8;

export function addLogs(program: Command): void {
  serviceCommand(program, 'logs', 'print the logs of a service or a stack, in order of time', ', or of a stack')
    .option('--follow', 'keep printing new lines')
    .option('--since <time>', 'only newer lines: a duration such as 10m or 2h, or a date', (text) =>
      parseSince(text, Date.now()),
    )
    .option('--tail <lines>', 'number of lines from the end of each log', parseLines)
    .option('--timestamps', 'begin each line with its time, in UTC')
    .action(async (environment: string, service: string, options: LogOptions) => {
      const target = targetOf(environment);
      await quietlyInterruptible((signal) =>
        withEnvironment(target, { signal }, (running) => showLog(running, service, options)),
      );
    });
}

async function showLog(running: RunningEnvironment, name: string, options: LogOptions): Promise<void> {
  const { nodes, onManager, signal } = running;
  // A factor for time limits, above 1 for large swarms.
  const patience = await patienceFor(running.managers, running);
  const search = askInTime(() => onManager(({ api }) => api.swarmInspect({ signal })), signal, patience);
  const answer = await tellingOfWait(search, () => ['a manager with quorum']);
  if ('error' in answer) {
    requireDeclaredByGuest(running, name);
    return printMachineLogs(nodes, name, options, running, 'no manager answers for the swarm');
  }
  let hasLines = false;
  const read = async (untilOtherEnds: AbortSignal): Promise<boolean> => {
    await onManager((manager) =>
      printLog({ ...manager, guest: running.guest }, name, options, untilOtherEnds, () => (hasLines = true)),
    );
    return true;
  };
  const giveUp = async (untilOtherEnds: AbortSignal): Promise<boolean> => {
    await pause(SILENT_SECONDS, untilOtherEnds);
    // A promise that never resolves lets `read` go on to its end.
    if (hasLines || options.follow) return new Promise(() => undefined);
    return false;
  };
  const isPrinted = await firstToEnd(signal, [read, giveUp]);
  if (isPrinted) return;
  await printMachineLogs(nodes, name, options, running, `the swarm has sent no line within ${SILENT_SECONDS} s`);
}

/**
 * Keeps a guest from reading the logs of other people's services. Without a manager, only its state lists its own.
 * @throws Failure (`usage`)
 */
function requireDeclaredByGuest({ guest, resources }: RunningEnvironment, name: string): void {
  if (guest === undefined) return;
  const known = stackOrders(resources).flatMap((stack) => [stack.name, ...stack.startGroups.flat()]);
  if (!known.includes(name)) throw noSuchService(`service or stack '${name}'`, known);
}

function parseLines(text: string): number {
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw usageError(`'${text}' is not a number of lines`);
}

/** @param name of a service, or of a stack: then each line also has its service */
export async function printLog(
  { api, guest }: Pick<ConnectedMachine, 'api'> & { guest?: string },
  name: string,
  options: LogOptions,
  signal: AbortSignal,
  onLine?: () => void,
): Promise<void> {
  const services = servicesNamed(reachableBy(await api.services(), guest), name);
  const [nodes, tasks, configs] = await Promise.all([
    api.nodes(),
    api.tasks({ service: services.map(({ ID }) => ID) }),
    api.configs({ label: [RELEASE_LABEL] }),
  ]);
  const labelOf = taskLabels({ services, nodes, tasks }, historiesAmong(configs));
  const nameWidth = Math.max(...services.map(({ Spec }) => Spec.Name.length));
  // Each node keeps the logs of its own tasks, so those of a node that is down are missing. The error is printed before
  // the log, as Docker may wait for such a node.
  const down = nodes.filter((node) => !isReady(node) && tasks.some(({ NodeID }) => NodeID === node.ID));
  if (down.length > 0) {
    console.error(`error: the log lacks the lines of nodes that are down: ${down.map(hostnameOf).join(', ')}`);
    process.exitCode = 1;
  }
  const sources = services.map(({ ID, Spec }): LogSource => {
    const isOfStack = Spec.Name !== name;
    return {
      read: () => api.serviceLog(ID, options, signal),
      labelOf: (line) => (isOfStack ? `${Spec.Name.padEnd(nameWidth)}  ${labelOf(line)}` : labelOf(line)),
      onError: (error) => {
        // The engine names the same nodes again, by their ids.
        if (error instanceof IncompleteLog && down.length > 0) return;
        if (!isOfStack) throw error;
        // The other services go on: this one may have a logging driver that can't be read.
        console.error(`error: ${Spec.Name}: ${messageOf(error)}`);
        process.exitCode = 1;
      },
    };
  });
  await printSources(sources, options, signal, onLine);
}

/** Returns the service of that name, else those of the stack. @throws Failure (`usage`) with the existing names */
function servicesNamed(all: readonly ApiService[], name: string): ApiService[] {
  const sorted = all.toSorted((one, other) => byText(one.Spec.Name, other.Spec.Name));
  const named = sorted.filter(({ Spec }) => Spec.Name === name);
  const found = named.length > 0 ? named : sorted.filter(({ Spec }) => stackOf(Spec) === name);
  if (found.length > 0) return found;
  const known = sorted.flatMap(({ Spec }) => [stackOf(Spec) ?? [], Spec.Name].flat());
  throw noSuchService(`service or stack '${name}'`, [...new Set(known)]);
}

/**
 * Returns a function that labels a line with its node and replica, as in `node4 2`. Global services have no replica numbers.
 * If a replica has had several versions, the label also has the version: `node4 2 release 7`.
 */
function taskLabels(
  { services, nodes, tasks }: SwarmSnapshot,
  histories: ReadonlyMap<string, History>,
): (line: Pick<LogLine, 'task' | 'node'>) => string {
  const names = new Map(nodes.map((node) => [node.ID, hostnameOf(node)]));
  const started = services.flatMap(({ ID, Spec }) => {
    const releases = histories.get(stackOf(Spec) ?? '')?.releases ?? [];
    const assigned = tasks.filter((task) => task.ServiceID === ID && task.NodeID);
    return assigned.map((task) => ({
      task,
      replica: `${ID} ${task.Slot ?? task.NodeID}`,
      version: versionOf(task, Spec, releases),
    }));
  });
  const isMixed = hasMixedVersions(started);
  const known = new Map(started.map(({ task, version }) => [task.ID, [task.Slot, isMixed && version]]));
  const labelOf = ({ task, node }: Pick<LogLine, 'task' | 'node'>): string => {
    // With --follow, tasks start that weren't listed.
    const ofTask = task === undefined ? [] : (known.get(task) ?? [versionById(task)]);
    return [node && (names.get(node) ?? 'removed-node'), ...ofTask].filter(Boolean).join(' ');
  };
  const width = Math.max(0, ...started.map(({ task }) => labelOf({ task: task.ID, node: task.NodeID }).length));
  return (line) => labelOf(line).padEnd(width);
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
  throw usageError(`'${text}' is not a time`, 'use a duration (90s, 10m, 2h, 1d) or a date (2026-01-31T12:00:00Z)');
}
