/** Runs commands and opens sockets on a machine over SSH. */
import { type Duplex } from 'node:stream';
import { StepError } from '../errors';
import { whenAborted, within } from '../time-limit';
import { attach, type Attachment } from './attach';
import { collect, type ExecResult, NotRunError, type OutputOptions, toStream } from './channel';
import { type Connection } from './connection';
import { explainExit, explainFailure } from './errors/exec-errors';
import { forward, hangUp, isConnectFailure, isNotStarted, isRefused, type Link } from './link';
import { lastLines } from './output';
import { explainClosedSocket, relayCommand } from './relay';
import { Sessions, START_SECONDS } from './sessions';
import {
  CHECK_SUDO_PASSWORD,
  type CommandOptions,
  fileWriter,
  needsSudo,
  type MarkedCommand,
  remoteCommand,
} from './shell';
import { sudoFix } from './errors/sudo-refusals';

const DEFAULT_TIMEOUT_SECONDS = 600;

export interface ExecOptions extends OutputOptions, Pick<CommandOptions, 'env' | 'loginShell'> {
  /** What the command does, for messages: `installing Docker`. */
  step?: string;
  /** Standard input of the command; empty by default. Pass secrets here. */
  stdin?: string | Buffer;
  /** Ends the wait at once when aborted. */
  signal?: AbortSignal;
  /** Default 600; Infinity for no limit. */
  timeoutSeconds?: number;
}

/**
 * A connection to one machine. Get it from a ConnectionPool for each use, because the pool replaces lost connections.
 */
export class SshConnection {
  /** True if each connection to a socket starts a process on the machine; see {@link openUnixSocket}. */
  relaysSockets: boolean;
  private readonly closing = new AbortController();
  /** Aborted by {@link close}. Users of a socket need this, as a socket to a hanging program doesn't report its end. */
  readonly closed: AbortSignal = this.closing.signal;
  private readonly connection: Connection;
  private readonly sessions: Sessions;
  private readonly whenLost: (() => void)[] = [];
  private lost = false;
  /** True once sshd has forwarded a socket, which proves that its configuration allows that. */
  private hasForwarded = false;
  private sudoCheck: Promise<void> | undefined;

  /** @param logInAgain opens a further login, for when more sessions are needed than sshd allows in one */
  constructor(
    readonly machine: string,
    connection: Connection,
    readonly link: Link,
    logInAgain: (signal: AbortSignal) => Promise<Link>,
  ) {
    this.connection = { ...connection, user: link.user };
    this.sessions = new Sessions(link, logInAgain);
    this.relaysSockets = needsSudo(this.connection);
    link.onceLost(() => {
      this.markLost();
    });
  }

  /** Calls back when the connection has closed, at once if it already has. */
  onceClosed(callback: () => void): void {
    if (this.lost) callback();
    else this.whenLost.push(callback);
  }

  /**
   * Runs a command with `sh`, as root if the connection has `sudo`. If the signal or the time
   * limit ends the wait, the session is closed, and the command fails when it next writes.
   * @throws StepError if the command could not be run to its end; a non-zero exit code is a result, not an error
   */
  async exec(command: string, options: ExecOptions = {}): Promise<ExecResult> {
    return this.withinLimits(options, async (signal) => {
      const { env, loginShell, stdin } = options;
      const remote = remoteCommand(command, {
        env,
        loginShell,
        hasInput: Boolean(stdin?.length),
        sudo: await this.sudo(),
      });
      return this.execute(remote, options, signal).catch((error: unknown) => {
        // `loginShell` is set for a user's own command. With a syntax error, it looks as if it had never started, as
        // the shell runs nothing of that line. So that counts as the command's result, unless sudo has refused it.
        if (loginShell && error instanceof NotRunError && !sudoFix(error.result.stderr, '')) return error.result;
        throw error;
      });
    });
  }

  /**
   * Runs a command and throws if it fails.
   * @param step what the command does, for messages: `installing Docker`
   * @returns its standard output
   * @throws StepError with the exit code and the last lines of standard error
   */
  async run(step: string, command: string, options: ExecOptions = {}): Promise<string> {
    const result = await this.exec(command, { ...options, step });
    if (result.code === 0) return result.stdout;
    throw new StepError({ subject: this.machine, step, ...explainExit(result, this.connection) });
  }

  /**
   * Replaces a file atomically, and creates missing parent folders. The content is sent over standard input.
   * @param mode permissions, such as 0o600
   */
  async writeFile(
    path: string,
    content: string | Buffer,
    mode: number,
    options: Pick<ExecOptions, 'signal' | 'timeoutSeconds'> = {},
  ): Promise<void> {
    const stdin = Buffer.from(content);
    await this.run(`writing ${path}`, fileWriter(path, stdin.length, mode), { ...options, stdin });
  }

  /**
   * Starts an interactive command and returns its standard input and output as a stream. If the command fails, reading
   * throws its error output.
   */
  async converse(step: string, command: string, signal?: AbortSignal): Promise<Duplex> {
    return this.withinLimits({ signal, step, timeoutSeconds: START_SECONDS }, (limit) => this.stream(command, limit));
  }

  /** Runs a command with streams of this computer, for as long as it takes. @returns its exit code */
  async attach(step: string, command: string, attachment: Attachment, signal?: AbortSignal): Promise<number> {
    return this.withinLimits({ signal, step, timeoutSeconds: Infinity }, async (limit) =>
      attach(this.sessions, command, { ...attachment, sudo: await this.sudo() }, limit),
    );
  }

