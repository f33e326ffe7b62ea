/** Runs the commands of local.Command on this computer, in this project's replacement of Pulumi's plugin `command`. */
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { Output } from '../../core/ssh/output';
import { whenAborted } from '../../core/time-limit';
import { type CheckFailure } from '../protocol/resource';
import { type CommandRun, COMMON_INPUTS, type CommandInputs, type RunResult, type Shell } from './command';

export interface LocalInputs extends CommandInputs {
  /** Default: Pulumi's working directory. */
  dir?: string;
  /** Default: /bin/sh -c. */
  interpreter?: string[];
}

/** Maximum stored size of each output, in bytes. */
export const OUTPUT_LIMIT = 64 * 1024 * 1024;

/** Time for a cancelled command to clean up before it is killed. */
const GRACE_SECONDS = 5;

export class LocalShell implements Shell<LocalInputs> {
  readonly token = 'command:local:Command';
  readonly inputs = [...COMMON_INPUTS, 'dir', 'interpreter'];

  check(): CheckFailure[] {
    return [];
  }

  describeLocation(): string {
    return 'on this computer';
  }

  async run({
    command,
    inputs,
    environment,
    onStdout,
    onStderr,
    context,
  }: CommandRun<LocalInputs>): Promise<RunResult> {
    const [program = '/bin/sh', ...args] = inputs.interpreter?.length ? inputs.interpreter : ['/bin/sh', '-c'];
    context.signal.throwIfAborted();
    // Without this check, the error would say that the interpreter is missing.
    if (inputs.dir !== undefined && !existsSync(inputs.dir))
      throw new Error(`dir: the folder ${inputs.dir} doesn't exist`);
    // Puts the command into its own process group, so that all its child processes can be ended with it.
    const child = spawn(program, [...args, command], {
      cwd: inputs.dir,
      env: { ...process.env, ...environment },
      detached: true,
    });
    const stdout = new Output(OUTPUT_LIMIT, onStdout);
    const stderr = new Output(OUTPUT_LIMIT, onStderr);
    child.stdout.on('data', (chunk: Buffer) => {
      stdout.write(chunk);
    });
    child.stderr.on('data', (chunk: Buffer) => {
      stderr.write(chunk);
    });
    // A command may exit without reading its input.
    child.stdin.on('error', () => undefined).end(inputs.stdin);
    const failure = await endOf(child, context.signal);
    context.signal.throwIfAborted();
    stdout.end();
    stderr.end();
    return { failure, stdout: stdout.text(), stderr: stderr.text() };
  }
}

/**
 * Waits until the command has ended and its output is complete. If the run is cancelled, the command gets SIGTERM, and
 * SIGKILL after the grace period.
 * @returns how it failed, such as `exit status 3`; undefined if it succeeded
 */
function endOf(child: ChildProcess, signal: AbortSignal): Promise<string | undefined> {
  return new Promise((resolve, reject) => {
    let kill: NodeJS.Timeout | undefined;
    const stopListening = whenAborted(signal, () => {
      endGroup(child, 'SIGTERM');
      kill = setTimeout(() => {
        endGroup(child, 'SIGKILL');
      }, GRACE_SECONDS * 1000);
    });
    child.once('error', reject);
    child.once('close', (code, name) => {
      stopListening();
      clearTimeout(kill);
      if (code === 0) resolve(undefined);
      else resolve(name ? `signal: ${name}` : `exit status ${code ?? 'unknown'}`);
    });
  });
}

function endGroup(child: ChildProcess, signal: NodeJS.Signals): void {
  try {
    if (child.pid !== undefined) process.kill(-child.pid, signal);
  } catch {
    // All processes have already ended.
  }
}
