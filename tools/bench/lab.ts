/** The lab and the environment of the benchmark. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { parse, stringify } from 'yaml';
import { devInLab, type EnvironmentConfig } from '../../test/support/labs/e2e-config';
import { lab, labKeyFile, machineSettings, machineUp, type LabMachine } from '../../test/support/lab';
import { run } from './process';

const SUBNET = '10.76.0';
export const labSettings = { LAB: 'bench', LAB_SUBNET: SUBNET };

/** .gitignore excludes environments with this prefix. */
export const environmentName = 'e2e-bench';

/** `dev` without pinning, as the scripts that it is compared with pin nothing. */
export const devConfig: EnvironmentConfig = { ...devInLab(labSettings.LAB, SUBNET), volumes: undefined };
/** Local addresses at which the nodes' published ports answer. */
const endpoints: readonly string[] = devConfig.nodes.map(({ address }) => address.replace(/^\d+/, '127'));

/** Writes an environment file. Pulumi's encryption salt stays, as it is needed to decrypt the state. */
export function writeEnvironmentFile(folder: string, name: string, config: object): void {
  const file = path.join(folder, `Pulumi.${name}.yaml`);
  const written = existsSync(file) ? (parse(readFileSync(file, 'utf8')) as object) : {};
  writeFileSync(file, stringify({ ...written, config: { 'swarm:environment': config } }));
}

export type LabConfig = EnvironmentConfig;

/**
 * Boots machines in parallel, as scripts/by-hand.sh does.
 * @param base what their disks hold, see lab/README.md
 * @param more other settings of the machines
 */
export async function bootMachines(nodes: LabConfig['nodes'], base = 'debian', more = {}): Promise<LabMachine[]> {
  await lab(['network', 'up'], labSettings);
  const settings = { ...labSettings, MACHINE_PORTS: '80 8080', MACHINE_MEMORY: '768', MACHINE_BASE: base, ...more };
  return Promise.all(nodes.map(({ name, address }) => machineUp({ ...settings, ...machineSettings(name, address) })));
}

/** Describes the lab's machines as existing ones, because the npm package can't create them. */
export function withExistingMachines(config: LabConfig, machines: readonly LabMachine[]): LabConfig {
  const nodes = config.nodes.map((node) => {
    const machine = machines.find(({ name }) => name === node.name);
    return { ...node, host: machine?.forward, hostKey: machine?.hostKey };
  });
  return { ...config, machines: { kind: 'existing' }, ssh: { user: 'root', privateKeyFile: labKeyFile }, nodes };
}

/** Changes a label of the last node. */
export function labelled(config: LabConfig, value: string): LabConfig {
  const last = config.nodes.at(-1)?.name;
  const nodes = config.nodes.map((node) => (node.name === last ? { ...node, labels: { bench: value } } : node));
  return { ...config, nodes };
}

/** Adds a sixth node. */
export function withWorker(config: LabConfig): LabConfig {
  return { ...config, nodes: [...config.nodes, { name: 'node6', role: 'worker', address: `${SUBNET}.16` }] };
}

/** The stacks of `dev`. */
export const devStacks: LabConfig['stacks'] = devConfig.stacks;

/** Replaces the stacks. */
export function withStacks(stacks: LabConfig['stacks']): (config: LabConfig) => LabConfig {
  return (config) => ({ ...config, stacks });
}

/** Deletes the lab, whatever state it is in. Quick, and must not be interrupted. */
export async function removeLab(root: string, env: Record<string, string | undefined> = {}): Promise<void> {
  await run('lab/lab', ['down'], { title: 'lab down', cwd: root, env: { ...labSettings, ...env }, limitSeconds: 120 });
}

/** Waits until the services of `home` answer at every node. */
export async function waitForAnswers(root: string, signal: AbortSignal): Promise<void> {
  const options = { title: 'waiting for answers', cwd: root, limitSeconds: 240, signal };
  await run('tools/bench/scripts/wait-for-answers', [...endpoints], options);
}
