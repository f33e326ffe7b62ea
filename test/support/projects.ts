/** Several Pulumi projects in the folders of one installation of the package. They share a backend, but no passphrase. */
import { cpSync, mkdirSync, symlinkSync } from 'node:fs';
import * as path from 'node:path';
import { parse, stringify } from 'yaml';
import type { Installation, Result } from './installation';
import { projectRoot } from './plugin';

export class ProjectFolder {
  constructor(
    private readonly installation: Installation,
    readonly name: string,
    private readonly variables: Record<string, string> = {},
  ) {}

  /** Creates the project with the program that `init` writes. */
  create(): this {
    const { folder } = this.installation;
    mkdirSync(path.join(folder, 'backend'), { recursive: true });
    const providers = [{ name: 'swarm', path: '.' }];
    const backend = { url: `file://${folder}/backend` };
    this.write('Pulumi.yaml', stringify({ name: this.name, runtime: 'nodejs', plugins: { providers }, backend }));
    this.write('index.js', "module.exports = require('pulumi-swarm/program.js');\n");
    this.write('package.json', '{}');
    const plugin = 'pulumi-resource-swarm';
    cpSync(path.join(projectRoot, 'examples/guests/shop', plugin), path.join(folder, this.name, plugin));
    symlinkSync('../node_modules', path.join(folder, this.name, 'node_modules'));
    return this;
  }

  write(file: string, text: string): void {
    this.installation.write(path.join(this.name, file), text);
  }

  /** Writes an environment's settings, and keeps what Pulumi has added to its file. */
  configure(environment: string, settings: object): void {
    const file = `Pulumi.${environment}.yaml`;
    let others = {};
    try {
      others = parse(this.installation.read(path.join(this.name, file))) as object;
    } catch {
      // The environment is new.
    }
    this.write(file, stringify({ ...others, config: { 'swarm:environment': settings } }));
  }

  /** Runs the package's command. */
  command(line: string, variables: Record<string, string> = {}): Promise<Result> {
    return this.shell(`node_modules/.bin/pulumi-swarm ${line}`, variables);
  }

  pulumi(line: string, variables: Record<string, string> = {}): Promise<Result> {
    return this.shell(`pulumi ${line} --non-interactive`, variables);
  }

  private shell(line: string, variables: Record<string, string>): Promise<Result> {
    const own = { PULUMI_CONFIG_PASSPHRASE: `of ${this.name}`, ...this.variables, ...variables };
    return this.installation.run('sh', ['-c', `cd ${this.name} && exec ${line}`], own);
  }
}

/** @returns all that was printed @throws Error with that text, if the command has failed */
export async function succeeding(running: Promise<Result>): Promise<string> {
  const { status, text } = await running;
  if (status !== 0) throw new Error(text);
  return text;
}

/** @returns all that was printed @throws Error with that text, if the command has succeeded */
export async function failing(running: Promise<Result>): Promise<string> {
  const { status, text } = await running;
  if (status === 0) throw new Error(`it has succeeded:\n${text}`);
  return text;
}
