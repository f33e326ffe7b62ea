/** Explains to the user why a command failed. */
import { type Explanation, hasCode, messageOf } from '../../errors';
import { TimeLimitError } from '../../time-limit';
import { type ExecResult, NotRunError, UnfinishedError } from '../channel';
import { addressOf, type Connection, DEFAULT_USER } from '../connection';
import { isNotStarted, NO_TERMINAL } from '../link';
import { lastLines } from '../output';
import { needsSudo } from '../shell';
import { sudoFix } from './sudo-refusals';

/** Explains the exit code of a command. */
export function explainExit(result: ExecResult, { user = DEFAULT_USER }: Connection): Explanation {
  const ending = result.signal ? `ended by ${result.signal}` : `exit code ${result.code}`;
  const output = lastLines(result.stderr) || lastLines(result.stdout);
  return { cause: output ? `${output} (${ending})` : ending, fix: sudoFix(result.stderr, user) };
}

/**
 * Explains why a command could not be run to its end.
 * @param isLost whether the connection to the machine has been lost
 */
export function explainFailure(
  error: unknown,
  signal: AbortSignal | undefined,
  isLost: boolean,
  connection: Connection,
): Explanation {
  if (signal?.aborted) return { code: 'cancelled', cause: messageOf(error) };
  if (error instanceof NotRunError) return explainNotRun(error.result, connection);
  if (error instanceof TimeLimitError) {
    return {
      code: 'time-limit',
      cause: messageOf(error),
      fix: 'see what the machine is busy with, then run it again',
    };
  }
  if (isLost || error instanceof UnfinishedError) {
    return {
      code: isNotStarted(error) ? 'unreachable' : 'dropped',
      cause: isLost ? `the connection to ${addressOf(connection)} was lost` : messageOf(error),
      fix: 'check that the machine is running, then run it again',
    };
  }
  if (hasCode(error, 'sessions-refused')) {
    return { code: 'login', cause: messageOf(error), fix: "raise MaxSessions in the machine's sshd_config" };
  }
  if (messageOf(error) === NO_TERMINAL) {
    const fix = "add --no-tty, or allow terminals: PermitTTY in the machine's sshd_config, `pty` in authorized_keys";
    return { code: 'login', cause: 'the machine grants this login no terminal', fix };
  }
  return { cause: messageOf(error) };
}

function explainNotRun(result: ExecResult, connection: Connection): Explanation {
  const { cause, fix } = explainExit(result, connection);
  if (fix !== undefined) return { code: 'login', cause, fix };
  const { user = DEFAULT_USER } = connection;
  const checks = [
    `the login shell of user ${user}`,
    'ForceCommand in sshd_config',
    '`command=` in authorized_keys',
    ...(needsSudo(connection) ? ['the rules of sudo'] : []),
  ];
  return { code: 'login', cause: `the login runs no commands: ${cause}`, fix: `check ${checks.join(', ')}` };
}
