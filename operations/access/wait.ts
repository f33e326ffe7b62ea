/** Waits for a condition on a machine, with a timeout, a status line, and the last known state in the error. */
import { setTimeout as sleep } from 'node:timers/promises';
import { StepError } from '../../core/errors';
import { type StepContext } from '../context';

/** The result of one check: the awaited value, or why it isn't there yet. */
export type Observation<T> = { done: T } | { pending: string };

export interface Wait {
  machine: string;
  /** The condition, as the end of "waiting for …". */
  step: string;
  /** Timeout in seconds. */
  limitSeconds: number;
  /** What the user can do after a timeout. */
  fix: string;
  /** Milliseconds between two checks. Default 250. */
  intervalMs?: number;
}

/**
 * Repeats a check until it succeeds.
 * @throws StepError with the last known state after a timeout; the signal's reason if cancelled
 */
export async function waitUntil<T>(
  wait: Wait,
  context: Pick<StepContext, 'signal' | 'status'>,
  check: () => Promise<Observation<T>>,
): Promise<T> {
  const deadline = Date.now() + wait.limitSeconds * 1000;
  return pollUntilDone(wait, context, async () => {
    const seen = await check();
    if ('done' in seen || Date.now() <= deadline) return seen;
    const cause = `timed out after ${wait.limitSeconds} s; last state: ${seen.pending}`;
    throw new StepError({ subject: wait.machine, step: `waiting for ${wait.step}`, cause, fix: wait.fix });
  });
}

/** Repeats a check without a timeout, until it succeeds or throws. */
export async function pollUntilDone<T>(
  { step, intervalMs = 250 }: Pick<Wait, 'step' | 'intervalMs'>,
  { signal, status }: Pick<StepContext, 'signal' | 'status'>,
  check: () => Promise<Observation<T>>,
): Promise<T> {
  let shown = '';
  for (;;) {
    const seen = await check();
    if ('done' in seen) return seen.done;
    if (seen.pending !== shown) status(`waiting for ${step}: ${seen.pending}`);
    shown = seen.pending;
    await sleep(intervalMs, undefined, { signal }).catch(() => {
      throw signal.reason;
    });
  }
}
