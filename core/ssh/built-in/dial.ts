/**
 * Makes one attempt to log in with the package ssh2, and returns the login as a `Link`. The machine has to show the
 * expected host key (`connection.hostKey`), and known_hosts must not mark that key as revoked.
 */
import { type Duplex } from 'node:stream';
import { Client, type ClientErrorExtensions, type ExecOptions, type ServerHostKeyAlgorithm } from 'ssh2';
import { Failure } from '../../errors';
import { untilAborted, within } from '../../time-limit';
import { type Connection } from '../connection';
import { HostKeyError, expectedHostKey, revocationOf } from '../errors/dial-errors';
import { hostKeyAlgorithms } from '../keys/host-key';
import { type Attempt, KEEPALIVE_MISSES, type Link, type SessionTarget } from '../link';
import { Authentication } from './authentication';
import { openTransport, revokedFor } from './transport';

const CLOSE_SECONDS = 1;

export async function logIn(connection: Connection, attempt: Attempt): Promise<Link> {
  const revoked = revokedFor(connection);
  const transport = await openTransport(connection, attempt);
  const client = new Client();
  try {
    const authentication = new Authentication(connection);
    const expected = expectedHostKey(connection);
    const ready = outcome(client, authentication);
    const link = linkOf(client, authentication.user);
    client.connect({
      sock: transport,
      username: authentication.user,
      authHandler: authentication.handler,
      algorithms: expected && { serverHostKey: hostKeyAlgorithms(expected) as ServerHostKeyAlgorithm[] },
      hostVerifier: (shown: Buffer) => {
        // Without an expected key, any machine is trusted. The provider refuses inputs that have none.
        const isOtherKey = expected !== undefined && !shown.equals(expected.blob);
        const refusal = isOtherKey ? new HostKeyError(expected.blob, shown) : revocationOf(shown, revoked);
        // Emitted here, because the error that ssh2 emits itself lacks the fingerprints.
        if (refusal) client.emit('error', refusal);
        return refusal === undefined;
      },
      // Turns off ssh2's own time limit, as `attempt.signal` ends the attempt.
      readyTimeout: 0,
      keepaliveInterval: attempt.keepaliveSeconds * 1000,
      // closeWhenSilent counts instead.
      keepaliveCountMax: Infinity,
      // The server's name says nothing about its features.
      strictVendor: false,
    });
    await untilAborted(attempt.signal, ready);
    closeWhenSilent(transport, attempt.keepaliveSeconds);
    return link;
  } catch (error) {
    transport.destroy();
    throw error;
  }
}

/**
 * Closes the connection if nothing at all arrives for several keepalives, as OpenSSH does. ssh2 only counts the answers
 * to its keepalives, and these wait behind the data: at 0.5 Mbit/s, an upload's 2 MB window takes 32 s.
 */
function closeWhenSilent(transport: Duplex, keepaliveSeconds: number): void {
  let misses = 0;
  const timer = setInterval(() => {
    if (++misses > KEEPALIVE_MISSES) transport.destroy();
  }, keepaliveSeconds * 1000).unref();
  transport.on('data', () => {
    misses = 0;
    timer.refresh();
  });
  transport.once('close', () => {
    clearInterval(timer);
  });
}

/** Resolves after the login, and rejects with the first error. */
function outcome(client: Client, authentication: Authentication): Promise<void> {
  return new Promise((resolve, reject) => {
    let isHostKeyAccepted = false;
    client.once('handshake', () => (isHostKeyAccepted = true));
    client.once('ready', resolve);
    client.once('close', () => {
      reject(new Error('Connection lost'));
    });
    // Never removed: without a listener, an error event ends the process.
    client.on('error', (error: Error & ClientErrorExtensions & { code?: unknown }) => {
      if (error.level === 'agent') authentication.agentFailed(error);
      else if (error.level === 'client-authentication')
        reject(new Failure({ code: 'login', cause: authentication.describe() }));
      else if (isHostKeyAccepted && typeof error.code === 'number') {
        // A numeric code is sshd's reason for disconnecting, as after too many wrong keys.
        reject(new Failure({ code: 'login', cause: `${authentication.describe()}: ${error.message}` }));
      } else reject(error);
    });
  });
}

function linkOf(client: Client, user: string): Link {
  let isLost = false;
  const callbacks: (() => void)[] = [];
  const lose = (): void => {
    isLost = true;
    for (const callback of callbacks.splice(0)) callback();
  };
  client.once('end', lose).once('close', lose);
  const onceLost = (callback: () => void): void => {
    if (isLost) callback();
    else callbacks.push(callback);
  };
  return {
    user,
    onceLost,
    open(target, opened) {
      if ('commandLine' in target) client.exec(target.commandLine, execOptions(target), opened);
      else if ('socketPath' in target) client.openssh_forwardOutStreamLocal(target.socketPath, opened);
      else client.forwardOut('127.0.0.1', 0, target.host, target.port, opened);
    },
    async close() {
      if (isLost) return;
      client.end();
      await within({ seconds: CLOSE_SECONDS }, () => new Promise<void>(onceLost)).catch(() => client.destroy());
    },
  };
}

function execOptions({ terminal }: SessionTarget): ExecOptions {
  return { pty: terminal && { term: terminal.type, rows: terminal.rows, cols: terminal.columns, height: 0, width: 0 } };
}
