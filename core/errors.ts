/** Failures as data. Code decides by their fields, such as `code`, and never by the text of their messages. */

/**
 * The codes of a step that couldn't run to its end on one machine, so that another machine may succeed:
 * - `unreachable`: no connection (unknown name, refused, timed out, reset, lost earlier): the step has not started;
 * - `host-key`, `login`, `credentials`: connected, but verification or login failed; a retry won't help;
 * - `dropped`: the connection was lost during the step; whether it took effect is unknown;
 * - `time-limit`: the step took longer than allowed.
 */
const CONNECTION_CODES = ['unreachable', 'host-key', 'login', 'credentials', 'dropped', 'time-limit'] as const;

/** The kinds of failure that some caller tells apart. All others are `failed`. */
export type FailureCode =
  | (typeof CONNECTION_CODES)[number]
  | 'failed'
  /** The caller's signal was aborted. */
  | 'cancelled'
  /** Every manager that answers needs the swarm's unlock key, or the key is wrong. */
  | 'locked'
  | 'wrong-unlock-key'
  /** A node's swarm state is damaged, or its certificate has expired. Waiting doesn't help. */
  | 'damaged-state'
  /** A change was refused before any service was changed. */
  | 'refused'
  /** Another resource has the same failure, and its error says why. */
  | 'repeated'
  /** The resource has only stopped waiting for another one, as the run is ending. */
  | 'wait-abandoned'
  /** Tasks have started before their network was ready, which a second attempt may fix. */
  | 'early-tasks'
  /** A release has failed, and has left tasks running that may be busy with their data. */
  | 'left-running'
  /** Somebody else has changed a service during its release. */
  | 'concurrent-change'
  /** Tasks that had to move to another node don't run there. */
  | 'not-relocated'
  /** Another run has the swarm's lock, so this run has changed nothing. */
  | 'lock-taken'
  /** This run has had the lock, and may have done a part of its work. */
  | 'lock-lost'
  /** A stack, a host name or the whole swarm is in use by another environment. The run has changed nothing. */
  | 'held'
  /** The program doesn't declare the node. */
  | 'no-login'
  /**
   * The state has no nodes: nothing is deployed yet, a refresh has found the swarm gone, or a restore isn't finished.
   */
  | 'no-nodes'
  /** The image has no shell. */
  | 'no-shell'
  /** A mistake on the command line, which ends with exit status 2. */
  | 'usage'
  /** The stacks of `--only` can't be changed without others. */
  | 'inseparable'
  /** An environment file isn't valid YAML, or is beyond a limit. Its cause lacks the file's name. */
  | 'environment-file'
  /** A shared file, `extends` or `without` is invalid. */
  | 'shared-file'
  | 'git'
  /** The last four are raw failures of the SSH clients, before core/ssh/errors/ explains them. */
  | 'missing-key'
  | 'revoked-key'
  | 'invalid-host-key'
  | 'sessions-refused';

/** Describes something that is wrong: an error, or a finding of `status` or of preflight. */
export interface Report<Code extends string = FailureCode> {
  code?: Code;
  /** What it is about: the name of a machine, or a phrase such as `stack shop`. */
  subject?: string;
  cause: string;
  /** Lines to show below the cause, such as the last output of a command. */
  details?: readonly string[];
  /** What the user can do about it. A list has a line for each way. */
  fix?: string | readonly string[];
}

/** A step of some work, as a failure names it. */
export interface Step {
  subject: string;
  /** A phrase: `installing Docker`. */
  step: string;
  /** What a refusal leaves behind: `nothing was changed`. Default: unknown, as the step may be half done. */
  outcome?: string;
}

/** The fields of a {@link StepError}. */
export interface FailureParts extends Omit<Report, 'subject'>, Step {
  fix?: string;
  /** Subject, step and cause as a heading and further lines. Default: they fit on one line. */
  report?: readonly string[];
  /**
   * The lines that are recorded for `status` to show later. They have no advice, which may be outdated by then.
   * Default: the lines of the message.
   */
  summary?: readonly string[];
  /** The volumes that are missing, if that is why a change was refused. Default: none. */
  missingVolumes?: readonly string[];
}

