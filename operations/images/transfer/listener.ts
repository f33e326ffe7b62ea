/**
 * Opens a port on a machine's loopback interface whose connections end on this computer. The machine's engine pushes
 * images to that port, and so to ./registry.ts. A small Perl or Python process on the machine relays the connections
 * over SSH. A remote forward of sshd isn't used: sshd may forbid forwards, and with `GatewayPorts yes` it would open
 * the port to everybody.
 *
 * Both directions consist of frames: the number of a connection and a length, in four bytes each, and then that many
 * bytes. An empty frame closes its connection. The first frame of the process has the number 0, and the port as text.
 */
import { Duplex } from 'node:stream';
import { type SshConnection } from '../../../core/ssh/session';
import { quote } from '../../../core/ssh/shell';
import perl from './listener.pl';
import python from './listener.py';

/**
 * The first free port is taken, so that it is the same in each run: Docker's older image store uploads every layer below
 * 10 MB again to a registry with a new name (moby, distribution/push_v2.go). Swarm assigns ports from 30000 on.
 */
const PORTS = { first: 23770, last: 23789 };

/** The process ends with its input. This limit is for an SSH connection that has died without sshd's knowledge. */
const IDLE_SECONDS = 300;

/**
 * Keeps megabytes from queueing in each socket: since Docker 29.7, a push waits only 30 s after its last write (moby issue
 * 53700). Linux sizes the sender's buffer by the segments, which have 64 KB on loopback.
 */
const SOCKET = { bufferBytes: 64 * 1024, segmentBytes: 4096 };

const HEADER_BYTES = 8;

/** The most that the process puts into a frame. */
const FRAME_BYTES = 256 * 1024;

/** Debian's perl-base is always installed, and has the modules. Systems with dnf have Python. */
const START = `perl=$1 python=$2
shift 2
export LC_ALL=C
if command -v apt-get >/dev/null && command -v perl >/dev/null; then exec perl -e "$perl" "$@"; fi
for program in python3 /usr/libexec/platform-python; do
  if command -v $program >/dev/null; then exec $program -I -c "$python" "$@"; fi
done
echo 'python3 is not installed' >&2
exit 1`;

export const LISTENER_COMMAND = `sh -c ${[START, 'listener', perl, python].map(quote).join(' ')} ${PORTS.first} ${PORTS.last} ${IDLE_SECONDS} ${SOCKET.bufferBytes} ${SOCKET.segmentBytes}`;

export interface ImageListener {
  port: number;
  /** False once the process has ended. */
  isOpen: boolean;
}

interface Frame {
  number: number;
  bytes: Buffer;
}

/** Listens until the SSH connection closes. @throws Error with the error output of the process */
export async function listenOn(
  ssh: Pick<SshConnection, 'converse'>,
  accept: (connection: Duplex) => void,
  signal: AbortSignal,
): Promise<ImageListener> {
  const stream = await ssh.converse('opening a port for its images', LISTENER_COMMAND, signal);
  const frames = framesOf(stream);
  const { value: first } = await frames.next();
  if (!first) throw new Error('the process that relays the image has ended');
  const listener = { port: Number(first.bytes.toString()), isOpen: true };
  const connections = new Map<number, RelayedConnection>();
  const relay = async (): Promise<void> => {
    for await (const { number, bytes } of frames) {
      const known = connections.get(number);
      const connection = known ?? new RelayedConnection((answer) => stream.write(frameOf(number, answer)));
      connections.set(number, connection);
      if (!known) accept(connection);
      await connection.receive(bytes);
    }
  };
  const close = (): void => {
    listener.isOpen = false;
    for (const channel of [...connections.values(), stream]) channel.destroy();
  };
  // The clients on the machine notice a failure, and report it.
  relay().then(close, close);
  return listener;
}

export function frameOf(number: number, bytes: Buffer): Buffer {
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt32BE(number);
  header.writeUInt32BE(bytes.length, 4);
  return Buffer.concat([header, bytes]);
}

/** @throws RangeError if the stream has something else than frames */
export async function* framesOf(chunks: AsyncIterable<Buffer>): AsyncGenerator<Frame, undefined> {
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of chunks) {
    rest = Buffer.concat([rest, chunk]);
    while (rest.length >= HEADER_BYTES) {
      const length = rest.readUInt32BE(4);
      if (length > FRAME_BYTES)
        throw new RangeError('the process that relays the image has printed something unexpected');
      if (rest.length < HEADER_BYTES + length) break;
      yield { number: rest.readUInt32BE(), bytes: rest.subarray(HEADER_BYTES, HEADER_BYTES + length) };
      rest = rest.subarray(HEADER_BYTES + length);
    }
  }
}

/** Only incoming data has flow control, as the responses consist of a few HTTP headers. */
class RelayedConnection extends Duplex {
  private wantsMore?: () => void;

  constructor(private readonly send: (bytes: Buffer) => void) {
    super({ highWaterMark: FRAME_BYTES });
  }

  /** Resolves when the reader can take more. */
  receive(bytes: Buffer): Promise<void> {
    if (bytes.length === 0) this.destroy();
    return new Promise((resolve) => {
      this.wantsMore = resolve;
      if (this.destroyed || this.push(bytes)) resolve();
    });
  }

  override _read(): void {
    this.wantsMore?.();
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    if (chunk.length > 0) this.send(chunk);
    done();
  }

  override _final(done: () => void): void {
    done();
    this.destroy();
  }

  override _destroy(_error: Error | null, done: () => void): void {
    this.send(Buffer.alloc(0));
    this.wantsMore?.();
    done();
  }
}
