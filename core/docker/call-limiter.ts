import { Slots } from '../ssh/slots';

/**
 * Limits how many calls run at once, so that they share few connections. A call may take minutes, as a pull does: while
 * none ends, one more is let in at each interval.
 */
export class CallLimiter {
  private readonly slots: Slots;
  /** Releases the slot of each running call that still holds one, the oldest first. */
  private readonly held = new Set<() => void>();
  private waiting = 0;
  private timer: NodeJS.Timeout | undefined;

  constructor(
    atOnce: number,
    private readonly intervalSeconds: number,
  ) {
    this.slots = new Slots(atOnce);
  }

  /** @throws the signal's reason if it is aborted before the call's turn; the error of the call */
  async run<T>(signal: AbortSignal, call: () => Promise<T>): Promise<T> {
    if (this.waiting++ === 0) this.restartTimer();
    const release = await this.slots.acquire(signal).finally(() => this.waiting--);
    this.held.add(release);
    this.restartTimer();
    try {
      return await call();
    } finally {
      this.release(release);
    }
  }

  private restartTimer(): void {
    clearTimeout(this.timer);
    if (this.waiting === 0) return;
    this.timer = setTimeout(() => {
      const [oldest] = this.held;
      if (oldest) this.release(oldest);
    }, this.intervalSeconds * 1000).unref();
  }

  private release(release: () => void): void {
    this.held.delete(release);
    release();
  }
}
