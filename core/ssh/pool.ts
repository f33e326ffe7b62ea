/** Shares one SSH connection per machine. */
import { createHash } from 'node:crypto';
import { messageOf, StepError } from '../errors';
import { isRecord } from '../records';
import { untilAborted } from '../time-limit';
import { builtIn } from './built-in';
import { type Connection, usesOpenSsh } from './connection';
import { type PublicHostKey } from './keys/host-key';
import { type Attempt, type Link, type SshDialer } from './link';
import { openSsh } from './openssh';
import { type GetOptions, withRetries } from './retries';
import { SshConnection } from './session';

export type { GetOptions } from './retries';

/** With two missed answers, a dead machine is noticed after 30 s. */
const DEFAULT_KEEPALIVE_SECONDS = 10;

export interface PoolOptions {
  /**
   * Seconds between keepalive messages; the connection is closed after three times as long without an answer. Default
   * 10.
   */
  keepaliveSeconds?: number;
}

/** A connection that is open or being opened, and the callers that wait for it. */
interface Entry {
  connection: Promise<SshConnection>;
  waiting: Set<GetOptions>;
  attempt: AbortController;
  isOpen?: true;
}

/**
 * Keeps a connection to each machine while the process runs. After a connection is lost, the next `get` opens a new
 * one.
 */
export class ConnectionPool {
  private readonly entries = new Map<string, Entry>();
  private readonly keepaliveSeconds: number;
  private closed = false;

  constructor(options: PoolOptions = {}) {
    this.keepaliveSeconds = options.keepaliveSeconds ?? DEFAULT_KEEPALIVE_SECONDS;
  }

  /**
   * Returns the connection to a machine, and opens it if there is none. Concurrent callers share it; the attempt ends
   * when all of them have aborted.
   * @param machine its name, for messages
   * @throws StepError with the cause
   */
  async get(machine: string, connection: Connection, options: GetOptions = {}): Promise<SshConnection> {
    if (this.closed) throw new Error(`${machine}: all connections have been closed`);
    const key = keyOf(machine, connection);
    const entry = this.entries.get(key) ?? this.open(key, machine, connection);
    const waiter = { ...options };
    entry.waiting.add(waiter);
    try {
      return await untilAborted(options.signal, entry.connection);
    } catch (error) {
      // The last waiting caller ends an unfinished attempt. An open connection stays, as other callers may use it.
      if (entry.waiting.size === 1 && !entry.isOpen) this.abandon(key, entry, error);
      if (error instanceof StepError) throw error;
      throw new StepError({
        subject: machine,
        step: 'connecting over SSH',
        code: 'cancelled',
        cause: messageOf(error),
      });
    } finally {
      entry.waiting.delete(waiter);
    }
  }

  /** Returns true if {@link get} needs no login. */
  isOpen(machine: string, connection: Connection): boolean {
    return this.entries.get(keyOf(machine, connection))?.isOpen ?? false;
  }

  /**
   * Returns the host key that a machine shows, in wire format, without logging in there. Logs in to its jump host.
   * @param known the key to ask for first
   * @throws StepError with the cause
   */
  async hostKeyOf(
    machine: string,
    connection: Connection,
    options: GetOptions = {},
    known?: PublicHostKey,
  ): Promise<Buffer> {
    return this.dial(machine, connection, options, (client, attempt) => client.readHostKey(connection, attempt, known));
  }

  /** Closes all connections and ends all attempts. */
  async close(): Promise<void> {
    this.closed = true;
    const entries = [...this.entries.values()];
    this.entries.clear();
    await Promise.all(
      entries.map(async ({ connection, attempt }) => {
        attempt.abort(new Error('all connections are being closed'));
        await connection.then(
          (open) => open.close(),
          () => undefined,
        );
      }),
    );
  }

  private open(key: string, machine: string, connection: Connection): Entry {
    const waiting = new Set<GetOptions>();
    const attempt = new AbortController();
    const onRetry = (message: string): void => {
      for (const { onRetry } of waiting) onRetry?.(message);
    };
    const entry: Entry = { connection: this.connect(machine, connection, attempt.signal, onRetry), waiting, attempt };
    this.entries.set(key, entry);
    const forget = (): void => {
      this.forget(key, entry);
    };
    entry.connection.then((open) => {
      entry.isOpen = true;
      // The connection opened just after its last caller had aborted.
      if (attempt.signal.aborted) void open.close();
      else open.onceClosed(forget);
    }, forget);
    return entry;
  }

  /** Ends an attempt that no caller waits for. The next caller starts a new one. */
  private abandon(key: string, entry: Entry, reason: unknown): void {
    this.forget(key, entry);
    entry.attempt.abort(reason);
  }

  private forget(key: string, entry: Entry): void {
    if (this.entries.get(key) === entry) this.entries.delete(key);
  }

  private async connect(
    machine: string,
    connection: Connection,
    signal: AbortSignal,
    onRetry: (message: string) => void,
  ): Promise<SshConnection> {
    const logIn = (options: GetOptions): Promise<Link> =>
      this.dial(machine, connection, options, (client, attempt) => client.logIn(connection, attempt));
    return new SshConnection(machine, connection, await logIn({ signal, onRetry }), (again) =>
      logIn({ signal: again }),
    );
  }

  /**
   * Runs `work`, with retries, with the SSH client that the connection asks for. Logs in to the jump host first, so
   * that a failure there is reported as the jump host's, and not as the machine's.
   */
  private async dial<T>(
    machine: string,
    connection: Connection,
    options: GetOptions,
    work: (client: SshDialer, attempt: Attempt) => Promise<T>,
  ): Promise<T> {
    const isOpenSsh = usesOpenSsh(connection);
    // If the machine uses this computer's `ssh`, so does its jump host: ssh can't go through a login of ssh2.
    const proxy = connection.proxy && { ...connection.proxy, ...(isOpenSsh && { client: connection.client }) };
    if (proxy) await this.jumpHost(machine, proxy, options);
    const { keepaliveSeconds } = this;
    const onMessage = (message: string): void => options.onRetry?.(`${machine}: ${message}`);
    return withRetries(machine, connection, options, async (signal) => {
      // Gets the connection again for each attempt, because it may have been lost.
      const jumpHost = proxy && (await this.jumpHost(machine, proxy, { ...options, signal })).link;
      return work(isOpenSsh ? openSsh : builtIn, { signal, keepaliveSeconds, jumpHost, onMessage });
    });
  }

  /** Connects to a jump host, shared by all machines behind it. Its errors name the machine that needs it. */
  private async jumpHost(machine: string, proxy: Connection, options: GetOptions): Promise<SshConnection> {
    try {
      return await this.get(`jump host ${proxy.host}`, proxy, options);
    } catch (error) {
      if (!(error instanceof StepError)) throw error;
      throw new StepError({ ...error.parts, subject: machine, step: `connecting to its jump host ${proxy.host}` });
    }
  }
}

/** Returns a hash of all fields, so that no secret stays in memory as a key. */
function keyOf(machine: string, connection: Connection): string {
  const fields = JSON.stringify([machine, connection], (_key, value: unknown) =>
    isRecord(value) ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))) : value,
  );
  return createHash('sha256').update(fields).digest('hex');
}
