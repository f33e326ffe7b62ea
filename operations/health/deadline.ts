/**
 * A common time limit for the health checks of `status`, which run at the same time. A check that hasn't finished by
 * then is left out of the result, and a finding names it.
 */
import { TimeLimitError, within } from '../../core/time-limit';
import type { Finding } from './findings';

/** The shortest limit that {@link Deadline.fit} sets. A connection survives a lost packet in this time. */
const SHORTEST_SECONDS = 2;

/** Time that is reserved to look for the cause after a test connection has timed out. */
const CAUSE_SECONDS = 3.5;

export class Deadline {
  /** The subjects of the checks that still run, such as `the published ports`. */
  readonly awaited = new Set<string>();
  private readonly missed: string[] = [];
  private readonly end: number;

  /** @param seconds from now. Default: no limit */
  constructor(private readonly seconds = Infinity) {
    this.end = Date.now() + seconds * 1000;
  }

  /** Shortens the timeout of a test, so that it ends CAUSE_SECONDS before the deadline. */
  fit(seconds: number): number {
    return Math.min(seconds, Math.max(SHORTEST_SECONDS, Math.floor(this.secondsLeft - CAUSE_SECONDS)));
  }

  private get secondsLeft(): number {
    return Math.max(0, (this.end - Date.now()) / 1000);
  }

  /** Returns the answer, or `otherwise` if it comes too late. */
  async meet<T>(subject: string, answer: Promise<T>, otherwise: T): Promise<T> {
    this.awaited.add(subject);
    try {
      return await within({ seconds: this.secondsLeft }, () => answer);
    } catch (error) {
      if (!(error instanceof TimeLimitError)) throw error;
      this.missed.push(subject);
      return otherwise;
    } finally {
      this.awaited.delete(subject);
    }
  }

  findings(): Finding[] {
    if (this.missed.length === 0) return [];
    const cause = `there is no answer after ${Math.round(this.seconds)} s about ${[...new Set(this.missed)].sort().join(', ')}`;
    const fix = 'try again; if it lasts, look for a node with a problem or a high load above';
    return [{ severity: 'problem', code: 'check-unfinished', cause, fix }];
  }
}
