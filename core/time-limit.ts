/** Time limits and cancellation. */
import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';

/** Limits of one operation. */
export interface TimeLimit {
  /** Ends the wait at once when aborted. */
  signal?: AbortSignal;
  /** Time limit in seconds; Infinity for none. */
  seconds: number;
}

/** The operation exceeded its time limit. */
export class TimeLimitError extends Error {
  constructor(readonly seconds: number) {
    super(`not finished within ${seconds} s`);
    this.name = 'TimeLimitError';
  }
}

/**
 * Runs the work with a time limit and an abort signal. Returns when either of them fires, even if the work ignores its
 * signal.
 *
 * Doesn't use AbortSignal.timeout, whose timer doesn't keep the process alive.
 * @throws TimeLimitError, the reason of the aborted signal, or the error of the work
 */
export async function within<T>(limits: TimeLimit, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  limits.signal?.throwIfAborted();
  const controller = new AbortController();
  const stopListening = whenAborted(limits.signal, (reason) => {
    controller.abort(reason);
  });
  const timer = Number.isFinite(limits.seconds)
    ? setTimeout(() => {
        controller.abort(new TimeLimitError(limits.seconds));
      }, limits.seconds * 1000)
    : undefined;
  try {
    return await untilAborted(controller.signal, work(controller.signal));
  } finally {
    clearTimeout(timer);
    stopListening();
  }
}

/** Runs several functions at once, and returns the result or error of the first that ends. Then aborts the others. */
export async function firstToEnd<T>(
  signal: AbortSignal | undefined,
  works: readonly ((signal: AbortSignal) => Promise<T>)[],
): Promise<T> {
  const ended = new AbortController();
  const stopListening = whenAborted(signal, (reason) => {
    ended.abort(reason);
  });
  try {
    return await Promise.race(works.map((work) => work(ended.signal)));
  } finally {
    stopListening();
    ended.abort(new Error('its result is no longer needed'));
  }
}

/** Waits for the promise, or throws the signal's reason as soon as it is aborted. */
export function untilAborted<T>(signal: AbortSignal | undefined, promise: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const stopListening = whenAborted(signal, reject);
    promise.then(resolve, reject).finally(stopListening);
  });
}

/**
 * Calls back when the signal is aborted, at once if it already is.
 * @returns a function that removes the callback
 */
export function whenAborted(signal: AbortSignal | undefined, callback: (reason: Error) => void): () => void {
  if (!signal) return () => undefined;
  const listener = (): void => {
    callback(signal.reason as Error);
  };
  if (signal.aborted) listener();
  // One signal cancels the whole run, with more listeners than Node's default before it warns.
  setMaxListeners(0, signal);
  signal.addEventListener('abort', listener, { once: true });
  return () => {
    signal.removeEventListener('abort', listener);
  };
}

/** Waits for some seconds. Throws the signal's reason as soon as it is aborted. */
export async function pause(seconds: number, signal?: AbortSignal): Promise<void> {
  // By itself, the timer would throw an AbortError in place of the reason.
  await untilAborted(signal, sleep(seconds * 1000, undefined, { signal }));
}

/** Waits until a time that may move on meanwhile. @param end returns that time, in milliseconds since 1970 */
export async function pauseUntil(end: () => number, signal?: AbortSignal): Promise<void> {
  while (Date.now() < end()) await pause((end() - Date.now()) / 1000, signal);
}
