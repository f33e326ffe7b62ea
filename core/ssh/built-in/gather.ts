/** Combines small writes. */
import { type Duplex } from 'node:stream';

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
