/** Connects a remote command to streams of this computer, with pipes or with a terminal. */
import { type Readable, type Writable } from 'node:stream';
import { whenAborted, within } from '../time-limit';
import { exitOf, inputOf, NotRunError, UnfinishedError } from './channel';
import { Greeting, TERMINAL_MARKER } from './greeting';
import { type Channel, hangUp, type SessionTarget } from './link';
import { Output } from './output';
import { type Sessions, START_SECONDS } from './sessions';
import { type CommandOptions, PASSWORD_PROMPT, remoteCommand, terminalCommand } from './shell';

/** Bytes to keep of the error output from before the command's start. */
const EARLY_BYTES = 64 * 1024;

/** The streams are left open when the command has ended, and their errors are the caller's to handle. */
export interface Attachment extends Pick<CommandOptions, 'loginShell'> {
  stdin: Readable;
  stdout: Writable;
  stderr: Pick<Output, 'write'>;
  /** Set to give the command a terminal. */
  terminal?: Terminal;
}

export interface Terminal {
  /** Value of TERM. */
  type: string;
  size(): { rows: number; columns: number };
  /**
   * Called when the command has started.
   * @param resized to be called after each change of the size
   * @returns a function that is called at the command's end
   */
  connect(resized: () => void): () => void;
}

type Options = Attachment & Pick<CommandOptions, 'sudo'>;

/** How a command gets past the login shell and sudo. */
interface Start {
  target: SessionTarget;
  /** Default: that of commands with pipes. */
  marker?: string;
  passwordLine?: string;
  /** What the password waits for. Default: nothing. */
  prompt?: string;
  /** Input to send after the marker, before the caller's. */
  preamble: string;
}

/** @returns the exit code @throws NotRunError, UnfinishedError, TimeLimitError if it doesn't start */
export async function attach(
  sessions: Sessions,
  command: string,
  options: Options,
  signal: AbortSignal,
): Promise<number> {
  const start = startOf(command, options);
  const { ending } = await within({ signal, seconds: START_SECONDS }, (limit) =>
    sessions.open('stream', start.target, limit, (channel) => {
      const attached = new Attached(channel, start, options);
      for (const one of [limit, signal]) whenAborted(one, attached.hangUp);
      return attached.started;
    }),
  );
  return ending;
}

function startOf(command: string, { terminal, loginShell, sudo }: Options): Start {
  if (!terminal) {
    const { commandLine, passwordLine, preamble } = remoteCommand(command, { loginShell, sudo });
    return { target: { commandLine }, passwordLine, preamble };
  }
  return {
    target: {
      commandLine: terminalCommand(command, { loginShell, sudo }),
      terminal: { type: terminal.type, ...terminal.size() },
    },
    marker: TERMINAL_MARKER.text,
    passwordLine: sudo?.password === undefined ? undefined : `${sudo.password}\n`,
    prompt: PASSWORD_PROMPT.text,
    preamble: '',
  };
}

/** Passes nothing on in either direction until the command has started. */
class Attached {
  /** Resolves when the command has started. */
  readonly started: Promise<{ ending: Promise<number> }>;
  private readonly greeting: Greeting;
  private readonly earlyErrors = new Output(EARLY_BYTES);
  private disconnect: (() => void) | undefined;
  private hasAnswered = false;
  private isHungUp = false;

  constructor(
    private readonly channel: Channel,
    private readonly start: Start,
    private readonly options: Options,
  ) {
    let onStart: () => void;
    this.greeting = new Greeting(() => {
      if (!this.isHungUp) this.connect();
      onStart();
    }, start.marker);
    const ending = this.untilExit();
    this.started = new Promise((resolve, reject) => {
      onStart = (): void => {
        resolve({ ending });
      };
      ending.catch(reject);
    });
    channel.on('data', (chunk: Buffer) => {
      this.receive(chunk);
    });
    if (start.prompt === undefined && start.passwordLine !== undefined) channel.write(start.passwordLine);
  }

  readonly hangUp = (): void => {
    this.isHungUp = true;
    this.release();
    hangUp(this.channel);
  };

  private receive(chunk: Buffer): void {
    const { channel, greeting, start, options } = this;
    const own = greeting.skip(chunk);
    if (this.isHungUp) return;
    if (own.length > 0 && !options.stdout.write(own)) {
      channel.pause();
      options.stdout.once('drain', () => channel.resume());
    }
    if (greeting.hasEnded || start.prompt === undefined || start.passwordLine === undefined) return;
    if (this.hasAnswered || !greeting.text().includes(start.prompt)) return;
    this.hasAnswered = true;
    channel.write(start.passwordLine);
  }

  private connect(): void {
    const { channel, start, earlyErrors } = this;
    const { stdin, stderr, terminal } = this.options;
    // The command's first error output may overtake the marker.
    if (earlyErrors.bytes().length > 0) stderr.write(earlyErrors.bytes());
    if (start.preamble) channel.write(start.preamble);
    const resized = (): void => {
      const { rows = 0, columns = 0 } = terminal?.size() ?? {};
      channel.setWindow(rows, columns, 0, 0);
    };
    const disconnectTerminal = terminal?.connect(resized);
    const input = stdin.pipe(inputOf(channel));
    this.disconnect = (): void => {
      stdin.unpipe(input);
      disconnectTerminal?.();
    };
  }

  private release(): void {
    this.disconnect?.();
    this.disconnect = undefined;
  }

  private async untilExit(): Promise<number> {
    const write = (chunk: Buffer): void => {
      if (!this.isHungUp) (this.greeting.hasEnded ? this.options.stderr : this.earlyErrors).write(chunk);
    };
    const exit = await exitOf(this.channel, { write });
    this.release();
    if (exit && this.greeting.hasEnded) return exit.code;
    if (!exit || exit.signal !== undefined) throw new UnfinishedError();
    // A terminal has no output for errors, and may have echoed the password.
    const { terminal, sudo } = this.options;
    const stdout = sudo?.password ? this.greeting.text().replaceAll(sudo.password, '[secret]') : this.greeting.text();
    throw new NotRunError({ ...exit, stdout, stderr: terminal ? stdout : this.earlyErrors.text() });
  }
}
