/**
 * Records an environment of a release on three simulated machines: its state, its file and its swarm. The folder
 * test/released/<commit>/<name> has a settings.yaml with a stack of the same name. That stack is released three times,
 * with VERSION from 1 to 3, and gets a secret `password`. Its service `database` writes a table.
 * Usage: `tools/run node --import tsx test/support/released/record-swarm.ts <commit> <name> <folder with a checkout>`
 */
import * as fs from 'node:fs';
import * as path from 'node:path';
import { parse } from 'yaml';
import '../../../tools/scripts-as-text';
import { generateKey } from '../../unit/ssh/server';
import { PGDATA } from '../simulation/data/scene';
import { DOCKER_ROOT } from '../simulation/data/volumes';
import { simulatedEnvironment, type SimulatedNode } from '../simulation/environment';
import { Lan } from '../simulation/lan';
import { type SimulatedMachine } from '../simulation/machines/machine';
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
const IMAGES = { 'postgres:17': { Volumes: { [PGDATA]: {} }, Env: [`PGDATA=${PGDATA}`] } };

async function main([release = '', name = '', root = '']: string[]): Promise<void> {
  const folder = path.join(RELEASED, release, name);
  fs.cpSync(folder, path.join(root, 'test/released', release, name), { recursive: true });
  const settings = parse(fs.readFileSync(path.join(folder, 'settings.yaml'), 'utf8')) as {
    stacks: Record<string, object>;
  };
  const simulation = new Simulation();
  simulation.addMachines(NODES.size);
  for (const [image, config] of Object.entries(IMAGES)) simulation.imageConfigs.set(image, config);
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
    simulation.containerOf(`${name}_database`).write(`${PGDATA}/table`, 'rows');
  }

  const servers = Object.fromEntries(lan.machines.map(({ name, port }) => [name, { port, hostKey: hostKeys[name] }]));
  const volumes = Object.fromEntries(simulation.machines.map(({ name, volumes }) => [name, [...volumes.values()]]));
  const files = Object.fromEntries(simulation.machines.map((machine) => [machine.name, filesOfVolumes(machine)]));
  const swarm = { servers, volumes, files, imageConfigs: IMAGES, ...stored(simulation) };
  fs.writeFileSync(path.join(folder, 'swarm.json'), `${JSON.stringify(swarm)}\n`);
  fs.writeFileSync(path.join(folder, 'state.json'), await project.pulumi('stack', 'export'));
  const file = `Pulumi.${project.stack}.yaml`;
  fs.copyFileSync(project.file(file), path.join(folder, file));
  await lan.close();
  project.remove();
}

/** Returns the content of each file in a machine's volumes, and of the markers beside them, by its path. */
function filesOfVolumes({ files }: SimulatedMachine): Record<string, string | undefined> {
  const paths = files.list().filter((file) => file.startsWith(`${DOCKER_ROOT}/volumes/`));
  return Object.fromEntries(paths.map((file) => [file, files.read(file)]));
}

void main(process.argv.slice(2));
