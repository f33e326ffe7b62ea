/**
 * Records an environment of a release on three simulated machines: its state, its file and its swarm. The folder
 * test/released/<commit>/<name> has a settings.yaml with a stack of the same name. That stack is released three times,
 * with VERSION from 1 to 3, and gets a secret `password`.
 * Usage: `tools/run node --import tsx test/support/released/record-swarm.ts <commit> <name> <folder with a checkout>`
 */
import * as fs from 'node:fs';
import * as path from 'node:path';
import { parse } from 'yaml';
import '../../../tools/scripts-as-text';
import { generateKey } from '../../unit/ssh/server';
import { simulatedEnvironment, type SimulatedNode } from '../simulation/environment';
import { Lan } from '../simulation/lan';
import { stored } from '../simulation/restore';
import { Simulation } from '../simulation/simulation';
import { RELEASED } from './fixtures';
import { Project } from './project';

const NODES = new Map<string, SimulatedNode>([
  ['n1', { role: 'manager' }],
  ['n2', { role: 'worker' }],
  ['n3', { role: 'worker' }],
]);
const KEY_FILE = 'id_ed25519';

async function main([release = '', name = '', root = '']: string[]): Promise<void> {
  const folder = path.join(RELEASED, release, name);
  fs.cpSync(folder, path.join(root, 'test/released', release, name), { recursive: true });
  const settings = parse(fs.readFileSync(path.join(folder, 'settings.yaml'), 'utf8')) as {
    stacks: Record<string, object>;
  };
  const simulation = new Simulation();
  simulation.addMachines(NODES.size);
  const hostKeys = Object.fromEntries([...NODES.keys()].map((node) => [node, generateKey()]));
  const lan = await new Lan(simulation).connect(hostKeys);

  const variables = { PULUMI_CONFIG_PASSPHRASE_FILE: path.join(RELEASED, release, 'passphrase') };
  const project = new Project(`e2e-${name}`, { root, variables });
  fs.writeFileSync(project.file(KEY_FILE), lan.clientKey.private, { mode: 0o600 });
  await project.pulumi('stack', 'init', '--secrets-provider', 'passphrase');
  // The last run changes nothing.
  for (const VERSION of ['1', '2', '3', '3']) {
    const stacks = { [name]: { ...settings.stacks[name], variables: { VERSION } } };
    const environment = { ...simulatedEnvironment(lan.machines, KEY_FILE, NODES), ...settings, stacks };
    await project.configure(environment, { [`stacks.${name}.secrets.password`]: 'of a test' });
    await project.run('up');
  }

  const servers = Object.fromEntries(lan.machines.map(({ name, port }) => [name, { port, hostKey: hostKeys[name] }]));
  const volumes = Object.fromEntries(simulation.machines.map(({ name, volumes }) => [name, [...volumes.values()]]));
  fs.writeFileSync(path.join(folder, 'swarm.json'), `${JSON.stringify({ servers, volumes, ...stored(simulation) })}\n`);
  fs.writeFileSync(path.join(folder, 'state.json'), await project.pulumi('stack', 'export'));
  const file = `Pulumi.${project.stack}.yaml`;
  fs.copyFileSync(project.file(file), path.join(folder, file));
  await lan.close();
  project.remove();
}

void main(process.argv.slice(2));
