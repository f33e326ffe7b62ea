/** A time limit that counts from a machine's last sign of life, as a machine that still answers is only slow. */
import { firstToEnd, pauseUntil, TimeLimitError } from '../../core/time-limit';

export interface Limit {
  seconds: number;
  signal: AbortSignal;
}

export class Silence {
  private heardAt = Date.now();

  constructor(private readonly limit: Limit) {}

  /** Starts the limit again, for all work that is under way. */
  hear(): void {
    this.heardAt = Date.now();
  }

  /**
   * Runs the work, and aborts it once the machine has been silent for the limit.
   * @param factor multiplies the limit. It is called again when the time is up, so it may grow during the work
   * @throws TimeLimitError, the reason of the aborted signal, or the error of the work
   */
  run<T>(work: (signal: AbortSignal) => Promise<T>, factor = (): number => 1): Promise<T> {
    const seconds = (): number => factor() * this.limit.seconds;
    const giveUp = async (signal: AbortSignal): Promise<never> => {
      await pauseUntil(() => this.heardAt + seconds() * 1000, signal);
      throw new TimeLimitError(seconds());
    };
    return firstToEnd(this.limit.signal, [work, giveUp]);
  }
}
