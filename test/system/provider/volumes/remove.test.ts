/** Removes volumes on a simulated swarm. Kept files are real ones, in a folder that stands for Docker's on every node. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { consequences } from '../../../../command/data/remove-volume';
import { Agreements } from '../../../../core/agreements';
import type { ApiListedContainer } from '../../../../core/docker/types';
import { handoverConfig } from '../../../../core/swarm/releases/data-images';
import { listVolumes } from '../../../../operations/volumes/list';
import { planRemoval, removeCopies, type RemovalRequest } from '../../../../operations/volumes/remove';
import { VolumeSwarm } from '../../../../operations/volumes/swarm';
import type * as simulatedTime from '../../../support/simulated-time';
import { volumeNamed } from '../../../support/simulation/data/volumes';
import { VolumeScene } from '../../../support/simulation/volume-scene';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

const volume = 'app_data';
const KEPT = [
  'restore/app_data.before-restore-20261220T030000000Z-66dabad9',
  'volumes/app_data/_data.before-move-20261219-101500.aB3',
  'volumes/app_data/_data.before-restore-20261220-101500',
];
const OTHERS = [
  'restore/20261220T030000000Z-66dabad9',
  'volumes/app_data/_data',
  'volumes/app_data2/_data.before-move-1',
];

let app: VolumeScene;
let swarm: VolumeSwarm;
let root: string;
let containers: ApiListedContainer[];

beforeEach(async () => {
  app = await VolumeScene.start();
  await app.up();
  const { run, context, simulation } = app.scene;
  const machines = [...run.checked.nodesSoFar].map(([address, machine]) => ({ ...machine, address }));
  swarm = new VolumeSwarm(run.access, machines, app.scene.swarm.managers, context, new Agreements('test', process.env));
  root = mkdtempSync(path.join(tmpdir(), 'docker root-'));
  for (const folder of [...KEPT, ...OTHERS]) {
    mkdirSync(path.join(root, folder), { recursive: true });
    writeFileSync(path.join(root, folder, 'rows'), 'data');
  }
  containers = [];
  const [name = ''] = app.copies();
  const { api, ssh } = await swarm.connect(swarm.nodeNamed(name, await swarm.snapshot()));
  const info = await api.info();
  api.info = () => Promise.resolve({ ...info, DockerRootDir: root });
  api.allContainers = () => Promise.resolve(containers);
  api.containerRemove = (id) => Promise.resolve(void (containers = containers.filter(({ Id }) => Id !== id)));
  api.volumeRemove = (removed) => Promise.resolve(void simulation.machine(name).volumes.delete(removed));
  const simulated = ssh.run.bind(ssh);
  ssh.run = (step, command, options = {}) =>
    command === 'bash --norc -s' && options.stdin?.includes(root)
      ? Promise.resolve(execFileSync('bash', ['-s'], { input: options.stdin, encoding: 'utf8' }))
      : simulated(step, command, options);
});

afterEach(() => {
  rmSync(root, { recursive: true });
});

const plan = (more: Partial<RemovalRequest> = {}): ReturnType<typeof planRemoval> =>
  planRemoval(swarm, { volume, declared: [], ...more });

function folders(): string[] {
  const files = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('/rows'));
  return files.map((file) => path.dirname(file)).sort();
}

it('the kept files of a volume in use are named with their size, and go alone', async () => {
  await expect(plan()).rejects.toThrow('it is used by app_db');
  const removals = await plan({ kept: true });
  const text = consequences(volume, removals, await listVolumes(swarm, () => Promise.resolve([]), volume));
  expect(text).toMatch(
    /^This permanently deletes:\n(.*\.before-.* on n\d +\d+ kB .*\n){3}This stays:\n.*used by app_db$/,
  );
  await removeCopies(swarm, volume, removals);
  expect([folders(), app.copies().length]).toEqual([OTHERS, 1]);
  await expect(plan({ kept: true })).rejects.toThrow('no node has a kept copy of it');
});

it('an unused volume goes with its labels and ended tasks, once no other container has it', async () => {
  app.services = { web: { image: 'web:1' } };
  await app.up();
  const labels = async (): Promise<string> => JSON.stringify((await app.look()).nodes.map(({ Spec }) => Spec.Labels));
  expect(await labels()).toContain(volume);
  const made = { Image: '', ImageID: '', Created: 0, State: 'exited' };
  const ended = { ...made, Id: 'task', Names: ['/app_db.1'], Labels: { 'com.docker.swarm.task.id': 't' } };
  containers = [ended, { ...made, Id: 'mine', Names: ['/mine'], Labels: null }];
  await expect(plan()).rejects.toThrow('it is used by the container mine on n');
  containers = [ended];
  await removeCopies(swarm, volume, await plan());
  expect([app.copies(), containers]).toEqual([[], []]);
  expect(await labels()).not.toContain(volume);
});

it.each([true, false])('the record of the image only ends with the last copy; another stays: %s', async (stays) => {
  app.services = { web: { image: 'web:1' } };
  await app.up();
  const [node = ''] = app.copies();
  if (stays) app.scene.simulation.machine(node === 'n1' ? 'n2' : 'n1').volumes.set(volume, volumeNamed(volume));
  const { name, data, labels } = handoverConfig([{ image: 'db@sha256:1', storage: [`volume ${volume}`] }]);
  await app.onManager(({ api }) => api.configCreate(name, data, labels));
  const happens = jest.fn();
  const removals = await plan({ node });
  app.scene.simulation.faults.add({ request: /^DELETE \/configs/, happens });
  await removeCopies(swarm, volume, removals);
  expect(happens).toHaveBeenCalledTimes(stays ? 0 : 1);
});

it('a mistyped name gets the nearest one', async () => {
  await expect(plan({ volume: 'app_date' })).rejects.toThrow('the nearest name is app_data');
});

it('a volume that is only declared goes if it is half set up', async () => {
  const { simulation } = app.scene;
  simulation.swarm.workload.remove(app.scene.service('app_db').ID);
  const request = { declared: ['app_db'] };
  await expect(plan(request)).rejects.toThrow('it is declared for app_db');
  const { files } = simulation.machine(app.copies()[0] ?? '');
  files.write(`/var/lib/docker/volumes/${volume}/_data/pulumi-swarm.half-set-up`);
  await removeCopies(swarm, volume, await plan(request));
  expect(app.copies()).toEqual([]);
});
