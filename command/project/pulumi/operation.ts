/**
 * Runs `pulumi up` or `destroy`. The Automation API would hide Pulumi's display from the terminal, load the whole SDK, and
 * start Pulumi three more times.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import type { Target } from '../../target';
import { supervise, type Exit } from '../../terminal/process';
import { recordProcess } from '../state/recover';
import { EventLog, type EventListener } from './event-log';
import { printSteps } from './steps';

/** Time for Pulumi to report a signal that it has got itself. */
const REPORT_MS = 3000;

interface Extras {
  /** Called with each of Pulumi's events, in which secrets are hidden. */
  onEvent?: EventListener;
  /** Additional environment variables. */
  env?: Record<string, string>;
}

export async function runOperation(
  target: Target,
  operation: 'up' | 'destroy',
  options: readonly string[],
  { onEvent, env }: Extras = {},
): Promise<Exit> {
  const { folder, variables } = target.project;
  const signals = new SignalRelay();
  const listen: EventListener = (event) => {
    if (event.stdoutEvent?.message.includes('received; cancelling')) signals.isCancelling = true;
    onEvent?.(event);
  };
  const events = new EventLog(listen, variables.TMPDIR ?? tmpdir(), chosenEventLog(folder, options));
  const isShortened = !process.stdout.isTTY && !process.env.SWARM_VERBOSE;
  let forgetProcess: (() => void) | undefined;
  const start = (): ChildProcess => {
    const child = spawn('pulumi', [operation, '--stack', target.environment, ...options, ...events.args], {
      cwd: folder,
      env: { ...variables, ...env, ...EventLog.variables },
      stdio: ['inherit', isShortened ? 'pipe' : 'inherit', 'inherit'],
    });
    if (child.stdout) printSteps(child.stdout);
    forgetProcess = recordProcess(target, child.pid);
    return child;
  };
  try {
    const exit = await supervise(start, signals.pass.bind(signals));
    if (exit.status === 0) forgetProcess?.();
    return exit;
  } finally {
    events.close();
  }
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

  pass(signal: NodeJS.Signals, pulumi: ChildProcess): void {
    // Older versions of Pulumi only cancel on SIGINT.
    if (this.state === 'passed' && signal === 'SIGTERM') pulumi.kill('SIGINT');
    if (this.state !== 'idle') return;
    this.state = 'waiting';
    setTimeout(() => {
      if (!this.isCancelling) pulumi.kill('SIGINT');
      this.state = 'passed';
    }, REPORT_MS).unref();
  }
}
