/** Streams of the Engine API: logs and events. */

/** Size of a frame's header. For containers without a terminal, the engine multiplexes stdout and stderr in frames. */
export const HEADER_BYTES = 8;

/** First byte of a frame with an error of the engine itself. Source: moby, stdcopy.Systemerr. */
export const ERROR_STREAM = 3;

/** Returns the text of a log answer, with or without frames. */
export function unpackLog(log: Buffer): string {
  const parts: Buffer[] = [];
  let at = 0;
  for (let end = frameEnd(log, at); end !== undefined; end = frameEnd(log, at)) {
    parts.push(log.subarray(at + HEADER_BYTES, end));
    at = end;
  }
  return Buffer.concat([...parts, log.subarray(at)]).toString('utf8');
}

/**
 * Returns the end of the frame that starts at `at`, even if not all of it has arrived, or undefined if no frame starts
 * there. Header: one byte for the output, three zeros, four bytes for the length. Source: Docker Engine API,
 * ContainerAttach, "Stream format".
 */
export function frameEnd(log: Buffer, at: number): number | undefined {
  const isFrame =
    log.length >= at + HEADER_BYTES && log.readUInt8(at) <= ERROR_STREAM && log.readUIntBE(at + 1, 3) === 0;
  return isFrame ? at + HEADER_BYTES + log.readUInt32BE(at + 4) : undefined;
}

/** Parses a stream of JSON values, one per line. */
export async function* jsonLines<T>(chunks: AsyncIterable<Buffer> | Iterable<Buffer>): AsyncGenerator<T> {
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of chunks) {
    rest = Buffer.concat([rest, chunk]);
    for (let end = rest.indexOf('\n'); end >= 0; end = rest.indexOf('\n')) {
      const line = rest.toString('utf8', 0, end).trim();
      rest = rest.subarray(end + 1);
      if (line) yield JSON.parse(line) as T;
    }
  }
}
