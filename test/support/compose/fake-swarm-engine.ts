/** Simulates a manager's engine for `docker stack deploy`, and records the objects that docker creates. */
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createHttpServer } from '../http-server';
import { program } from './docker-cli';

/** A POST request, such as to `/networks/create`. */
export interface Posted {
  path: string;
  query: Record<string, string>;
  body: { Name?: string; [more: string]: unknown };
}

/** A registry's data about an image. */
export interface Distribution {
  Descriptor: { digest: string };
  Platforms?: { architecture: string; os: string }[];
}

interface Existing {
  /** The registry's images by name. */
  distributions?: Readonly<Record<string, Distribution>>;
  /** In the format of the Engine API. */
  services?: readonly object[];
  networks?: readonly { Name: string }[];
}

export class FakeSwarmEngine {
  readonly posted: Posted[] = [];
  private readonly folder = mkdtempSync(join(tmpdir(), 'fake-engine-'));
  private readonly server: Server;

  constructor(private readonly existing: Existing = {}) {
    this.server = createHttpServer((request, body, response) => {
      this.answer(request, body.toString(), response);
    });
  }

  /** Runs the docker command with this engine. @throws Error with its output */
  async docker(args: string[], stdin: string): Promise<void> {
    await new Promise<void>((resolve) => this.server.listen(join(this.folder, 'socket'), resolve));
    const child = spawn(program, ['--host', `unix://${this.folder}/socket`, ...args], {
      env: { PATH: process.env.PATH, HOME: this.folder },
    });
    const printed: Buffer[] = [];
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (data: Buffer) => printed.push(data));
    child.stdin.end(stdin);
    const code = await new Promise((resolve) => child.once('close', resolve));
    if (code !== 0) throw new Error(Buffer.concat(printed).toString());
  }

  close(): void {
    this.server.closeAllConnections();
    this.server.close();
    rmSync(this.folder, { recursive: true, force: true });
  }

  private answer(request: IncomingMessage, text: string, response: ServerResponse): void {
    const { pathname, searchParams } = new URL(request.url ?? '/', 'http://docker');
    const path = decodeURIComponent(pathname.replace(/^\/v[\d.]+/, ''));
    response.setHeader('Api-Version', '1.45').setHeader('Content-Type', 'application/json');
    if (request.method === 'POST') {
      const body = JSON.parse(text) as Posted['body'];
      this.posted.push({ path, query: Object.fromEntries(searchParams), body });
      response.writeHead(path.endsWith('/create') ? 201 : 200).end(JSON.stringify({ ID: 'new', Id: 'new' }));
      return;
    }
    const filters = JSON.parse(searchParams.get('filters') ?? '{}') as { name?: Record<string, boolean> };
    const found = this.found(path, Object.keys(filters.name ?? {}));
    if (found === undefined) response.writeHead(404).end(JSON.stringify({ message: `${path} not found` }));
    else response.end(JSON.stringify(found));
  }

  /** Returns the answer to a GET request. Networks, configs and secrets with any requested name exist. */
  private found(path: string, names: string[]): unknown {
    const { distributions = {}, services = [], networks = [] } = this.existing;
    const [, kind = '', name = ''] = /^\/(\w+)\/(.+)$/.exec(path) ?? [];
    if (path === '/_ping') return 'OK';
    if (path === '/info') return { Swarm: { ControlAvailable: true, LocalNodeState: 'active' } };
    if (path === '/services') return services;
    if (path === '/networks') return networks;
    if (path === '/configs' || path === '/secrets') return names.map((Name) => ({ ID: idOf(Name), Spec: { Name } }));
    if (kind === 'networks') return { Id: idOf(name), Name: name, Scope: 'swarm' };
    if (kind === 'distribution') return distributions[name.replace(/\/json$/, '')];
    return undefined;
  }
}

export function idOf(name: string): string {
  return `id-of-${name}`;
}
