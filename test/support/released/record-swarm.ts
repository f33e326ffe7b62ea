/**
 * Records an environment of a release on three simulated machines: its state, its file, its swarm and a backup. The
 * folder test/released/<commit>/<name> has a settings.yaml with a stack of the same name. That stack is released three times,
 * with VERSION from 1 to 3, and gets a secret `password`. Its services write what files.yaml says. The workers join
 * after the first release, so all data is on n1, which no test removes or switches off.
 * Usage: `tools/run node --import tsx test/support/released/record-swarm.ts <commit> <name> <folder with a checkout>`
 */
import * as fs from 'node:fs';
import * as path from 'node:path';
import { parse } from 'yaml';
import '../../../tools/scripts-as-text';
import { generateKey } from '../../unit/ssh/server';
import { REPOSITORY_PASSWORD } from '../hosts/backup-root';
import { DOCKER_ROOT } from '../simulation/data/volumes';
import { simulatedEnvironment, type SimulatedNode } from '../simulation/environment';
import { Lan } from '../simulation/lan';
import { DOCKER, type SimulatedMachine } from '../simulation/machines/machine';
import { stored } from '../simulation/restore';
import { Simulation } from '../simulation/simulation';
import { POPULAR_IMAGES } from '../stacks/popular-images';
import { type ContainerFiles, RELEASED } from './fixtures';
import { writeInContainers } from './machines';
import { Project } from './project';
import { recordBackup } from './record-backup';

const NODES = new Map<string, SimulatedNode>([
  ['n1', { role: 'manager' }],
  ['n2', { role: 'worker' }],
  ['n3', { role: 'worker' }],
]);
const KEY_FILE = 'id_ed25519';
const IMAGES = Object.fromEntries(
  POPULAR_IMAGES.map(({ image, volumes, env }) => {
    return [image, { Volumes: Object.fromEntries(volumes.map((volume) => [volume, {}])), Env: env }];
  }),
);

/** A restored container gets a new volume in place of one with such a name. */
const UNNAMED = /\b[\da-f]{64}\b/;

async function main([release = '', name = '', root = '']: string[]): Promise<void> {
  const folder = path.join(RELEASED, release, name);
  fs.cpSync(folder, path.join(root, 'test/released', release, name), { recursive: true });
  const settings = parse(fs.readFileSync(path.join(folder, 'settings.yaml'), 'utf8')) as {
    stacks: Record<string, object>;
  };
  const containerFiles = parse(fs.readFileSync(path.join(folder, 'files.yaml'), 'utf8')) as ContainerFiles;
  const simulation = new Simulation();
  simulation.addMachines(NODES.size);
  for (const [image, config] of Object.entries(IMAGES)) simulation.imageConfigs.set(image, config);
  // Simulated machines can't download from Docker's own repository.
  for (const machine of simulation.machines) machine.installed = DOCKER;
  simulation.machine('n1').files.makeFolder('/srv/reports');
  const hostKeys = Object.fromEntries([...NODES.keys()].map((node) => [node, generateKey()]));
  const lan = await new Lan(simulation).connect(hostKeys);

  const variables = { PULUMI_CONFIG_PASSPHRASE_FILE: path.join(RELEASED, release, 'passphrase') };
  const project = new Project(`e2e-${name}`, { root, variables });
  fs.writeFileSync(project.file(KEY_FILE), lan.clientKey.private, { mode: 0o600 });
  await project.pulumi('stack', 'init', '--secrets-provider', 'passphrase');
  // The last run changes nothing.
  for (const VERSION of ['1', '2', '3', '3']) {
    const stacks = { [name]: { ...settings.stacks[name], variables: { VERSION } } };
    const nodes = VERSION === '1' ? new Map([...NODES].slice(0, 1)) : NODES;
    const environment = { ...simulatedEnvironment(lan.machines, KEY_FILE, nodes), ...settings, stacks };
    await project.configure(environment, {
      [`stacks.${name}.secrets.password`]: 'of a test',
      'backup.password': REPOSITORY_PASSWORD,
    });
    await project.run('up');
    writeInContainers(simulation, containerFiles);
  }

  const servers = Object.fromEntries(lan.machines.map(({ name, port }) => [name, { port, hostKey: hostKeys[name] }]));
  const volumes = Object.fromEntries(
    simulation.machines.map(({ name, volumes }) => [
      name,
      [...volumes.values()].filter(({ Name }) => !UNNAMED.test(Name)),
    ]),
  );
  const files = Object.fromEntries(simulation.machines.map((machine) => [machine.name, filesOfVolumes(machine)]));
  const compose = fs.readFileSync(path.join(folder, 'compose.yaml'), 'utf8');
  const imageConfigs = Object.fromEntries(
    Object.entries(IMAGES).filter(([image]) => compose.includes(`image: ${image}\n`)),
  );
  const swarm = { servers, volumes, files, imageConfigs, containerFiles, ...stored(simulation) };
  fs.writeFileSync(path.join(folder, 'swarm.json'), `${JSON.stringify(swarm)}\n`);
  fs.writeFileSync(path.join(folder, 'state.json'), await project.pulumi('stack', 'export'));
  const file = `Pulumi.${project.stack}.yaml`;
  fs.copyFileSync(project.file(file), path.join(folder, file));
  await recordBackup(release, name, root);
  await lan.close();
  project.remove();
}

/** Returns the content of each file in a machine's volumes, and of the markers beside them, by its path. */
function filesOfVolumes({ files }: SimulatedMachine): Record<string, string | undefined> {
  const paths = files.list().filter((file) => file.startsWith(`${DOCKER_ROOT}/volumes/`) && !UNNAMED.test(file));
  return Object.fromEntries(paths.map((file) => [file, files.read(file)]));
}

void main(process.argv.slice(2));
