/** Repeats attempts to connect. */
import { messageOf } from '../errors';
import { pause, within } from '../time-limit';
import { addressOf, type Connection, DEFAULT_DIAL_ERROR_LIMIT, DEFAULT_PER_DIAL_TIMEOUT } from './connection';
import { connectionFailure, isTransient, stoppedError } from './errors/dial-errors';

/** Pauses between attempts: 0.15 s, then 1.5 times longer each, at most 5 s; 11 s in total for ten attempts. */
const BACKOFF = { firstSeconds: 0.15, factor: 1.5, longestSeconds: 5 };

export interface GetOptions {
  signal?: AbortSignal;
  /** Called with a message for the user before each retry, and with what `ssh` prints while it logs in. */
  onRetry?: (message: string) => void;
}

/**
 * Repeats `attempt` until it succeeds. Only retries errors that can disappear by themselves: refused, no answer, reset.
 * A negative `dialErrorLimit` allows any number of attempts, and a `perDialTimeout` of 0 any time for each.
 * @throws StepError with the cause after `dialErrorLimit` attempts; or the signal's reason
 */
export async function withRetries<T>(
  machine: string,
  connection: Connection,
  { signal, onRetry }: GetOptions,
  attempt: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  // A stopped cloud machine has an empty host. Connecting to that would reach this computer.
  if (connection.host === '') throw stoppedError(machine, connection);
  const { dialErrorLimit: limit = DEFAULT_DIAL_ERROR_LIMIT, perDialTimeout = DEFAULT_PER_DIAL_TIMEOUT } = connection;
  let seconds = BACKOFF.firstSeconds;
  for (let tries = 1; ; tries++) {
    try {
      return await within({ signal, seconds: perDialTimeout || Infinity }, attempt);
    } catch (error) {
      signal?.throwIfAborted();
      const isLastTry = limit >= 0 && tries >= Math.max(limit, 1);
      if (!isTransient(error) || isLastTry) throw connectionFailure(machine, connection, error, tries);
      onRetry?.(`${machine}: ${addressOf(connection)} doesn't answer yet (${messageOf(error)}), try ${tries}`);
      await pause(seconds, signal);
      seconds = Math.min(seconds * BACKOFF.factor, BACKOFF.longestSeconds);
    }
  }
}
