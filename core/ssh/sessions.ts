/**
 * Opens the sessions of one machine's connection. Each remote command needs a session, and sshd allows only a few in
 * one login. So this file counts them, lets commands wait for a free one, and logs in again where waiting won't help.
 */
import { Failure } from '../errors';
import { pause, untilAborted } from '../time-limit';
import { type ChannelHandler, isRefused, type Link, openChannel, type SessionTarget } from './link';

/**
 * sshd allows 10 sessions per login by default (MaxSessions, sshd_config(5)); two are spared for ended sessions that
 * sshd still counts. Forwards don't count.
 */
const MAX_SESSIONS = 8;
/** Pause before a retry, and the number of attempts, if sshd refuses even the first session. */
const REFUSED = { pauseSeconds: 0.2, tries: 5 };

/**
 * Time limit for opening a socket or starting a stream, or for checking sudo's password. sudo is slow on a busy
 * machine.
 */
export const START_SECONDS = 60;

/** A command ends by itself. A stream, such as a relay to the engine, may last as long as the connection. */
export type SessionKind = 'command' | 'stream';

/** A login and the number of its sessions. */
interface Login extends Record<SessionKind, number> {
  link: Promise<Link>;
}

/**
 * If all sessions are taken, a new command waits until a running command ends. A further login is opened instead for a
 * new stream, and for a command if only streams are running, as a stream may never end.
 */
export class Sessions {
  private readonly logins = new Set<Login>();
  private readonly waiting = new Set<() => void>();
  private readonly closing = new AbortController();
  /** Sessions per login. Lowered when sshd refuses one. */
  private limit = MAX_SESSIONS;

  constructor(
    first: Link,
    private readonly logInAgain: (signal: AbortSignal) => Promise<Link>,
  ) {
    this.logins.add({ link: Promise.resolve(first), command: 0, stream: 0 });
  }

  /**
   * Opens a session, and returns the result of `use`. If sshd refuses twice, its MaxSessions is lower than assumed: the
   * limit drops to the number of sessions that are open, and the caller tries again under that limit. Fails only if
   * sshd keeps refusing while the login has no session at all.
   */
  async open<T>(kind: SessionKind, target: SessionTarget, signal: AbortSignal, use: ChannelHandler<T>): Promise<T> {
    for (let refusals = 0; ;) {
      const login = await this.reserve(kind, signal);
      const release = (): void => {
        login[kind]--;
        this.wake();
      };
      const link = await untilAborted(signal, login.link).catch((error: unknown) => {
        release();
        throw error;
      });
      try {
        return await openChannel(link, target, signal, use, release);
      } catch (error) {
        if (!isRefused(error)) throw error;
        // The first refusal may be for a session that has just ended, and that sshd still counted.
        if (++refusals === 1) continue;
        const openSessions = login.command + login.stream;
        this.limit = Math.min(this.limit, Math.max(openSessions, 1));
        if (openSessions > 0) refusals = 0;
        else if (refusals >= REFUSED.tries)
          throw new Failure({ code: 'sessions-refused', cause: 'the machine refuses new sessions (MaxSessions)' });
        else await pause(REFUSED.pauseSeconds, signal);
      }
    }
  }

  /** Closes all logins but the first, which the caller closes. */
  async close(): Promise<void> {
    this.closing.abort(new Error('the connection is being closed'));
    const [, ...further] = this.logins;
    await Promise.allSettled(further.map(async ({ link }) => (await link).close()));
  }

  private async reserve(kind: SessionKind, signal: AbortSignal): Promise<Login> {
    for (;;) {
      signal.throwIfAborted();
      const logins = [...this.logins];
      const mayWait = kind === 'command' && logins.some(({ command }) => command > 0);
      const free = logins.find(({ command, stream }) => command + stream < this.limit);
      if (free || !mayWait) {
        const login = free ?? this.addLogin();
        login[kind]++;
        return login;
      }
      await untilAborted(signal, new Promise<void>((resolve) => this.waiting.add(resolve)));
    }
  }

  private addLogin(): Login {
    const login: Login = { link: this.logInAgain(this.closing.signal), command: 0, stream: 0 };
    const forget = (): void => void this.logins.delete(login);
    this.logins.add(login);
    login.link.then((link) => {
      link.onceLost(forget);
    }, forget);
    return login;
  }

  private wake(): void {
    for (const resolve of this.waiting) resolve();
    this.waiting.clear();
  }
}
