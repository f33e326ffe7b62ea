/** Reads a machine's host key without logging in, so that the key can be recorded, or compared with a known one. */
import { type Duplex } from 'node:stream';
import { Client, type ServerHostKeyAlgorithm } from 'ssh2';
import { untilAborted } from '../../time-limit';
import { type Connection } from '../connection';
import { revocationOf } from '../errors/dial-errors';
import { firstContactAlgorithms, hostKeyAlgorithms, type PublicHostKey } from '../keys/host-key';
import { type Attempt } from '../link';
import { openTransport, revokedFor } from './transport';

/**
 * @param known the key to ask for first. Without it, a key that known_hosts marks `@revoked` is refused
 * @returns the key that the machine shows, in wire format
 */
export async function readHostKey(connection: Connection, attempt: Attempt, known?: PublicHostKey): Promise<Buffer> {
  const revoked = known ? [] : revokedFor(connection);
  // If one of the machine's keys is revoked, ask in the same order as ssh does. With another order, the machine could
  // show its key of another type, and pass.
  const algorithms = known ? hostKeyAlgorithms(known) : firstContactAlgorithms(revoked.length > 0);
  const transport = await openTransport(connection, attempt);
  try {
    const shown = await untilAborted(attempt.signal, shownKey(transport, algorithms));
    const refusal = revocationOf(shown, revoked);
    if (refusal) throw refusal;
    return shown;
  } finally {
    transport.destroy();
  }
}

/** Stops after the key exchange, which proves that the machine has the private half of the key. */
function shownKey(transport: Duplex, algorithms: string[]): Promise<Buffer> {
  const client = new Client();
  let shown = Buffer.alloc(0);
  const proven = new Promise<Buffer>((resolve, reject) => {
    client.once('handshake', () => {
      resolve(shown);
    });
    client.once('close', () => {
      reject(new Error('Connection lost'));
    });
    // Never removed: without a listener, an error event ends the process.
    client.on('error', reject);
  });
  client.connect({
    sock: transport,
    username: 'nobody',
    algorithms: { serverHostKey: algorithms as ServerHostKeyAlgorithm[] },
    hostVerifier: (key: Buffer) => {
      shown = Buffer.from(key);
      return true;
    },
    readyTimeout: 0,
    strictVendor: false,
  });
  return proven;
}
