/** Logs in with ssh2. */
import { Client, type ClientErrorExtensions, type ExecOptions, type ServerHostKeyAlgorithm } from 'ssh2';
import { Failure } from '../../errors';
import { untilAborted, within } from '../../time-limit';
import { type Connection } from '../connection';
import { HostKeyError, pinnedKey, revocationOf } from '../errors/dial-errors';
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
    const pinned = pinnedKey(connection);
    const ready = outcome(client, authentication);
    const link = linkOf(client, authentication.user);
    client.connect({
      sock: transport,
      username: authentication.user,
      authHandler: authentication.handler,
      algorithms: pinned && { serverHostKey: hostKeyAlgorithms(pinned) as ServerHostKeyAlgorithm[] },
      hostVerifier: (shown: Buffer) => {
        // Without a pinned key, any machine is trusted. The provider refuses inputs that have none.
        const isOther = pinned !== undefined && !shown.equals(pinned.blob);
        const refusal = isOther ? new HostKeyError(pinned.blob, shown) : revocationOf(shown, revoked);
        // Emitted here, because the error that ssh2 emits itself lacks the fingerprints.
        if (refusal) client.emit('error', refusal);
        return refusal === undefined;
      },
      readyTimeout: 0,
      keepaliveInterval: attempt.keepaliveSeconds * 1000,
      keepaliveCountMax: KEEPALIVE_MISSES,
      // The server's name says nothing about its features.
      strictVendor: false,
    });
    await untilAborted(attempt.signal, ready);
    return link;
  } catch (error) {
    transport.destroy();
    throw error;
  }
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
      if (error.level === 'agent') authentication.agentFailed(error);
      else if (error.level === 'client-authentication')
        reject(new Failure({ code: 'login', cause: authentication.describe() }));
      else if (trusted && typeof error.code === 'number') {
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
