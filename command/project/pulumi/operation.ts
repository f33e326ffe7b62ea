/** Runs `pulumi up`, `preview` or `destroy`. The Automation API would load the whole SDK, and start Pulumi three more times. */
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

/** Time for Pulumi to report a signal that it has got itself. */
const REPORT_MS = 3000;

interface Extras {
  /** Called with each of Pulumi's events, in which secrets are hidden. */
  onEvent?: (event: RunEvent) => void;
  /** Additional environment variables. */
  env?: Record<string, string>;
}

const REFUSALS: readonly (FailureCode | undefined)[] = ['lock-taken', 'held'];

export interface OperationExit extends Exit {
  /** True if another run has the swarm's lock, or another environment holds what this run needs. */
  isRefused: boolean;
}

/** The screen keeps the errors of the run, until the caller prints them. */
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
  const hidden = screen.isVerbose ? undefined : new HiddenOutput();
  const isShortened = !process.stdout.isTTY && !process.env.SWARM_VERBOSE;
  let forgetProcess: (() => void) | undefined;
  const start = (): ChildProcess => {
    const args = [operation, '--stack', environment, ...options, ...events.args, ...(hidden ? ['--color=never'] : [])];
    const child = spawn('pulumi', args, {
      cwd: folder,
      env: { ...variables, ...env, ...EventLog.variables, [SCREEN_VARIABLE]: hidden && '1' },
      stdio: ['inherit', hidden || isShortened ? 'pipe' : 'inherit', 'pipe'],
    });
    if (operation !== 'preview') forgetProcess = recordProcess(target, child.pid);
    hidden?.read(child, screen.tell);
    if (!hidden && child.stdout) printSteps(child.stdout);
    return hidden ? child : relayErrors(child);
  };
  const exit = await screen.during('finding the changes', () =>
    supervise(start, signals.pass.bind(signals)).finally(events.close.bind(events)),
  );
  if (exit.status === 0) forgetProcess?.();
  if (hidden) tellOwnErrors(environment, screen, hidden, exit);
  return { ...exit, isRefused };
}

/** Tells the errors that are no events, such as a held lock. A failed run always gets an error. */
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
  const file = /(?:^|\0)--event-log[=\0]([^\0]+)/.exec(options.join('\0'))?.[1];
  return file && path.resolve(folder, file);
}

/**
 * After one signal, Pulumi completes its steps and writes the state; after a second one it doesn't. A terminal or `timeout`
 * signals Pulumi too, while make or `kill` signals only this process. So a signal is passed on unless Pulumi reports one.
 */
class SignalRelay {
  isCancelling = false;
  private state: 'idle' | 'waiting' | 'passed' = 'idle';

  constructor(private readonly onFirstSignal: () => void) {}

  pass(signal: NodeJS.Signals, pulumi: ChildProcess): void {
    // Older versions of Pulumi only cancel on SIGINT.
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
