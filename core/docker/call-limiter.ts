import { Slots } from '../ssh/slots';

/**
 * Limits how many calls to an engine run at once, so that they share few connections. A call may take minutes, as a
 * pull does, and must not block the others. So if calls are waiting and none has started for `intervalSeconds`, the
 * oldest running call gives up its slot: it goes on, but doesn't count against the limit.
 */
export class CallLimiter {
  private readonly slots: Slots;
  /** Releases the slot of each running call that still has one, the oldest first. */
  private readonly releasers = new Set<() => void>();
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
    this.releasers.add(release);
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
      const [oldest] = this.releasers;
      if (oldest) this.release(oldest);
    }, this.intervalSeconds * 1000).unref();
  }

  private release(release: () => void): void {
    this.releasers.delete(release);
    release();
  }
}