  /**
   * Opens a connection to Docker's socket, which sshd normally forwards. Starts `docker system dial-stdio` as a relay
   * instead if the user needs sudo, or if sshd refuses.
   *
   * sshd refuses in the same way whether forwarding is forbidden or nothing listens at the socket. Only after an
   * earlier forward has worked does the refusal mean that nothing listens.
   */
  async openUnixSocket(socketPath: string, signal?: AbortSignal): Promise<Duplex> {
    const step = `connecting to ${socketPath}`;
    const { machine, link } = this;
    const closedSocket = (result: Pick<ExecResult, 'code' | 'stderr'>): Error | undefined => {
      const explanation = explainClosedSocket(socketPath, link.user, result);
      return explanation && new StepError({ subject: machine, step, ...explanation });
    };
    return this.withinLimits({ signal, step, timeoutSeconds: START_SECONDS }, async (limit) => {
      if (needsSudo(this.connection)) return this.stream(relayCommand(socketPath), limit, closedSocket);
      try {
        const channel = await forward(link, { socketPath }, limit);
        this.hasForwarded = true;
        this.relaysSockets = false;
        return channel;
      } catch (error) {
        if (!isRefused(error)) throw error;
        if (this.hasForwarded && isConnectFailure(error)) {
          throw new StepError({
            subject: machine,
            step,
            code: 'unreachable',
            cause: `no process listens at ${socketPath}`,
          });
        }
        this.relaysSockets = true;
        return this.stream(relayCommand(socketPath), limit, closedSocket);
      }
    });
  }

  /** Closes the connection and everything that uses it. */
  async close(): Promise<void> {
    this.closing.abort(new Error('it was closed'));
    await Promise.all([this.sessions.close(), this.link.close()]);
  }

  private execute(remote: MarkedCommand, options: ExecOptions, signal: AbortSignal): Promise<ExecResult> {
    return this.sessions.open('command', { commandLine: remote.commandLine }, signal, (channel) => {
      whenAborted(signal, () => {
        hangUp(channel);
      });
      const sendInput = (): void => {
        if (remote.preamble) channel.write(remote.preamble);
        channel.end(options.stdin);
      };
      // With a password for sudo, the input waits until the command has started. Otherwise it is sent at once.
      const result = collect(channel, options, signal, remote.passwordLine === undefined ? undefined : sendInput);
      if (remote.passwordLine === undefined) sendInput();
      else channel.write(remote.passwordLine);
      return result;
    });
  }

  /** @param explain returns a better error for a failure of the command than its error output */
  private async stream(
    command: string,
    signal: AbortSignal,
    explain?: (result: ExecResult) => Error | undefined,
  ): Promise<Duplex> {
    const { commandLine, passwordLine, preamble } = remoteCommand(`exec ${command}`, { sudo: await this.sudo() });
    const failureOf = (result?: ExecResult): Error => {
      const explained = result && explain?.(result);
      if (explained) return explained;
      return new Error(lastLines(result?.stderr ?? '') || 'the machine closed the session');
    };
    return this.sessions.open('stream', { commandLine }, signal, async (channel) => {
      whenAborted(signal, () => {
        hangUp(channel);
      });
      if (passwordLine !== undefined) channel.write(passwordLine);
      const stream = await toStream(channel, failureOf);
      if (preamble) channel.write(preamble);
      return stream;
    });
  }

  /** Returns how commands become root; undefined if they don't. @throws StepError if sudo refuses the password */
  private async sudo(): Promise<CommandOptions['sudo']> {
    if (!needsSudo(this.connection)) return undefined;
    const { sudoPassword: password } = this.connection;
    if (password !== undefined) await (this.sudoCheck ??= this.checkSudoPassword(password));
    return { password };
  }

  /**
   * Checks the password separately, and only once per connection: some machines lock users out after wrong passwords.
   */
  private async checkSudoPassword(password: string): Promise<void> {
    const step = 'becoming root by sudo';
    const options = { stdin: `${password}\n`, step, timeoutSeconds: START_SECONDS };
    const remote = remoteCommand(CHECK_SUDO_PASSWORD);
    const result = await this.withinLimits(options, (signal) => this.execute(remote, options, signal));
    if (result.code === 0) return;
    const { cause, fix = `check that user ${this.link.user} can run \`sudo -v\`` } = explainExit(
      result,
      this.connection,
    );
    throw new StepError({ subject: this.machine, step, code: 'login', cause, fix });
  }

  private markLost(): void {
    if (this.lost) return;
    this.lost = true;
    void this.sessions.close();
    for (const callback of this.whenLost) callback();
  }

  /** Runs the work within its time limit, and converts any error into a StepError. */
  private async withinLimits<T>(options: ExecOptions, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const seconds = options.timeoutSeconds ?? DEFAULT_TIMEOUT_SECONDS;
    try {
      return await within({ signal: options.signal, seconds }, work);
    } catch (error) {
      if (error instanceof StepError) throw error;
      // Marks the connection as lost at once, so that a retry gets a new one: ssh2 only reports the loss later.
      if (isNotStarted(error)) this.markLost();
      const subjectAndStep = { subject: this.machine, step: options.step ?? 'running a command' };
      throw new StepError({ ...subjectAndStep, ...explainFailure(error, options.signal, this.lost, this.connection) });
    }
  }
}
