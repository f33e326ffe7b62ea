/**
 * Runs the scripts that set up a host, and turns their failures into errors. A {@link Part} is one group of settings,
 * such as `sysctl` or `firewall`, with a script that inspects it and scripts that set it up.
 */
import { StepError } from '../../../core/errors';
import { packageFailure } from '../../../core/hosts/package-errors';
import { hostCall, type HostScript } from '../../../core/hosts/script';
import { type ScriptCall } from '../../../core/ssh/script';
import { type SshConnection } from '../../../core/ssh/session';
import { type OperationContext } from '../../protocol/resource';
import { type Part } from './parts';
import { type SettingsByPath } from './properties';
import { readSettings, unfinishedParts } from './read-settings';

/** Additional seconds for the script to end after its timeout, and then for the connection. */
const GRACE_SECONDS = 60;

/** Number of output lines to show after an unexpected failure. */
const SHOWN_LINES = 10;

const PACKAGE_FIXES = { otherwise: 'check the names of the packages, and the network, DNS and repositories' };

/**
 * Writes the set-up to the disk: Linux keeps new files in memory for 30 s, so a power cut would undo it. Only the file
 * systems of /etc and /usr are flushed, as a plain `sync` may hang on NFS.
 */
const FLUSH: HostScript = { script: 'sync --file-system /etc /usr\n' };

/**
 * Checks the parts of a host and sets up those that differ. If all are correct, runs no setup script.
 * @param limitSeconds timeout for the setup
 * @returns the settings after the setup
 * @throws StepError with the machine, the part, the cause and a fix
 */
export async function setUp(
  ssh: SshConnection,
  parts: readonly Part[],
  limitSeconds: number,
  context: Pick<OperationContext, 'signal' | 'status'>,
): Promise<SettingsByPath> {
  context.status('checking the host');
  const before = await readSettings(ssh, parts, context.signal);
  const unfinished = unfinishedParts(parts, before);
  if (unfinished.length === 0) return before.found;
  context.status(`setting up ${unfinished.map(({ name }) => name).join(', ')}`);
  const scripts = unfinished.flatMap((part) => part.setupScripts);
  await runScripts(ssh, [...scripts, FLUSH], limitSeconds, context);
  return (await readSettings(ssh, parts, context.signal)).found;
}

/**
 * Runs set-up scripts, with their output as the status.
 * @throws StepError with the machine, the step, the cause and a fix
 */
export async function runScripts(
  ssh: SshConnection,
  scripts: readonly HostScript[],
  limitSeconds: number,
  context: Pick<OperationContext, 'signal' | 'status'>,
): Promise<void> {
  await runScript(ssh, hostCall(ssh.machine, scripts, limitSeconds), limitSeconds, context);
}

/** Like {@link runScripts}, for scripts that are joined already. @returns the standard output */
export async function runScript(
  ssh: SshConnection,
  { command, stdin }: ScriptCall,
  limitSeconds: number,
  context: Pick<OperationContext, 'signal' | 'status'>,
): Promise<string> {
  const { code, stdout, stderr } = await ssh.exec(command, {
    step: 'setting up the host',
    stdin,
    timeoutSeconds: limitSeconds + GRACE_SECONDS,
    signal: context.signal,
    onStdout: context.status,
    onStderr: context.status,
  });
  if (code !== 0) throw failureIn(ssh.machine, stderr, code);
  return stdout;
}

/**
 * Returns the error for a failed script. `stop` and `failed` in core/hosts/common.sh end its output with two lines:
 * `<machine>: <step> failed: <cause>` and `  fix: <fix>`. Without them, the error has the last lines of the output.
 */
export function failureIn(machine: string, stderr: string, code: number | null): StepError {
  const lines = stderr.trimEnd().split('\n');
  const fixIndex = lines.findLastIndex((line) => line.startsWith('  fix: '));
  const [, step, cause] = /^[^:]*: (.*?):? failed:? (.*)$/.exec(lines[fixIndex - 1] ?? '') ?? [];
  if (step === undefined || cause === undefined) {
    const output = lines.slice(-SHOWN_LINES).join('\n') || `the script ended with exit status ${String(code)}`;
    return new StepError({ subject: machine, step: 'setting up the host', cause: output, fix: 'run it again' });
  }
  if (cause === 'the package manager has failed')
    return new StepError({
      subject: machine,
      step,
      ...packageFailure(lines.slice(0, fixIndex - 1).join('\n'), PACKAGE_FIXES),
    });
  // After an unexpected failure, the output of the program before it helps most.
  const isForeseen = !cause.startsWith('with exit status');
  const outputBefore = isForeseen ? [] : lines.slice(Math.max(0, fixIndex - SHOWN_LINES), fixIndex - 1);
  const fix = isForeseen ? (lines[fixIndex] ?? '').replace('  fix: ', '') : 'fix this error, then run it again';
  return new StepError({ subject: machine, step, cause: [...outputBefore, cause].join('\n'), fix });
}
