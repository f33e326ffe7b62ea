/** Tells a command's output from what the user's shell prints before it, such as a greeting in ~/.bashrc. */

/** Every command prints this line first. It also proves that the shell and sudo have let the command start. */
export const MARKER = 'output-follows';

/**
 * The marker on a terminal, and the command that prints it. It has no line break, as terminals change those. The command
 * doesn't contain it, as a refusal of sudo quotes the command.
 */
export const TERMINAL_MARKER = { text: 'terminal-follows', command: 'printf %s-follows terminal' };

/** Bytes to keep of the end of a greeting. */
const KEPT = 4096;

export class Greeting {
  /** True once the marker has arrived. */
  hasEnded = false;
  private held: Buffer = Buffer.alloc(0);

  /** @param onEnd called when the marker arrives */
  constructor(
    private readonly onEnd?: () => void,
    private readonly marker = `${MARKER}\n`,
  ) {}

  /** Returns the part of a chunk that belongs to the command. */
  skip(chunk: Buffer): Buffer {
    if (this.hasEnded) return chunk;
    const all = Buffer.concat([this.held, chunk]);
    const at = all.indexOf(this.marker);
    this.hasEnded = at >= 0;
    if (this.hasEnded) this.onEnd?.();
    this.held = all.subarray(-KEPT);
    return all.subarray(this.hasEnded ? at + this.marker.length : all.length);
  }

  /** Returns what was printed instead of the marker. */
  text(): string {
    return this.held.toString('utf8');
  }
}
