/**
 * The interface of an SSH client, and helpers for its channels and errors. There are two clients: the package ssh2
 * (built-in/) and this computer's `ssh` (openssh/). The rest of this folder works with either through these types.
 */
import { type Duplex, type Readable } from 'node:stream';
import { untilAborted } from '../time-limit';
import { type Connection } from './connection';
import { type PublicHostKey } from './keys/host-key';

/** Each call is one attempt. Its errors are explained in errors/dial-errors.ts. */
export interface SshDialer {
  logIn(connection: Connection, attempt: Attempt): Promise<Link>;
  /**
   * Returns the host key that a machine shows and proves to own, in wire format, without logging in.
   * @param known the key to ask for first; if the machine doesn't have it, it shows another one
   */
  readHostKey(connection: Connection, attempt: Attempt, known?: PublicHostKey): Promise<Buffer>;
}

export interface Attempt {
  signal: AbortSignal;
  /** Seconds between keepalive messages. */
  keepaliveSeconds: number;
  /** Login at the jump host. Default: a direct connection. */
  jumpHost?: Link;
  /** Called with a message for the user, such as the request to touch a hardware key. */
  onMessage?: (message: string) => void;
}

/** Number of unanswered keepalive messages after which the machine is considered dead. */
export const KEEPALIVE_MISSES = 2;

/** One login, with any number of channels (RFC 4254). */
export interface Link {
  /** Who has logged in. With OpenSSH, its configuration may have chosen the user. */
  readonly user: string;
  /** Socket through which another `ssh` can use this login. Only with OpenSSH. */
  readonly controlPath?: string;
  /**
   * Opens a channel. May also throw instead of calling back. If the machine refuses, the error has the `reason` of
   * RFC 4254, 5.1.
   */
  open(target: ChannelTarget, opened: (error: Error | undefined, channel: Channel) => void): void;
  /** Calls back when the connection has ended, for whatever reason. */
  onceLost(callback: () => void): void;
  close(): Promise<void>;
}

export type ChannelTarget = SessionTarget | { socketPath: string } | { host: string; port: number };

/** A command. On a terminal, its standard error is part of its standard output. */
export interface SessionTarget {
  commandLine: string;
  terminal?: { /** Value of TERM. */ type: string; rows: number; columns: number };
}

/**
 * Standard input and output of a command, or a forwarded connection. Emits `exit` with the exit code, or with null and
 * the name of a signal.
 */
export interface Channel extends Duplex {
  readonly stderr: Readable;
  /** Changes the size of the command's terminal. @param height in pixels, like `width`; 0 if unknown */
  setWindow(rows: number, columns: number, height: number, width: number): void;
  close(): void;
}

/** Handles an open channel. */
export type ChannelHandler<T> = (channel: Channel) => T | Promise<T>;

/**
 * Opens a channel, and returns the result of `use`. A channel that opens after the signal was aborted is closed again.
 * @param use called with the channel before anything else is read: a short command's exit code can arrive in the same
 * packet as the confirmation of the channel, and would be lost without a listener
 * @param onClosed called when the channel has closed, or could not be opened
 */
export function openChannel<T>(
  link: Link,
  target: ChannelTarget,
  signal: AbortSignal | undefined,
  use: ChannelHandler<T>,
  onClosed: () => void = () => undefined,
): Promise<T> {
  const result = new Promise<T>((resolve, reject) => {
    const fail = (error: Error): void => {
      onClosed();
      reject(error);
    };
    try {
      link.open(target, (error, channel) => {
        if (error) {
          fail(error);
          return;
        }
        channel.once('close', onClosed);
        if (signal?.aborted) hangUp(channel);
        else resolve(use(channel));
      });
    } catch (error) {
      fail(error as Error);
    }
  });
  return untilAborted(signal, result);
}

/** Opens a connection from the machine to a socket or a port. */
export function forward(link: Link, target: ChannelTarget, signal?: AbortSignal): Promise<Channel> {
  return openChannel(link, target, signal, (channel) => channel);
}

/**
 * Closes a session without waiting for the other end. Sends no signal, because sshd only delivers signals in some
 * configurations, and not to root. The command fails when it next reads or writes; start a command that must not be
 * interrupted, such as a package manager, detached from the session.
 */
export function hangUp(channel: Channel): void {
  // ssh2 only closes a channel whose data is read.
  channel.resume();
  channel.stderr.resume();
  channel.close();
}

/** The connection was lost before the machine had confirmed a channel. */
export class NotConnectedError extends Error {
  constructor() {
    super('Not connected');
  }
}

/**
 * Returns true if the connection was lost before the command can have started, so that it can safely be run again.
 * Compares messages, because ssh2's errors have no codes.
 */
export function isNotStarted(error: unknown): boolean {
  return error instanceof Error && ['Not connected', 'No response from server'].includes(error.message);
}

/** The message of a client if the machine grants no terminal. The words are those of ssh2. */
export const NO_TERMINAL = 'Unable to request a pseudo-terminal';

/** Returns true if the machine refused to open the channel. */
export function isRefused(error: unknown): boolean {
  return typeof (error as { reason?: unknown }).reason === 'number';
}

/** Reason codes for a channel that can't be opened. RFC 4254, section 5.1. */
const OPEN_FAILURE = { administrativelyProhibited: 1, connectFailed: 2 };

/** Returns true if the configuration of the machine's sshd forbids forwarding. */
export function isProhibited(error: unknown): boolean {
  return (error as { reason?: unknown }).reason === OPEN_FAILURE.administrativelyProhibited;
}

/** Returns true if the machine couldn't connect to the target of a forward. For a socket, also if sshd forbids it. */
export function isConnectFailure(error: unknown): boolean {
  return (error as { reason?: unknown }).reason === OPEN_FAILURE.connectFailed;
}