/** Why a step has failed, for a caller that knows the step. */
export type Explanation = Pick<FailureParts, 'code' | 'cause' | 'fix'>;

/** An error for the user. */
export class Failure<Parts extends Report = Report> extends Error {
  constructor(
    readonly parts: Parts,
    options?: ErrorOptions,
    message = reportText(parts),
  ) {
    super(message, options);
  }

  /** Default: `failed`. */
  get code(): FailureCode {
    return this.parts.code ?? 'failed';
  }
}

/** A step has failed. The message has a line for step and cause, then the details, then the fix. */
export class StepError extends Failure<FailureParts> {
  constructor(parts: FailureParts) {
    super(parts, undefined, render(parts));
    this.name = 'StepError';
  }

  /** The message for the screen: with the lines of `report`, or for a refusal, with its cause before its step. */
  get inLines(): string {
    const { subject, outcome, cause, report } = this.parts;
    if (report) return render(this.parts, report.join('\n  '));
    if (outcome === undefined) return render(this.parts);
    return render(this.parts, `${subject}: ${oneLine(cause)}`, `\n  while ${stepText(this.parts)}`);
  }
}

/** Returns the error for a change that is refused before any service was changed. */
export function changeRefusal(parts: FailureParts): StepError {
  return new StepError({ ...parts, code: 'refused' });
}

/** Returns the error for a mistake on the command line. */
export function usageError(cause: string, fix?: Report['fix']): Failure {
  return new Failure({ code: 'usage', cause, fix });
}

export function hasCode<Code extends FailureCode>(error: unknown, ...codes: Code[]): error is Failure & { code: Code } {
  return error instanceof Failure && (codes as FailureCode[]).includes(error.code);
}

/** Returns true if another manager may answer the same call, because this one can't be reached or is too slow. */
export function isConnectionFailure(error: unknown): error is StepError {
  return error instanceof StepError && hasCode(error, ...CONNECTION_CODES);
}

/** Returns true if a step was carried out, and has itself reported a failure. */
export function hasStepFailed(error: unknown): boolean {
  return error instanceof StepError && !hasCode(error, ...CONNECTION_CODES, 'cancelled', 'locked');
}

/** Returns the subject and the cause. */
export function headline({ subject, cause }: Pick<Report, 'subject' | 'cause'>): string {
  return subject === undefined ? cause : `${subject}: ${cause}`;
}

export function reportText({ details = [], fix = [], ...heading }: Report<string>): string {
  const lines = [headline(heading), ...details];
  const [firstFix, ...otherFixes] = [fix].flat();
  return firstFix === undefined ? lines.join('\n  ') : withFix(lines, firstFix, ...otherFixes);
}

/** Returns `deploying it (nothing was changed)`. */
export function stepText({ step, outcome }: Omit<Step, 'subject'>): string {
  return outcome === undefined ? step : `${step} (${outcome})`;
}

function render(parts: FailureParts, report?: string, ending = ''): string {
  const { subject, cause, details = [], fix } = parts;
  const heading = report ?? `${subject}: ${stepText(parts)} failed: ${oneLine(cause)}`;
  const failure = [heading, ...details].join('\n    ') + ending;
  return fix ? withFix(failure, oneLine(fix)) : failure;
}

/**
 * Returns the text of a warning, or of an error that Pulumi passes on as text.
 * @param problem its first line, and lines with details
 * @param fixes what the user can do: a line for each way
 */
export function withFix(problem: string | readonly string[], ...fixes: [string, ...string[]]): string {
  return [problem, `fix: ${fixes.join('\n       ')}`].flat().join('\n  ');
}

/** Splits a text before each of its fixes. */
export function splitAtFixes(text: string): string[] {
  return text.split(/(?=\n {2}fix: )/);
}

function oneLine(text: string): string {
  return text.trim().replace(/\s*\n\s*/g, '; ');
}

/** Returns the message of any thrown value. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Returns the first line of an error's message, without its details and its fix. */
export function firstLineOf(error: unknown): string {
  return messageOf(error).split('\n')[0] ?? '';
}
