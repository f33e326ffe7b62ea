/** Runs commands and opens sockets on a machine over SSH. */
import { type Duplex } from 'node:stream';
import { type Client } from 'ssh2';
import { StepError } from '../errors';
import { type Connection, DEFAULT_USER } from './connection';
import {
  collect,
  type ExecResult,
  explainExit,
  hangUp,
  isConnectFailure,
  isNotStarted,
  isProhibited,
  type OutputOptions,
  toStream,
} from './channel';
import { Channels } from './channels';
import { explainFailure } from './exec-errors';
import {
  asRoot,
  fileWriter,
  needsSudo,
  CHECK_SUDO_PASSWORD,
  quote,
  type RemoteCommand,
  withEnvironment,
} from './shell';
import { whenAborted, within } from './time-limit';

const DEFAULT_TIMEOUT_SECONDS = 600;
/** Time limit for opening a forwarded socket. */
const OPEN_SECONDS = 15;
const CLOSE_SECONDS = 1;
/** Time limit for checking sudo's password; sudo answers a wrong one after some seconds. */
const PROOF_SECONDS = 60;

export interface ExecOptions extends OutputOptions {
  /** What the command does, for messages: `installing Docker`. */
  step?: string;
  /** Standard input of the command; empty by default. Pass secrets here. */
  stdin?: string | Buffer;
  /** Environment variables. Sent over standard input, so that the machine's process list doesn't show their values. */
  env?: Record<string, string>;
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
  private readonly channels: Channels;
  private readonly whenLost: (() => void)[] = [];
  private lost = false;
  private sudoCheck: Promise<void> | undefined;

  /** @param client an ssh2 client that is logged in */
  constructor(
    readonly machine: string,
    private readonly connection: Connection,
    private readonly client: Client,
  ) {
    this.channels = new Channels(client);
    this.relaysSockets = needsSudo(connection);
    const onLost = (): void => {
      this.markLost();
    };
    client.once('end', onLost).once('close', onLost);
  }

  /** Calls back when the connection has closed, at once if it already has. */
  onceClosed(callback: () => void): void {
    if (this.lost) callback();
    else this.whenLost.push(callback);
  }

  /**
   * Runs a command with the user's login shell, or as root if the connection has `sudo`. If the signal or the time
   * limit ends the wait, the session is closed, and the command fails when it next writes.
   * @throws StepError if the command could not be run to its end; a non-zero exit code is a result, not an error
   */
  async exec(command: string, options: ExecOptions = {}): Promise<ExecResult> {
    return this.withinLimits(options, async (signal) => {
      const inner = withEnvironment(command, options.env ?? {}, Boolean(options.stdin?.length));
      const { commandLine, preamble } = await this.withSudo(inner.commandLine);
      return this.execute({ commandLine, preamble: preamble + inner.preamble }, options, signal);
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
    throw new StepError({ machine: this.machine, step, ...explainExit(result, this.connection) });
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
    return this.withinLimits({ signal, step, timeoutSeconds: OPEN_SECONDS }, (limit) => this.relay(command, limit));
  }

  /**
   * Opens a connection to a Unix socket of the machine. Uses `docker system dial-stdio` if the user may not open the
   * socket (sudo), or if sshd forbids forwarding.
   */
  async openUnixSocket(path: string, signal?: AbortSignal): Promise<Duplex> {
    const options = { signal, step: `connecting to ${path}`, timeoutSeconds: OPEN_SECONDS };
    const relay = `docker --host ${quote(`unix://${path}`)} system dial-stdio`;
    return this.withinLimits(options, async (limit) => {
      if (this.relaysSockets) return this.relay(relay, limit);
      try {
        return await this.channels.unixSocket(path, limit);
      } catch (error) {
        if (isConnectFailure(error)) throw this.closedSocket(path, options.step);
        if (!isProhibited(error)) throw error;
        this.relaysSockets = true;
        return this.relay(relay, limit);
      }
    });
  }

  private async relay(command: string, signal: AbortSignal): Promise<Duplex> {
    const { commandLine, preamble } = await this.withSudo(`exec ${command}`);
    return this.channels.session(commandLine, signal, (channel) => {
      if (preamble) channel.write(preamble);
      return toStream(channel);
    });
  }

  /**
   * Opens a TCP connection from the machine to another one.
   * @throws the error of ssh2, because the caller decides whether to retry
   */
  async openTcp(host: string, port: number, signal?: AbortSignal): Promise<Duplex> {
    try {
      return await this.channels.tcp(host, port, signal);
    } catch (error) {
      this.markIfLost(error);
      throw error;
    }
  }

  /** Closes the connection and everything that uses it. */
  async close(): Promise<void> {
    if (this.lost) return;
    const ended = new Promise<void>((resolve) => {
      this.onceClosed(resolve);
    });
    this.client.end();
    await within({ seconds: CLOSE_SECONDS }, () => ended).catch(() => this.client.destroy());
  }

  private execute(remote: RemoteCommand, options: ExecOptions, signal: AbortSignal): Promise<ExecResult> {
    return this.channels.session(remote.commandLine, signal, (channel) => {
      whenAborted(signal, () => {
        hangUp(channel);
      });
      const result = collect(channel, options, signal);
      if (remote.preamble) channel.write(remote.preamble);
      channel.end(options.stdin);
      return result;
    });
  }

  /** Wraps the command in sudo if necessary. @throws StepError if sudo refuses the password */
  private async withSudo(commandLine: string): Promise<RemoteCommand> {
    if (!needsSudo(this.connection)) return { commandLine, preamble: '' };
    const { sudoPassword } = this.connection;
    if (sudoPassword !== undefined) await (this.sudoCheck ??= this.checkSudoPassword(sudoPassword));
    return asRoot(commandLine, sudoPassword);
  }

  /**
   * Checks the password separately, and only once per connection: some machines lock users out after wrong passwords.
   */
  private async checkSudoPassword(password: string): Promise<void> {
    const options = { stdin: `${password}\n`, step: 'becoming root by sudo', timeoutSeconds: PROOF_SECONDS };
    const remote = { commandLine: CHECK_SUDO_PASSWORD, preamble: '' };
    const result = await this.withinLimits(options, (signal) => this.execute(remote, options, signal));
    if (result.code === 0) return;
    throw new StepError({ machine: this.machine, step: options.step, ...explainExit(result, this.connection) });
  }

  /** Marks the connection as lost before ssh2 emits its events, so that a retry gets a new one. */
  private markIfLost(error: unknown): void {
    if (isNotStarted(error)) this.markLost();
  }

  private markLost(): void {
    if (this.lost) return;
    this.lost = true;
    for (const callback of this.whenLost) callback();
  }

  /** Runs the work within its time limit, and converts any error into a StepError. */
  private async withinLimits<T>(options: ExecOptions, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const seconds = options.timeoutSeconds ?? DEFAULT_TIMEOUT_SECONDS;
    try {
      return await within({ signal: options.signal, seconds }, work);
    } catch (error) {
      if (error instanceof StepError) throw error;
      this.markIfLost(error);
      const parts = { machine: this.machine, step: options.step ?? 'running a command' };
      throw new StepError({ ...parts, ...explainFailure(error, options.signal, this.lost, this.connection) });
    }
  }

  private closedSocket(path: string, step: string): StepError {
    const user = this.connection.user ?? DEFAULT_USER;
    const cause = `no process listens at ${path}, or user ${user} may not open it`;
    return new StepError({ machine: this.machine, step, kind: 'unreachable', cause });
  }
}
