/**
 * Separates a remote command's output from the "greeting": all that is printed before the command starts, as by
 * ~/.bashrc or sudo. For that, every command first prints a fixed text, the start token (see shell.ts).
 */

/** Every command prints this line first. It also proves that the shell and sudo have let the command start. */
export const START_TOKEN = 'output-follows';

/**
 * The start token on a terminal, and the command that prints it. The token has no line break, as terminals change line
 * breaks. The command doesn't contain the token literally, as sudo quotes the command when it refuses to run it.
 */
export const TERMINAL_START_TOKEN = { text: 'terminal-follows', command: 'printf %s-follows terminal' };

/** Bytes to keep of the end of a greeting. */
const KEPT_BYTES = 4096;

/** Reads the standard output of one command, and drops everything up to and including the start token. */
export class Greeting {
  /** True once the start token has arrived. */
  hasEnded = false;
  private tail: Buffer = Buffer.alloc(0);

  /** @param onEnd called when the start token arrives */
  constructor(
    private readonly onEnd?: () => void,
    private readonly startToken = `${START_TOKEN}\n`,
  ) {}

  /** Returns the bytes of a chunk that belong to the command: none before the start token, and all after it. */
  skip(chunk: Buffer): Buffer {
    if (this.hasEnded) return chunk;
    const all = Buffer.concat([this.tail, chunk]);
    const at = all.indexOf(this.startToken);
    this.hasEnded = at >= 0;
    if (this.hasEnded) this.onEnd?.();
    this.tail = all.subarray(-KEPT_BYTES);
    return all.subarray(this.hasEnded ? at + this.startToken.length : all.length);
  }

  /** Returns what was printed instead of the start token. */
  text(): string {
    return this.tail.toString('utf8');
  }
}
