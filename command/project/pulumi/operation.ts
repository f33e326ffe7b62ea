/**
 * Runs `pulumi up`, `preview` or `destroy` as a child process, and passes its events to the command's screen. Pulumi's
 * own output is hidden unless the screen is verbose. The Automation API isn't used, as it would load the whole SDK, and
 * start Pulumi three more times.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { withFix, type FailureCode } from '../../../core/errors';
import { SCREEN_VARIABLE } from '../../../core/progress';
import { type Screen } from '../../screen/screen';
import type { CommandTarget } from '../../target';
import { supervise, type Exit, wasKilled } from '../../terminal/process';
import { explainLock } from '../state/lock';
import { recordProcess } from '../state/recover';
import { EventLog, type EventListener } from './event-log';
import { eventReader, type RunEvent } from './events';
import { messagesIn } from './messages';
import { HiddenOutput, relayErrors } from './output';
import { printSteps } from './shorten';

/** How long to wait for Pulumi to report that it has got a signal too; see {@link SignalRelay}. */
const REPORT_MS = 3000;

interface Extras {
  /** Called with each of Pulumi's events, in which secrets are hidden. */
  onEvent?: (event: RunEvent) => void;
  /** Additional environment variables. */
  env?: Record<string, string>;
}

/** The codes of the errors that count for `isRefused`. */
const REFUSALS: readonly (FailureCode | undefined)[] = ['lock-taken', 'held'];

export interface OperationExit extends Exit {
  /** True if another run has the swarm's lock, or something that this run needs belongs to another environment. */
  isRefused: boolean;
}

/** Runs the operation to its end. Its errors are collected in `screen`, for the caller to print. */
export async function runOperation(
  target: CommandTarget,
  screen: Screen,
  operation: 'up' | 'preview' | 'destroy',
  options: readonly string[],
  { onEvent, env }: Extras = {},
): Promise<OperationExit> {
  const { environment, project } = target;
  const { folder, variables } = project;
  const signals = new SignalRelay(screen.sayInterrupted.bind(screen));
  let isRefused = false;
  const eventsIn = eventReader();
  const listen: EventListener = (raw) => {
    for (const event of eventsIn(raw)) {
      if (event.type === 'cancelling') signals.isCancelling = true;
      if (event.type === 'message' && REFUSALS.includes(event.message.facts?.code)) isRefused = true;
      screen.follow(event);
      onEvent?.(event);
    }
  };
  const events = new EventLog(listen, variables.TMPDIR ?? tmpdir(), chosenEventLog(folder, options));
  const hiddenOutput = screen.isVerbose ? undefined : new HiddenOutput();
  // If Pulumi's own output is shown and goes to a log, its lines of progress are left out.
  const isShortened = !process.stdout.isTTY && process.env.SWARM_VERBOSE !== '1';
  let forgetProcess: (() => void) | undefined;
  const start = (): ChildProcess => {
    const args = [
      operation,
      '--stack',
      environment,
      ...options,
      ...events.args,
      ...(hiddenOutput ? ['--color=never'] : []),
    ];
    const child = spawn('pulumi', args, {
      cwd: folder,
      env: { ...variables, ...env, ...EventLog.variables, [SCREEN_VARIABLE]: hiddenOutput && '1' },
      stdio: ['inherit', hiddenOutput || isShortened ? 'pipe' : 'inherit', 'pipe'],
    });
    // The record of the process stays unless Pulumi succeeds, so that the next run can remove a lock that it has left.
    if (operation !== 'preview') forgetProcess = recordProcess(target, child.pid);
    hiddenOutput?.read(child, screen.tell);
    if (!hiddenOutput && child.stdout) printSteps(child.stdout);
    return hiddenOutput ? child : relayErrors(child);
  };
  const exit = await screen.during('finding the changes', () =>
    supervise(start, signals.pass.bind(signals)).finally(events.close.bind(events)),
  );
  if (exit.status === 0) forgetProcess?.();
  if (hiddenOutput) tellOwnErrors(environment, screen, hiddenOutput, exit);
  return { ...exit, isRefused };
}

/**
 * Adds the errors to the screen that Pulumi only prints and sends no event for, such as a locked state. A failed run
 * always gets an error: if there is none, or Pulumi was killed, it is the interruption or the end of Pulumi's output.
 */
function tellOwnErrors(environment: string, screen: Screen, output: HiddenOutput, exit: Exit): void {
  const tell = (message: string): void => {
    messagesIn({ severity: 'error', message }).forEach(screen.tell);
  };
  tell(explainLock(environment, output.errorLines.join('\n')));
  if (exit.status === 0 || (screen.hasErrors && !wasKilled(exit.status))) return;
  if (exit.isInterrupted) tell(withFix('interrupted', 'run the command again to continue'));
  else tell([`Pulumi has ended with status ${exit.status}`, ...output.lastLines].join('\n  '));
}

/** Returns the file of the user's own `--event-log`, as Pulumi writes only one. */
function chosenEventLog(folder: string, options: readonly string[]): string | undefined {
  // Finds `--event-log=file` and `--event-log file`. The options are joined by NUL, which no argument can contain.
  const file = /(?:^|\0)--event-log[=\0]([^\0]+)/.exec(options.join('\0'))?.[1];
  return file && path.resolve(folder, file);
}

/**
 * Makes sure that one interruption of the command reaches Pulumi exactly once. After one signal, Pulumi completes
 * its steps and writes the state; after a second one it doesn't. A terminal or `timeout` signals Pulumi too, while make
 * or `kill` signals only this process. So the relay waits, and only sends a signal if Pulumi hasn't reported one.
 */
class SignalRelay {
  /** Set from outside when Pulumi reports that it has got a signal. */
  isCancelling = false;
  private state: 'idle' | 'waiting' | 'passed' = 'idle';

  constructor(private readonly onFirstSignal: () => void) {}

  pass(signal: NodeJS.Signals, pulumi: ChildProcess): void {
    // A further SIGTERM after the wait is passed on at once. The relay always sends SIGINT, as older versions of Pulumi
    // only cancel on that.
    if (this.state === 'passed' && signal === 'SIGTERM') pulumi.kill('SIGINT');
    if (this.state !== 'idle') return;
    this.state = 'waiting';
    this.onFirstSignal();
    setTimeout(() => {
      if (!this.isCancelling) pulumi.kill('SIGINT');
      this.state = 'passed';
    }, REPORT_MS).unref();
  }
}
