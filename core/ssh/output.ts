/** Collects the output of a remote command and splits it into lines. */
import { StringDecoder } from 'node:string_decoder';

/** A longer line is passed on in parts, so that output without line breaks can't fill the memory. */
const LONGEST_LINE = 64 * 1024;
/** How much of a failed command's output is shown in the error message. */
const SHOWN = { lines: 3, characters: 500 };

/** Keeps the last bytes of a stream, and calls back for every complete line. */
export class Output {
  private readonly decoder = new StringDecoder('utf8');
  private readonly chunks: Buffer[] = [];
  private size = 0;
  private line = '';

  /** @param limit minimum number of bytes to keep; up to twice as many can be in memory */
  constructor(
    private readonly limit: number,
    private readonly onLine?: (line: string) => void,
  ) {}

  write(chunk: Buffer): void {
    this.chunks.push(chunk);
    this.size += chunk.length;
    for (let first = this.chunks[0]; first && this.size - first.length >= this.limit; first = this.chunks[0]) {
      this.size -= first.length;
      this.chunks.shift();
    }
    if (this.onLine) this.splitLines(this.decoder.write(chunk));
  }

  /** Call at the end of the stream: passes on a last line without a line break. */
  end(): void {
    if (this.onLine) this.splitLines(this.decoder.end());
    if (this.line) this.onLine?.(this.line);
    this.line = '';
  }

  /** Returns the last `limit` bytes. */
  bytes(): Buffer {
    const all = Buffer.concat(this.chunks);
    return all.subarray(Math.max(0, all.length - this.limit));
  }

  text(): string {
    return this.bytes().toString('utf8');
  }

  private splitLines(text: string): void {
    const lines = (this.line + text).split('\n');
    this.line = lines.pop() ?? '';
    for (const line of lines) this.onLine?.(line.replace(/\r$/, ''));
    if (this.line.length > LONGEST_LINE) {
      this.onLine?.(this.line);
      this.line = '';
    }
  }
}

/** Returns the end of a command's output, shortened for a message. */
export function lastLines(text: string): string {
  const lines = text.split('\n').map((line) => line.trim());
  return lines
    .filter((line) => line !== '')
    .slice(-SHOWN.lines)
    .join('; ')
    .slice(-SHOWN.characters);
}
