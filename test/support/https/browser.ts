/** A client in a lab's network that verifies certificates, and tries the next address as browsers do. */
import { type ChildProcess, spawn } from 'node:child_process';
import * as path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

export interface Request {
  url: string;
  /** What DNS would say. */
  addresses: readonly string[];
  method?: string;
  body?: string;
  headers?: Record<string, string>;
  /** Time between connecting and the first byte. */
  delayMs?: number;
}

export interface Answer {
  status?: number;
  headers?: Record<string, string>;
  /** After an upgrade, what came back for a line that was sent. */
  text?: string;
  /** Of the certificate. */
  serial?: string;
  error?: string;
  /** Addresses that took no connection. */
  detours: number;
}

const INTERVAL_MS = 100;

/** How long every other client takes for its handshake: so long that one is always under way at each of three addresses. */
const DISTANT_MS = 700;

export class Browser {
  /** The only authorities that it trusts, PEM. */
  readonly roots: string[] = [];
  private readonly child: ChildProcess;
  private readonly waiting = new Map<number, (answer: Answer) => void>();

  constructor(lab: string) {
    const command = ['netns', 'exec', `lab-${lab}`, process.execPath, path.join(__dirname, 'browser-process.js')];
    this.child = spawn('ip', command, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
    this.child.on('message', ({ id, answer }: { id: number; answer: Answer }) => this.waiting.get(id)?.(answer));
  }

  ask(request: Request): Promise<Answer> {
    return new Promise((resolve) => {
      const id = this.waiting.size;
      this.waiting.set(id, resolve);
      this.child.send({ id, request: { ...request, roots: this.roots } });
    });
  }

  /** Sends ten requests a second during `work`, each on a new connection, beginning with another address each time. */
  async during(request: Request, work: (answers: readonly Answer[]) => Promise<unknown>): Promise<Answer[]> {
    const [answers, pending]: [Answer[], Promise<unknown>[]] = [[], []];
    const end = new AbortController();
    const done = work(answers).finally(() => {
      end.abort();
    });
    done.catch(() => undefined);
    while (!end.signal.aborted) {
      const first = pending.length % request.addresses.length;
      const addresses = [...request.addresses.slice(first), ...request.addresses.slice(0, first)];
      const delayMs = pending.length % 2 === 0 ? 0 : DISTANT_MS;
      pending.push(this.ask({ ...request, addresses, delayMs }).then((answer) => answers.push(answer)));
      await sleep(INTERVAL_MS);
    }
    await Promise.all([done, ...pending]);
    return answers;
  }

  close(): void {
    this.child.kill();
  }
}
