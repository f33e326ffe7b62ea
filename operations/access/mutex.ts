/** Runs one piece of work at a time, although Pulumi processes many resources at once. */

interface Waiter {
  name: string;
  start: () => void;
}

/** A mutex. Callers enter in the order in which they arrive, unless another order is given. */
export class Mutex {
  private isBusy = false;
  private readonly waiters: Waiter[] = [];

  /**
   * @param chooseNext returns which of the waiting callers enters next; undefined if all have to wait until
   * {@link admitNext} is called. Default: the first one
   */
  constructor(private readonly chooseNext = ([first]: readonly string[]): string | undefined => first) {}

  /**
   * Waits until the mutex is free and runs the work.
   * @param name of the caller, for `chooseNext`
   * @throws the signal's reason if it is aborted during the wait
   */
  async run<T>(signal: AbortSignal, work: () => Promise<T>, name = ''): Promise<T> {
    await this.enter(signal, name);
    try {
      return await work();
    } finally {
      this.isBusy = false;
      this.admitNext();
    }
  }

  /** Lets the next caller in if the mutex is free. */
  admitNext(): void {
    if (this.isBusy) return;
    const name = this.chooseNext(this.waiters.map((waiter) => waiter.name));
    const next = this.waiters.find((waiter) => waiter.name === name);
    if (!next) return;
    this.remove(next);
    this.isBusy = true;
    next.start();
  }

  private enter(signal: AbortSignal, name: string): Promise<void> {
    signal.throwIfAborted();
    return new Promise((resolve, reject) => {
      const waiter: Waiter = {
        name,
        start: () => {
          signal.removeEventListener('abort', cancel);
          resolve();
        },
      };
      const cancel = (): void => {
        this.remove(waiter);
        reject(signal.reason as Error);
      };
      signal.addEventListener('abort', cancel, { once: true });
      this.waiters.push(waiter);
      this.admitNext();
    });
  }

  private remove(waiter: Waiter): void {
    this.waiters.splice(this.waiters.indexOf(waiter), 1);
  }
}

/** One {@link Mutex} for each key. */
export class Mutexes {
  private readonly byKey = new Map<string, Mutex>();

  get(key: string): Mutex {
    const mutex = this.byKey.get(key) ?? new Mutex();
    this.byKey.set(key, mutex);
    return mutex;
  }
}
