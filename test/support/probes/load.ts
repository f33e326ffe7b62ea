/** Sends requests continuously, like clients behind a load balancer, and counts the failures. */
import * as http from 'node:http';
import * as https from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';

export interface LoadCount {
  requests: number;
  /** Attempts without an answer, after which another node was tried. */
  detours: number;
  /** Most milliseconds from the start of a request to its answer or failure, including its detours. */
  longestWait: number;
  /**
   * Requests without an answer from any node, or with an incomplete one: their start (Unix time in ms) and the reason.
   */
  failures: { begun: number; why: string }[];
}

export interface ClientSettings {
  /** Timeout in milliseconds after which another node is tried. Default: 2000. */
  timeout?: number;
  /** The authority of HTTPS URLs. */
  ca?: string;
}

/** A node did not answer at all. It may be down, so a load balancer tries the next one. */
class UnreachableError extends Error {}

/** Sends requests to the URLs of a service, beginning with a different one each time. */
export class Load {
  private readonly count: LoadCount = { requests: 0, detours: 0, longestWait: 0, failures: [] };
  private readonly running = new Set<Promise<void>>();
  private stopped = false;
  private readonly loop: Promise<void>;

  /** @param intervalMs time between the starts of two requests */
  constructor(
    private readonly urls: readonly string[],
    intervalMs: number,
    private readonly client: ClientSettings = {},
  ) {
    this.loop = this.askUntilStopped(intervalMs);
  }

  /** Stops, and waits for pending requests. */
  async stop(): Promise<LoadCount> {
    this.stopped = true;
    await this.loop;
    await Promise.all(this.running);
    return this.count;
  }

  private async askUntilStopped(intervalMs: number): Promise<void> {
    for (let first = 0; !this.stopped; first++) {
      const begun = Date.now();
      const request = this.ask(first, begun).finally(() => {
        this.count.longestWait = Math.max(this.count.longestWait, Date.now() - begun);
        this.running.delete(request);
      });
      this.running.add(request);
      await sleep(intervalMs);
    }
  }

  private async ask(first: number, begun: number): Promise<void> {
    this.count.requests++;
    const inTurn = this.urls.map((_url, index) => this.urls[(first + index) % this.urls.length] ?? '');
    let last = '';
    for (const url of inTurn) {
      try {
        await get(url, this.client);
        return;
      } catch (error) {
        last = `${url}: ${String(error)}`;
        if (!(error instanceof UnreachableError)) break;
        this.count.detours++;
      }
    }
    this.count.failures.push({ begun, why: last });
  }
}

/** Uses a new connection for each request, as the routing mesh balances connections. */
async function get(url: string, { timeout = 2000, ca }: ClientSettings): Promise<void> {
  return new Promise((resolve, reject) => {
    const request = (ca === undefined ? http : https).get(url, { agent: false, timeout, ca }, (response) => {
      response.on('error', reject);
      response.on('end', () => {
        if (response.statusCode === 200 && response.complete) resolve();
        else reject(new Error(`answered ${String(response.statusCode)}, ${response.complete ? 'whole' : 'cut off'}`));
      });
      response.resume();
    });
    request.on('timeout', () => request.destroy(new UnreachableError(`no answer within ${timeout} ms`)));
    // The lab's port forwards accept every connection, and close it if the machine doesn't listen on the port.
    request.on('error', (error) => {
      reject(error instanceof UnreachableError ? error : new UnreachableError(error.message));
    });
  });
}
