/** A project with the packed package and the settings of `init`, on the manager node1 and the worker node2. */
import * as path from 'node:path';
import { parseDocument } from 'yaml';
import type { LabMachines } from '../existing';
import { Installation, type Result } from '../installation';
import { lab, labKeyFile } from '../lab';
import { checkOut } from '../released/check-out';
import { labImage } from './stack-trial';

const FILE = 'Pulumi.production.yaml';

export const UP = 'npx pulumi-swarm up';
export const PLAIN_UP = 'eval "$(npx pulumi-swarm env)" && pulumi up --stack production --yes --skip-preview';

/** The `VOLUME` of PostgreSQL 17, and the folder above it, which is the `VOLUME` of 18. */
export const DATA = '/var/lib/postgresql/data';
export const ABOVE = '/var/lib/postgresql';

export const ON_MANAGER = { placement: { constraints: ['node.role == manager'] } };

/** Returns a service of a compose file. Another `release` replaces its task. */
export function postgres(more: object = {}, release = 1): object {
  const environment = { POSTGRES_PASSWORD: 'of a test', RELEASE: String(release) };
  return { image: labImage('postgres:17'), environment, ...more };
}

export class PostgresProject extends Installation {
  /** @param numbers of the machines to boot */
  constructor(
    private readonly machines: LabMachines,
    private readonly numbers = [1, 2],
  ) {
    super();
  }

  /** Boots the machines, and creates the project. @param commit of the package; default: the working tree */
  async create(commit?: string): Promise<void> {
    const { machines } = this;
    await lab(['prepare', 'postgres'], {});
    await machines.start();
    const tree = commit === undefined ? undefined : checkOut(commit, path.dirname(this.folder));
    await Promise.all([machines.boot(...this.numbers), this.pack(tree).then(({ file }) => this.install(file))]);
    await this.succeed(`npx pulumi-swarm init --managers ${machines.get(1).address}`);
    this.set(['ssh'], { privateKeyFile: labKeyFile });
    this.set(['engine'], { daemon: { 'insecure-registries': ['registry.lab:5000'] } });
    this.set(['stacks'], {});
  }

  /** Sets a value below `swarm:environment`. */
  set(keys: readonly string[], value: unknown): void {
    const file = parseDocument(this.read(FILE));
    file.setIn(['config', 'swarm:environment', ...keys], value);
    this.write(FILE, file.toString());
  }

  setAvailability(manager: string, worker: string): void {
    const nodes = [
      this.machines.node(1, 'manager', { availability: manager }),
      this.machines.node(2, 'worker', { availability: worker }),
    ];
    this.set(['nodes'], nodes);
  }

  setStack(name: string, services: object, volumes: object = {}): void {
    this.write(`${name}.yaml`, JSON.stringify({ services, volumes }));
    this.set(['stacks', name, 'compose'], `${name}.yaml`);
  }

  /** Runs a command line as messages print it, but without npx, which takes another second. */
  type(line: string): Promise<Result> {
    if (process.env.E2E_VERBOSE) process.stderr.write(`\n$ ${line}\n`);
    return this.run('sh', ['-c', line.replaceAll('npx ', 'node_modules/.bin/')]);
  }

  /** @returns the output of a command line @throws Error unless it exits with 0 */
  readonly succeed = async (line: string): Promise<string> => {
    const { status, text } = await this.type(line);
    if (status !== 0) throw new Error(`${line} has failed:\n${text}`);
    return text;
  };

  /** @returns the output of a command line @throws Error if it exits with 0 */
  readonly fail = async (line: string): Promise<string> => {
    const { status, text } = await this.type(line);
    if (status === 0) throw new Error(`${line} has succeeded:\n${text}`);
    return text;
  };

  /** Returns `shop_db.1 node2 <id>` for each task that should run, of the services whose names begin with `prefix`. */
  async tasks(prefix = ''): Promise<string[]> {
    const list = "docker service ps --filter desired-state=running --format '{{.Name}} {{.Node}} {{.ID}}'";
    const tasks = await this.machines.run(1, `docker service ls --quiet | xargs --no-run-if-empty ${list}`);
    return tasks.filter((task) => task.startsWith(prefix)).sort();
  }

  /** Lists the nodes of these tasks, each once. */
  async nodesOf(prefix: string): Promise<string[]> {
    return [...new Set((await this.tasks(prefix)).map((task) => task.split(' ')[1] ?? ''))].filter(Boolean);
  }
}

/** Returns the part of an output that matches. @throws Error with the output if none does */
export function printed(text: string, pattern: RegExp): string {
  const [match] = pattern.exec(text) ?? [];
  if (match === undefined) throw new Error(`no ${String(pattern)} in:\n${text}`);
  return match;
}
