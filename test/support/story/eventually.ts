import { setTimeout as sleep } from 'node:timers/promises';

/** Repeats a check until it no longer throws. @returns its result @throws its last error, after `seconds` */
export async function eventually<T>(check: () => T | Promise<T>, seconds = 180): Promise<T> {
  const deadline = Date.now() + seconds * 1000;
  for (;;) {
    const begin = Date.now();
    try {
      return await check();
    } catch (error) {
      if (Date.now() > deadline) throw error;
    }
    // A slow check takes the processor from what it waits for, so it pauses longer.
    await sleep(Math.min(2000, 500 + 2 * (Date.now() - begin)));
  }
}
