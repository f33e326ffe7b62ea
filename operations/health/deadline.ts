/** Lets `status` answer in time. A question that is still open then is left out, and becomes a finding. */
import { TimeLimitError, within } from '../../core/time-limit';
import type { Finding } from './findings';

/** A connection survives a lost packet in this time. */
const SHORTEST_SECONDS = 2;

const CAUSE_SECONDS = 3.5;

export class Deadline {
  /** The subjects of the open questions, such as `the published ports`. */
  readonly awaited = new Set<string>();
  private readonly missed: string[] = [];
  private readonly end: number;

  /** @param seconds from now. Default: no limit */
  constructor(private readonly seconds = Infinity) {
    this.end = Date.now() + seconds * 1000;
  }

  /** Shortens a time limit, so that there is time left to look for the cause if it runs out. */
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
