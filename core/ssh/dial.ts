/** Opens SSH connections, with retries. */
import { connect } from 'node:net';
import { type Duplex } from 'node:stream';
import { Client, type ClientErrorExtensions, type ServerHostKeyAlgorithm } from 'ssh2';
import { messageOf } from '../errors';
import { Authentication } from './authentication';
import {
  type Connection,
  DEFAULT_DIAL_ERROR_LIMIT,
  DEFAULT_PER_DIAL_TIMEOUT,
  DEFAULT_PORT,
  addressOf,
} from './connection';
import { connectionFailure, HostKeyError, isTransient, LoginError, PinnedKeyError, stoppedError } from './dial-errors';
import { withBatchedWrites } from './gather';
import { type HostKey, hostKeyAlgorithms, parseHostKey } from './host-key';
import { pause, untilAborted, whenAborted, within } from './time-limit';

/** Number of unanswered keepalive messages after which the machine is considered dead. */
const KEEPALIVE_MISSES = 2;

/** Pauses between attempts: 0.15 s, then 1.5 times longer each, at most 5 s; 11 s in total for ten attempts. */
const BACKOFF = { firstSeconds: 0.15, factor: 1.5, longestSeconds: 5 };

export interface DialOptions {
  signal?: AbortSignal;
  /** Called with a message for the user before each retry. */
  onRetry?: (message: string) => void;
  /** Seconds between keepalive messages. */
  keepaliveSeconds: number;
  /** Opens the connection through a jump host. Default: a direct TCP connection. */
  openTransport?: (signal: AbortSignal) => Promise<Duplex>;
}

/**
 * Connects and logs in. Only retries errors that can disappear by themselves: refused, no answer, reset.
 * @throws StepError with the cause after `dialErrorLimit` attempts; or the signal's reason
 */
export function dial(machine: string, connection: Connection, options: DialOptions): Promise<Client> {
  return overTransport(machine, connection, options, (transport, signal) =>
    logIn(transport, connection, options.keepaliveSeconds, signal),
  );
}

/**
 * Uses a connection to the machine's SSH port, with the same retries as {@link dial}.
 * @throws StepError with the cause after `dialErrorLimit` attempts; or the signal's reason
 */
export async function overTransport<T>(
  machine: string,
  connection: Connection,
  options: Omit<DialOptions, 'keepaliveSeconds'>,
  use: (transport: Duplex, signal: AbortSignal) => Promise<T>,
): Promise<T> {
  // An empty host would be this computer.
  if (connection.host === '') throw stoppedError(machine, connection);
  const limit = connection.dialErrorLimit ?? DEFAULT_DIAL_ERROR_LIMIT;
  let seconds = BACKOFF.firstSeconds;
  for (let tries = 1; ; tries++) {
    try {
      return await tryOnce(connection, options, use);
    } catch (error) {
      options.signal?.throwIfAborted();
      const last = !isTransient(error) || (limit >= 0 && tries >= Math.max(limit, 1));
      if (last) throw connectionFailure(machine, connection, error, tries);
      options.onRetry?.(`${machine}: ${addressOf(connection)} doesn't answer yet (${messageOf(error)}), try ${tries}`);
      await pause(seconds, options.signal);
      seconds = Math.min(seconds * BACKOFF.factor, BACKOFF.longestSeconds);
    }
  }
}

async function tryOnce<T>(
  connection: Connection,
  options: Omit<DialOptions, 'keepaliveSeconds'>,
  use: (transport: Duplex, signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const seconds = connection.perDialTimeout ?? DEFAULT_PER_DIAL_TIMEOUT;
  return within({ signal: options.signal, seconds: seconds || Infinity }, async (signal) => {
    const transport = await (options.openTransport?.(signal) ?? openTcp(connection, signal));
    return use(transport, signal);
  });
}

/**
 * Milliseconds before the next address of a host name is tried as well. Node's default, 250, is too short for remote
 * machines.
 */
const NEXT_ADDRESS_MILLISECONDS = 1500;

async function openTcp({ host, port = DEFAULT_PORT }: Connection, signal: AbortSignal): Promise<Duplex> {
  const socket = connect({ host, port, noDelay: true, autoSelectFamilyAttemptTimeout: NEXT_ADDRESS_MILLISECONDS });
  whenAborted(signal, () => socket.destroy());
  await untilAborted(
    signal,
    new Promise<void>((resolve, reject) => {
      socket.once('connect', resolve).once('error', reject);
    }),
  );
  return withBatchedWrites(socket);
}

async function logIn(
  transport: Duplex,
  connection: Connection,
  keepaliveSeconds: number,
  signal: AbortSignal,
): Promise<Client> {
  const client = new Client();
  try {
    const authentication = new Authentication(connection);
    const pinned = pinnedKey(connection);
    const ready = outcome(client, authentication);
    client.connect({
      sock: transport,
      username: authentication.user,
      authHandler: authentication.handler,
      algorithms: pinned && { serverHostKey: hostKeyAlgorithms(pinned) as ServerHostKeyAlgorithm[] },
      hostVerifier: (shown: Buffer) => {
        // Without a pinned key, any machine is trusted. The provider refuses inputs that have none.
        if (!pinned || shown.equals(pinned.blob)) return true;
        // Emitted here, because the error that ssh2 emits itself lacks the fingerprints.
        client.emit('error', new HostKeyError(pinned.blob, shown));
        return false;
      },
      readyTimeout: 0,
      keepaliveInterval: keepaliveSeconds * 1000,
      keepaliveCountMax: KEEPALIVE_MISSES,
      // The server's name says nothing about its features.
      strictVendor: false,
    });
    await untilAborted(signal, ready);
    return client;
  } catch (error) {
    transport.destroy();
    throw error;
  }
}

function pinnedKey({ hostKey }: Connection): HostKey | undefined {
  if (hostKey === undefined) return undefined;
  const key = parseHostKey(hostKey);
  if (!key) throw new PinnedKeyError();
  return key;
}

/** Resolves after the login, and rejects with the first error. */
function outcome(client: Client, authentication: Authentication): Promise<void> {
  return new Promise((resolve, reject) => {
    let trusted = false;
    client.once('handshake', () => (trusted = true));
    client.once('ready', resolve);
    client.once('close', () => {
      reject(new Error('Connection lost'));
    });
    // Never removed: without a listener, an error event ends the process.
    client.on('error', (error: Error & ClientErrorExtensions & { code?: unknown }) => {
      if (error.level === 'agent') authentication.agentFailed();
      else if (error.level === 'client-authentication') reject(new LoginError(authentication));
      else if (trusted && typeof error.code === 'number') reject(new LoginError(authentication, error.message));
      else reject(error);
    });
  });
}
