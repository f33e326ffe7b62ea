/** Simulates the parts of the GitHub and GitLab APIs that command/review/forge.ts uses, with comments and issues. */
import { once } from 'node:events';
import { type Server } from 'node:http';
import { type AddressInfo } from 'node:net';
import { createHttpServer } from '../http-server';

export interface Entry {
  id: number;
  title?: string;
  body: string;
  isOpen: boolean;
}

interface Fields {
  title?: string;
  body?: string;
  description?: string;
  state?: string;
  state_event?: string;
}

export class FakeForge {
  readonly comments: Entry[] = [];
  readonly issues: Entry[] = [];
  /** States by number, such as `open`. */
  readonly pullRequests = new Map<number, string>();
  /** All requests, such as `POST /repos/o/r/issues`. */
  readonly requests: string[] = [];
  readonly logins = new Set<string>();
  private readonly server: Server;

  constructor() {
    this.server = createHttpServer((request, body, response) => {
      const { method = '', url = '', headers } = request;
      const { pathname, searchParams } = new URL(url, 'http://forge');
      this.requests.push(`${method} ${pathname}`);
      this.logins.add(String(headers.authorization ?? headers['private-token']));
      const list = /(notes|comments)(\/\d+)?$/.test(pathname) ? this.comments : this.issues;
      const answer = (value: unknown): void => {
        response.setHeader('content-type', 'application/json').end(JSON.stringify(value));
      };
      const pullRequest = /(?:pulls|merge_requests)\/(\d+)$/.exec(pathname)?.[1];
      if (pullRequest !== undefined) {
        const state = this.pullRequests.get(Number(pullRequest));
        if (state === undefined) response.statusCode = 404;
        answer({ state });
        return;
      }
      if (method === 'GET') {
        const [size = 0, page = 0] = ['per_page', 'page'].map((name) => Number(searchParams.get(name)));
        const open = list.filter(({ isOpen }) => isOpen);
        answer(
          open.slice((page - 1) * size, page * size).map((entry) => ({ ...entry, number: entry.id, iid: entry.id })),
        );
        return;
      }
      const number = Number(/\/(\d+)$/.exec(pathname)?.[1] ?? 0);
      answer(change(list, method === 'POST' ? 0 : number, JSON.parse(body.toString()) as Fields));
    });
  }

  async start(): Promise<string> {
    this.server.listen(0, '127.0.0.1');
    await once(this.server, 'listening');
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  stop(): void {
    this.server.close();
    this.server.closeAllConnections();
  }
}

function change(list: Entry[], id: number, { title, body, description, state, state_event }: Fields): Entry {
  const known = list.find((entry) => entry.id === id) ?? { id: list.length + 1, body: '', isOpen: true };
  if (!list.includes(known)) list.push(known);
  if (title !== undefined) known.title = title;
  known.body = body ?? description ?? known.body;
  if (state === 'closed' || state_event === 'close') known.isOpen = false;
  return known;
}
