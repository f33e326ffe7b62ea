/** The project as `init` writes it, on machines of the lab that have Docker. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { stringify } from 'yaml';
import { type Keys, withValue } from '../../config/file/edit';
import { CONFIG_KEY } from '../../config/file/environment-file';
import { labCache, labKeyFile, type LabMachine } from '../../test/support/lab';
import { bootMachines, devConfig, labSettings, removeLab } from './lab';
import { run, type RunOptions } from './process';
import { type Context } from './ways';

/** The environment that `init` has written in the project. */
export const ENVIRONMENT = 'example';
export const LIMIT_SECONDS = 1800;
const MEMORY_MIB = 1280;

/**
 * Boots one manager and some workers, and removes them afterwards together with the project's state and settings.
 * @param ports to be reached from this computer
 */
export async function withLabProject<T>(
  context: Context,
  { nodes, ports = [] }: { nodes: number; ports?: readonly number[] },
  use: (project: LabProject) => Promise<T>,
): Promise<T> {
  await removeLab(context.root);
  try {
    context.say(`booting ${nodes} machines`);
    const settings = { MACHINE_PORTS: [443, ...ports].join(' '), MACHINE_MEMORY: String(MEMORY_MIB) };
    const machines = await bootMachines(devConfig.nodes.slice(0, nodes), 'docker', settings);
    return await withProject(context, { machines, ports }, use);
  } finally {
    await removeLab(context.root);
  }
}

/** Like {@link withLabProject}, but boots nothing: previews need no machine. */
export async function withProject<T>(
  context: Context,
  { machines, ports = [] }: { machines: readonly LabMachine[]; ports?: readonly number[] },
  use: (project: LabProject) => Promise<T>,
): Promise<T> {
  const original = readFileSync(fileOf(context));
  try {
    return await use(new LabProject(context, machines, ports));
  } finally {
    writeFileSync(fileOf(context), original);
    rmSync(path.join(context.project, '.state'), { recursive: true, force: true });
  }
}

const fileOf = ({ project }: Context): string => path.join(project, `Pulumi.${ENVIRONMENT}.yaml`);

export class LabProject {
  constructor(
    readonly context: Context,
    readonly machines: readonly LabMachine[],
    ports: readonly number[],
  ) {
    const nodes = machines.map(({ name, address, forward, hostKey }, index) => {
      return { name, role: index === 0 ? 'manager' : 'worker', address, host: forward, hostKey };
    });
    this.set(['ssh'], { user: 'root', privateKeyFile: labKeyFile });
    this.set(['nodes'], nodes);
    const allow = ports.map((port) => ({ port }));
    this.set(['hosts', 'firewall', 'allow'], allow);
    this.set(['engine'], { daemon: { 'insecure-registries': ['registry.lab:5000'] } });
    this.set(['stacks'], {});
  }

  /** Changes a value of the environment file. */
  set(keys: Keys, value: unknown): void {
    const file = fileOf(this.context);
    writeFileSync(file, withValue(readFileSync(file, 'utf8'), ['config', CONFIG_KEY, ...keys], value));
  }

  /** Writes a file of the project; an object as YAML. */
  write(file: string, content: string | object): void {
    const target = path.join(this.context.project, file);
    mkdirSync(path.dirname(target), { recursive: true });
    writeFileSync(target, typeof content === 'string' ? content : stringify(content));
  }

  /** Runs `pulumi-swarm`. @returns seconds */
  async command(words: string[], more: Partial<RunOptions> = {}): Promise<number> {
    const { project: cwd, signal } = this.context;
    // The state is in the project's folder, as `init` has it.
    const env = { PULUMI_BACKEND_URL: undefined, PULUMI_CONFIG_PASSPHRASE_FILE: undefined };
    const options = { title: `pulumi-swarm ${words[0]}`, cwd, env, limitSeconds: LIMIT_SECONDS, signal };
    return run('node_modules/.bin/pulumi-swarm', words, { ...options, endWith: 'SIGINT', graceSeconds: 20, ...more });
  }

  /** Runs plain Pulumi. @returns seconds, without those for the settings, which a user's shell has already */
  async pulumi(words: string[], more: Partial<RunOptions> = {}): Promise<number> {
    const { project: cwd, signal } = this.context;
    const lines: string[] = [];
    await this.command(['env'], { onLine: (line) => lines.push(line) });
    const args = ['-c', `${lines.join('\n')}\nexec pulumi "$@"`, 'sh', ...words, '--stack', ENVIRONMENT];
    return run('sh', args, { title: `pulumi ${words[0]}`, cwd, limitSeconds: LIMIT_SECONDS, signal, ...more });
  }

  /** Returns the arguments with which OpenSSH logs in to a machine, such as `node1`. The last one is the destination. */
  sshArguments(name: string): string[] {
    const machine = this.machines.find((one) => one.name === name);
    if (!machine) throw new Error(`the lab has no machine ${name}`);
    const knownHosts = path.join(labCache, 'labs', labSettings.LAB, 'machines', name, 'known_hosts');
    const options = ['IdentitiesOnly=yes', 'BatchMode=yes', `UserKnownHostsFile=${knownHosts}`];
    return ['-i', labKeyFile, ...options.flatMap((option) => ['-o', option]), `root@${machine.forward}`];
  }

  /** Runs a script on a machine in the plain way, with a new login by OpenSSH. @returns seconds */
  async ssh(name: string, script: string, more: Partial<RunOptions> = {}): Promise<number> {
    const options = { title: `ssh ${name}`, limitSeconds: LIMIT_SECONDS, signal: this.context.signal };
    return run('ssh', [...this.sshArguments(name), script], { ...options, ...more });
  }
}
