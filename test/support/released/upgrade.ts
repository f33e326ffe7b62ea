/** A project that a released package brings up on two lab machines, with a database, the site shop.test and backups. */
import { readFileSync } from 'node:fs';
import * as path from 'node:path';
import { parseDocument } from 'yaml';
import { databaseBackup } from '../probes/database';
import type { LabMachines } from '../existing';
import { pushCurrentCaddy } from '../https/swarm';
import { Installation } from '../installation';
import { labKeyFile } from '../lab';
import { projectRoot } from '../plugin';
import { checkOut } from './check-out';

const FILE = 'Pulumi.production.yaml';

export class UpgradedProject extends Installation {
  constructor(private readonly machines: LabMachines) {
    super();
  }

  /** Runs the installed command. @returns its output @throws Error unless it exits with 0 */
  readonly succeed = async (...args: string[]): Promise<string> => {
    const { status, text } = await this.command(args);
    if (status !== 0) throw new Error(text);
    return text;
  };

  /**
   * Boots the machines, installs the package of a commit, and writes the environment file.
   * @param site settings of the stack `site`, whose service `web` listens on port 8080
   * @param more further settings of the environment
   */
  async create(commit: string, site: object, more: object = {}): Promise<void> {
    const { machines } = this;
    await machines.start();
    const release = checkOut(commit, path.dirname(this.folder));
    await Promise.all([machines.boot(1, 2), this.pack(release).then(({ file }) => this.install(file))]);
    await this.succeed('init', '--managers', machines.get(1).address);
    this.write('shop.yaml', readFileSync(path.join(projectRoot, 'test/support/compose/database.yaml'), 'utf8'));
    const settings = {
      ssh: { privateKeyFile: labKeyFile },
      nodes: [machines.node(1, 'manager'), machines.node(2, 'worker')],
      engine: { daemon: { 'insecure-registries': ['registry.lab:5000'] } },
      stacks: { shop: { compose: 'shop.yaml' }, site },
      https: { issuer: 'internal', image: await pushCurrentCaddy(machines), sites: { 'shop.test': 'site_web:8080' } },
      backup: databaseBackup(machines.get(1)),
      ...more,
    };
    const file = parseDocument(this.read(FILE));
    for (const [key, value] of Object.entries(settings)) file.setIn(['config', 'swarm:environment', key], value);
    this.write(FILE, file.toString());
  }

  /** Replaces the released package by the package of this working tree. */
  async upgrade(): Promise<void> {
    await this.install((await this.pack()).file);
    const changelog = readFileSync(path.join(projectRoot, 'CHANGELOG.md'), 'utf8');
    expect(this.read('node_modules/pulumi-swarm/CHANGELOG.md')).toBe(changelog);
  }

  /** Runs the command, and lists the services that lose a running task meanwhile. */
  async restartedBy(...args: string[]): Promise<string[]> {
    const before = await this.runningTasks();
    expect(before).not.toEqual([]);
    process.stderr.write(await this.succeed(...args));
    const after = await this.runningTasks();
    const ended = before.filter((task) => !after.includes(task));
    return [...new Set(ended.map((task) => task.replace(/\..*/, '')))].sort();
  }

  /** Returns `shop_db.1 <id>` for each running task. */
  private runningTasks(): Promise<string[]> {
    const list = "docker service ps $(docker service ls -q) -f desired-state=running --format '{{.Name}} {{.ID}}'";
    return this.machines.run(1, list);
  }
}
