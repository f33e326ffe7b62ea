/** Opens the TCP connection over which ssh2 talks to a machine's SSH port: directly, or through a jump host. */
import { connect } from 'node:net';
import { type Duplex } from 'node:stream';
import { untilAborted, whenAborted } from '../../time-limit';
import { type Connection, DEFAULT_PORT, KNOWN_HOSTS_FILE } from '../connection';
import { type Attempt, forward } from '../link';
import { type RevokedKey, revokedKeys } from '../local-files';

/**
 * Milliseconds before the next address of a host name is tried as well. Node's default, 250, is too short for remote
 * machines.
 */
const NEXT_ADDRESS_MILLISECONDS = 1500;

export async function openTransport(
  { host, port = DEFAULT_PORT }: Connection,
  { signal, jumpHost }: Attempt,
): Promise<Duplex> {
  if (jumpHost) return forward(jumpHost, { host, port }, signal);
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

/** Returns the host keys of a machine that this computer's known_hosts marks `@revoked`. */
export function revokedFor({ host, port = DEFAULT_PORT, knownHostsFile = KNOWN_HOSTS_FILE }: Connection): RevokedKey[] {
  return revokedKeys([knownHostsFile], host, port);
}

/**
 * Sends everything that is written in one tick together. ssh2 writes each packet in three pieces: three system calls
 * and three TCP segments, a third of the work of a run over many machines.
 */
export function withBatchedWrites<Stream extends Duplex>(stream: Stream): Stream {
  const write = stream.write.bind(stream) as (...args: unknown[]) => boolean;
  let isGathering = false;
  stream.write = (...args: unknown[]): boolean => {
    if (!isGathering) {
      isGathering = true;
      stream.cork();
      process.nextTick(() => {
        isGathering = false;
        stream.uncork();
      });
    }
    return write(...args);
  };
  return stream;
}
