/**
 * The subcommand `status`: shows the health of nodes, quorum, services, ports, schedules and backups, once or with
 * `--watch` repeatedly. This file reads the state and prints; operations/health/ asks the machines and judges.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Command } from 'commander';
import { commandLine } from '../../core/command-line';
import { Failure, messageOf } from '../../core/errors';
import { hasPendingOperations } from '../../core/state/exported';
import { within } from '../../core/time-limit';
import { findingJson } from '../../operations/health/findings';
import { type LeaderlessHealth, leaderlessText } from '../../operations/health/leaderless';
import { beginStatus } from '../../operations/health/status';
import { healthText } from '../../operations/health/text';
import type { Health } from '../../operations/health/verdict';
import { isSwarmUnreachable } from '../../operations/no-manager';
import { declaredIn } from '../declared';
import { neededRecords } from '../deploy/summary/https-summary';
import { withEnvironment } from '../open';
import { resourcesOf } from '../project/pulumi/state';
import { hasEndedSince } from '../project/state/history';
import { hasJournal } from '../project/state/journal';
import { type CommandTarget, environmentCommand, targetOf } from '../target';
import { formatFor, isTerminal, print } from '../terminal/print';
import { interruption, ProgramFailure, quietlyInterruptible } from '../terminal/process';
import { printWait, tellingOfWait } from '../terminal/waiting';
import { exportForVerdict } from '../verdict-state';

const WATCH_MILLISECONDS = 2000;
/** How often `--watch` reads the state again. A deployment may change it, but reading it takes a second. */
const STATE_MILLISECONDS = 20_000;
/** The table of DNS records looks up the names of machines, and the verdict mustn't wait for a dead resolver. */
const DNS_SECONDS = 5;
/** The start of this process, as `performance.now()` counts. */
const PROCESS_START = 0;
const CLEAR_SCREEN = '\x1b[2J\x1b[H';

interface Status {
  /** A swarm without a leader has only `machines` to show, and no `nodes` or services. */
  health: Health | LeaderlessHealth;
  /** Tables that aren't part of the verdict. */
  tables: string[];
}

/**
 * Asks the swarm once.
 * @param onWait gets the names of whatever is slow to answer
 * @param since when the user has asked, as `performance.now()` counts. Default: now
 */
type ReadStatus = (onWait: (awaited: string) => void, since?: number) => Promise<Status>;

export function addStatus(program: Command): void {
  environmentCommand(
    program,
    'status',
    'show nodes, quorum, services, ports, schedules and backups, with the reasons for problems',
  )
    .option('--json', 'print the status as JSON')
    .option('--watch', 'keep refreshing, with pauses of two seconds')
    .action(async (name: string | undefined, { json, watch }: { json?: true; watch?: true }) => {
      try {
        const target = targetOf(name);
        if (watch) await watchStatus(target, interruption(), json);
        else await quietlyInterruptible((signal) => showStatus(target, signal, json, PROCESS_START));
      } catch (error) {
        if (json && !(error instanceof ProgramFailure)) console.log(failureJson(error));
        throw error;
      }
    });
}

/** @param since when the user has asked, as `performance.now()` counts. Default: now */
export async function showStatus(
  target: CommandTarget,
  signal: AbortSignal,
  json?: true,
  since?: number,
): Promise<void> {
  const status = await withHealth(target, signal, (read) => read(printWait, since));
  printStatus(target, status, json);
  if (!status.health.isHealthy) process.exitCode = 1;
}

function printStatus({ environment }: CommandTarget, { health, tables }: Status, json?: true): void {
  if (json) console.log(JSON.stringify({ ...health, findings: health.findings.map(findingJson) }, undefined, 2));
  else print('machines' in health ? leaderlessText(environment, health) : healthText(environment, health, tables));
}

/** Shows failures and goes on, until the user interrupts it. @throws Error if the first read of the state fails */
async function watchStatus(target: CommandTarget, signal: AbortSignal, json?: true): Promise<void> {
  const showFrame = (draw: () => void): void => {
    if (signal.aborted) return;
    if (!json && isTerminal(process.stdout)) process.stdout.write(CLEAR_SCREEN);
    draw();
    if (!json) print(`\nas of ${clockTime()}`);
  };
  const show = (status: Status): void => {
    showFrame(() => {
      printStatus(target, status, json);
    });
  };
  const showFailure = (error: unknown): void => {
    showFrame(() => {
      console.log(json ? failureJson(error) : formatFor(process.stdout, messageOf(error)));
    });
  };
  const onWait = (awaited: string): void => {
    if (!json) print(`${clockTime()}: waiting for ${awaited}`);
  };
  // Reads the state once, and shows frames until it is due to be read again.
  const watchOneState = (): Promise<void> =>
    withHealth(target, signal, (read) => repeat(signal, () => read(onWait).then(show, showFailure)));
  await watchOneState();
  while (!signal.aborted) {
    try {
      await watchOneState();
    } catch (error) {
      showFailure(error);
      await sleep(WATCH_MILLISECONDS, undefined, { signal }).catch(() => undefined);
    }
  }
}

function clockTime(): string {
  return new Date().toLocaleTimeString('en-GB');
}

/** Reads the state, and runs `work` with a function that asks the swarm. */
function withHealth<T>(
  target: CommandTarget,
  signal: AbortSignal,
  work: (read: ReadStatus) => Promise<T>,
  isSecondRead = false,
): Promise<T> {
  const exported = exportForVerdict(target, { withLogins: true });
  return withEnvironment(target, { signal, resources: resourcesOf(target, exported) }, (running) => {
    running.logInEarly();
    const isPending = hasPendingOperations(exported, (time) => hasEndedSince(target, time));
    // A journal is left in `.state` while the state may lack something that a run has created.
    const declared = declaredIn(running, isPending || hasJournal(target));
    const tables = within({ seconds: DNS_SECONDS, signal }, () => neededRecords(running)).catch(() => []);
    return work(async (onWait, since = performance.now()) => {
      const reading = await beginStatus(declared, running, (performance.now() - since) / 1000);
      const health = await tellingOfWait(reading.health, reading.awaited, onWait).catch((error: unknown) => {
        if (!declared.isOff || !isSwarmUnreachable(error)) throw error;
        const fix = `to switch it on: ${commandLine('on', target.environment)}`;
        const cause = `${target.environment} is off on purpose: it was shut down with \`off\``;
        throw new Failure({ cause, fix }, { cause: error });
      });
      // If the state shows an unfinished deployment but the swarm has none running, everything is read once more. That
      // deployment may have ended since the state was read, or may not have had the lock yet.
      const mayBeOutdated = declared.hasPendingRun && 'nodes' in health && !health.running && !isSecondRead;
      return mayBeOutdated
        ? withHealth(target, signal, (read) => read(onWait), true)
        : { health, tables: await tables };
    });
  });
}

/** Returns the JSON for a swarm that couldn't be asked. It has no lists, as empty lists would be untrue. */
function failureJson(error: unknown): string {
  return JSON.stringify({ isHealthy: false, error: messageOf(error) }, undefined, 2);
}

/** Calls `show` repeatedly, with pauses, until the state has to be read again. */
async function repeat(signal: AbortSignal, show: () => Promise<unknown>): Promise<void> {
  for (const end = Date.now() + STATE_MILLISECONDS; !signal.aborted && Date.now() < end;) {
    await show();
    await sleep(WATCH_MILLISECONDS, undefined, { signal }).catch(() => undefined);
  }
}
