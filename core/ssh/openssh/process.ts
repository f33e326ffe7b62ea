/**
 * Runs this computer's `ssh` for one login, with a private temporary folder for its control socket and files.
 * A shell script (SUPERVISE) ends ssh and removes the folder when `stop` is called, or when this Node.js process dies.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { pause, whenAborted } from '../../time-limit';
import { type Connection } from '../connection';
import { type Attempt } from '../link';
import { Output } from '../output';
import { ASKPASS, CONTROL, KNOWN_HOSTS, type SshInvocation } from './arguments';
import { failureIn, hasProvenHostKey } from './messages';
import { SUPERVISE } from './scripts';

const POLL_SECONDS = 0.01;
/** Seconds to wait for the rest of ssh's error output after its exit: a ProxyCommand may keep the pipe open. */
const LAST_OUTPUT_SECONDS = 0.5;
const LOG_BYTES = 64 * 1024;

export class SshProcess {
  readonly controlPath: string;
  private readonly folder = mkdtempSync(path.join(temporaryFolder(), 'swarm-ssh-'));
  private readonly files: string[];
  private readonly child: ChildProcess;
  private readonly stderr: Output;
  private readonly closed: Promise<void>;
  private isLoggedIn = false;
  private hasExited = false;

  constructor(
    private readonly connection: Connection,
    private readonly attempt: Pick<Attempt, 'signal' | 'onMessage'>,
    planFor: (folder: string) => SshInvocation,
  ) {
    const plan = planFor(this.folder);
    this.controlPath = path.join(this.folder, CONTROL);
    this.files = Object.entries(plan.files).map(([name, content]) => {
      const file = path.join(this.folder, name);
      writeFileSync(file, content, { mode: name === ASKPASS ? 0o700 : 0o600 });
      return file;
    });
    let hasOtherKey = false;
    this.stderr = new Output(LOG_BYTES, (line) => {
      // The user sees what ssh prints until the login, but nothing from this warning on: its advice is about the
      // temporary known_hosts, and the error of the connection has the right fix.
      hasOtherKey ||= line.includes('REMOTE HOST IDENTIFICATION HAS CHANGED');
      // ssh draws a box around its warnings with lines of `@`.
      const hasText = /[^\s@]/.test(line);
      if (!this.isLoggedIn && !hasOtherKey && hasText) attempt.onMessage?.(line);
    });
    // Detached, so that ssh has no terminal to ask on, and survives Ctrl-C: a step may need the connection to finish.
    this.child = spawn('/bin/sh', ['-c', SUPERVISE, 'sh', this.folder, ...plan.arguments], {
      env: { ...process.env, ...plan.variables },
      stdio: ['ignore', 'ignore', 'pipe', 'pipe'],
      detached: true,
    });
    this.closed = this.watch();
  }

  /**
   * Waits until ssh has logged in, which its control socket shows. Then removes the files with keys and passwords.
   * @returns a connection to its control socket
   * @throws OpenSshError if it ends instead; the signal's reason
   */
  async loggedIn(): Promise<Socket> {
    const { signal } = this.attempt;
    while (!existsSync(this.controlPath) && !this.hasExited) await pause(POLL_SECONDS, signal);
    if (this.hasExited) {
      await this.waitForLastOutput();
      throw failureIn(this.log(), this.connection);
    }
    this.isLoggedIn = true;
    for (const file of this.files) if (path.basename(file) !== KNOWN_HOSTS) rmSync(file, { force: true });
    const socket = connect(this.controlPath);
    whenAborted(signal, () => socket.destroy());
    return socket;
  }

  /** Returns what ssh has printed. */
  log(): string {
    return this.stderr.text();
  }

  hasProvenHostKey(): boolean {
    return hasProvenHostKey(this.log());
  }

  knownHosts(): string {
    return readFileSync(path.join(this.folder, KNOWN_HOSTS), 'utf8');
  }

  /** Resolves when the folder is gone and ssh has been told to end. */
  async stop(): Promise<void> {
    this.lifeline?.end();
    await this.closed;
  }

  /** File descriptor 3 of the script SUPERVISE, which cleans up when it closes. Missing if no process has started. */
  private get lifeline(): Socket | undefined {
    return (this.child.stdio as unknown[] | undefined)?.[3] as Socket | undefined;
  }

  /** Collects the error output of ssh. Resolves when the lifeline has closed, or the process has failed to start. */
  private watch(): Promise<void> {
    const { child } = this;
    child.stderr?.on('data', (chunk: Buffer) => {
      this.stderr.write(chunk);
    });
    child.once('exit', () => (this.hasExited = true));
    return new Promise((resolve) => {
      const end = (): void => {
        child.stderr?.destroy();
        rmSync(this.folder, { recursive: true, force: true });
        resolve();
      };
      child.on('error', (error) => {
        this.stderr.write(Buffer.from(error.message));
        this.hasExited = true;
        end();
      });
      this.lifeline
        ?.on('error', () => undefined)
        .once('close', end)
        .resume();
    });
  }

  private async waitForLastOutput(): Promise<void> {
    const deadline = Date.now() + LAST_OUTPUT_SECONDS * 1000;
    while (this.child.stderr?.readable && Date.now() < deadline) await pause(POLL_SECONDS);
  }
}

/**
 * Returns the system's temporary folder, or /tmp if its path is long or has unusual characters. The path of a socket
 * has at most 103 bytes on macOS, of which our names and ssh's temporary suffix take 42.
 */
function temporaryFolder(): string {
  return /^[\w./-]{1,60}$/.test(tmpdir()) ? tmpdir() : '/tmp';
}
