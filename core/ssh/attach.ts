/**
 * Connects a remote command to streams of this computer, with pipes or with a terminal, as for an interactive shell.
 *
 * Before the command starts, the login shell may print a greeting, and sudo may ask for a password. So the command
 * first prints a fixed text, the start token (greeting.ts). The caller's streams are connected when that token arrives.
 */
import { type Readable, type Writable } from 'node:stream';
import { whenAborted, within } from '../time-limit';
import { exitOf, inputOf, NotRunError, UnfinishedError } from './channel';
import { Greeting, TERMINAL_START_TOKEN } from './greeting';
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
  /** Default: the start token of commands with pipes. */
  startToken?: string;
  /** The password for sudo, with a line break. */
  passwordLine?: string;
  /** The password is only sent after sudo has printed this text. Default: it is sent at once. */
  prompt?: string;
  /** Input to send after the start token, before the caller's input. */
  preamble: string;
}

/**
 * Runs the command, and returns its exit code. Only its start has a time limit.
 * @throws NotRunError or TimeLimitError if it doesn't start; UnfinishedError if the session ends without an exit code
 */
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
      for (const abortSignal of [limit, signal]) whenAborted(abortSignal, attached.hangUp);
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
    startToken: TERMINAL_START_TOKEN.text,
    passwordLine: sudo?.password === undefined ? undefined : `${sudo.password}\n`,
    prompt: PASSWORD_PROMPT.text,
    preamble: '',
  };
}

/** Joins a channel to the caller's streams. Passes nothing on in either direction until the command has started. */
class Attached {
  /** Resolves when the command has started. `ending` then resolves with its exit code. */
  readonly started: Promise<{ ending: Promise<number> }>;
  private readonly greeting: Greeting;
  private readonly earlyErrors = new Output(EARLY_BYTES);
  private disconnect: (() => void) | undefined;
  private hasSentPassword = false;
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
    }, start.startToken);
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
    const { channel, greeting, options } = this;
    const commandOutput = greeting.skip(chunk);
    if (this.isHungUp) return;
    if (commandOutput.length > 0 && !options.stdout.write(commandOutput)) {
      channel.pause();
      options.stdout.once('drain', () => channel.resume());
    }
    this.answerPasswordPrompt();
  }

  /** Sends the password once, when sudo asks for it on a terminal. */
  private answerPasswordPrompt(): void {
    const { channel, greeting, start } = this;
    if (greeting.hasEnded || start.prompt === undefined || start.passwordLine === undefined) return;
    if (this.hasSentPassword || !greeting.text().includes(start.prompt)) return;
    this.hasSentPassword = true;
    channel.write(start.passwordLine);
  }

  private connect(): void {
    const { channel, start, earlyErrors } = this;
    const { stdin, stderr, terminal } = this.options;
    // The command's first error output may arrive before the start token, so the early output is passed on too.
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
    // The command has never started. A terminal mixes errors into standard output, and may have echoed the password.
    const { terminal, sudo } = this.options;
    const stdout = sudo?.password ? this.greeting.text().replaceAll(sudo.password, '[secret]') : this.greeting.text();
    throw new NotRunError({ ...exit, stdout, stderr: terminal ? stdout : this.earlyErrors.text() });
  }
}
