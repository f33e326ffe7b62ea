/** Errors for the user at the command line. */

/**
 * The kind of failure, for callers that handle them differently:
 * - `unreachable`: no connection (unknown name, refused, timed out, reset, lost earlier): the step has not started;
 * - `host-key`, `login`, `credentials`: connected, but verification or login failed; a retry won't help;
 * - `dropped`: the connection was lost during the step; whether it took effect is unknown;
 * - `time-limit`: the step took longer than allowed;
 * - `locked`: every manager that answers needs the swarm's unlock key;
 * - `cancelled`: the caller's signal was aborted;
 * - `failed`: the step itself reported a failure.
 */
export type FailureKind =
  'unreachable' | 'host-key' | 'login' | 'credentials' | 'dropped' | 'time-limit' | 'locked' | 'cancelled' | 'failed';

export interface FailureParts {
  /** Name of the machine in the environment file. */
  machine: string;
  /** The failed step, as a phrase: `installing Docker`. A refusal adds its outcome: `deploying it (nothing was changed)`. */
  step: string;
  /** Why it failed. */
  cause: string;
  /** Lines to show below the cause, such as the last output of a command. */
  details?: readonly string[];
  /** Machine, step and cause as a heading and further lines. Default: they fit on one line. */
  report?: readonly string[];
  /** What the user can do about it. */
  fix?: string;
  /** Default `failed`. */
  kind?: FailureKind;
}

/** A step failed on a machine. The message has a line for step and cause, then the details, then the fix. */
export class StepError extends Error {
  readonly kind: FailureKind;

  constructor(readonly parts: FailureParts) {
    super(render(parts));
    this.name = 'StepError';
    this.kind = parts.kind ?? 'failed';
  }

  /** The message for the screen: with the lines of `report`, or for a refusal, with its cause before its step. */
  get inLines(): string {
    const { machine, step, cause, report } = this.parts;
    if (report) return render(this.parts, report.join('\n  '));
    const isRefusal = step.endsWith(')');
    if (!isRefusal) return render(this.parts);
    return render(this.parts, `${machine}: ${oneLine(cause)}`, `\n  while ${step}`);
  }
}

/** A change was refused before any service was changed. */
export class ChangeRefusal extends StepError {}

function render({ machine, step, cause, details = [], fix }: FailureParts, report?: string, ending = ''): string {
  const failure = [report ?? `${machine}: ${step} failed: ${oneLine(cause)}`, ...details].join('\n    ') + ending;
  return fix ? withFix(failure, oneLine(fix)) : failure;
}

/**
 * Returns the text of an error or warning.
 * @param problem its first line, and lines with details
 * @param fixes what the user can do: a line for each way
 */
export function withFix(problem: string | readonly string[], ...fixes: [string, ...string[]]): string {
  return [problem, `fix: ${fixes.join('\n       ')}`].flat().join('\n  ');
}

function oneLine(text: string): string {
  return text.trim().replace(/\s*\n\s*/g, '; ');
}

/** Returns true if another manager may answer the same call, because this one can't be reached or is too slow. */
export function isConnectionFailure(error: unknown): error is StepError {
  return error instanceof StepError && !['failed', 'cancelled', 'locked'].includes(error.kind);
}

/** Returns the message of any thrown value. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Returns an error's message without its fix. */
export function firstLineOf(error: unknown): string {
  return messageOf(error).split('\n')[0] ?? '';
}
