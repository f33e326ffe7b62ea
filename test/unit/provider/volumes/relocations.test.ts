/** The images and the judge of drains, removals, updates and moves, on a simulated swarm. */
import { Agreements } from '../../../../core/agreements';
import { EngineApi } from '../../../../core/docker/engine-api';
import { messageOf } from '../../../../core/errors';
import { factsOf } from '../../../../core/failure-facts';
import { takesTasks } from '../../../../core/swarm/nodes';
import { recordedFailure } from '../../../../core/swarm/releases/unfinished';
import { withDefaultLimits } from '../../../../operations/access/limits';
import { type WantedImage } from '../../../../operations/images/supply';
import { Original } from '../../../../operations/images/transfer/copy';
import { changeUnfinishedDeployment, readUnfinishedDeployment } from '../../../../operations/release/unfinished';
import { EngineUpdater } from '../../../../operations/update/engine-updater';
import { RollingUpdate } from '../../../../operations/update/rolling-update';
import { moveVolume } from '../../../../operations/volumes/move';
import { VolumeSwarm } from '../../../../operations/volumes/swarm';
import { volumeNamed } from '../../../support/simulation/data/volumes';
import { type Workload } from '../../../support/simulation/docker/workload';
import { type SimulatedMachine } from '../../../support/simulation/machines/machine';
import { APP_URN, database, on, VolumeScene } from '../../../support/simulation/volume-scene';
import type * as simulatedTime from '../../../support/simulated-time';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

const BUILT = 'localhost:0/app-web:1';
const DRAINED = { availability: 'drain' } as const;

let app: VolumeScene;
beforeEach(async () => {
  app = await VolumeScene.start();
  for (const { images } of app.scene.simulation.machines) images.add(BUILT);
  // Copies need SSH, which these machines lack.
  jest
    .spyOn(Original.prototype, 'copyTo')
    .mockImplementation((ssh) => Promise.resolve(void machine(ssh.machine).images.add(BUILT)));
});

afterEach(() => jest.restoreAllMocks());

const machine = (name: string): SimulatedMachine => app.scene.simulation.machine(name);
const workload = (): Workload => app.scene.simulation.swarm.workload;
const errorOf = (work: Promise<unknown>): Promise<string> => work.then(() => '', String);

/** The service runs on n4. */
async function deploy(service: object, volumes: string[] = []): Promise<void> {
  app.services = { db: database({}, { ports: ['80:80'], volumes, ...service }) };
  await app.up();
}

function pruneExcept(...names: string[]): void {
  for (const { name, images } of app.scene.simulation.machines) if (!names.includes(name)) images.clear();
}

const drain = (): Promise<string> => app.setWorkers({ n4: DRAINED, n5: {} });

function update(): Promise<string> {
  const { run, swarm, access, context } = app.scene;
  const change = {
    machine: { name: 'n4', connection: { host: 'n4', privateKey: 'a key' } },
    managers: swarm.managers,
    machineOf: access.machineOf,
    limits: withDefaultLimits({ drainSeconds: 20 }),
    isRunning: true,
    prepare: () => Promise.resolve(),
    change: () => Promise.resolve(),
  };
  return errorOf(new EngineUpdater(run.access, new RollingUpdate()).change(change, context));
}

function move(): Promise<string> {
  const { run, swarm, context } = app.scene;
  machine('n5').volumes.set('app_data', volumeNamed('app_data'));
  const machines = [...run.checked.nodesSoFar].map(([address, endpoint]) => ({ ...endpoint, address }));
  const volumes = new VolumeSwarm(run.access, machines, swarm.managers, context, new Agreements('test'), [
    { name: 'app', convergeTimeoutSeconds: 17 },
  ]);
  return errorOf(moveVolume(volumes, { volume: 'app_data', from: 'n5', to: 'n5' }));
}

describe.each<[string, () => Promise<string>, string[], RegExp]>([
  ['a drain', drain, [], /limits\.drainSeconds.*the drain was taken back/],
  ['the removal of a node', () => app.setWorkers({ n5: {} }), [], /the drain was taken back/],
  ['an update', update, [], /20 s for it \(limits\.drainSeconds\)/],
  ['a move', move, ['data:/data'], /17 s for it \(answerTimeoutSeconds\)/],
])('%s', (_, step, volumes, ending) => {
  const refusal = async (): Promise<string> => {
    const tasks = app.tasks();
    const error = await step();
    expect(app.tasks()).toEqual(tasks);
    return error;
  };

  it('first copies a built image that only the old node has', async () => {
    await deploy({ image: BUILT }, volumes);
    pruneExcept('n4');
    expect([await step(), app.runsOn()]).toEqual(['', ['n5']]);
  });

  it('stops nothing if the new node can’t pull the image', async () => {
    await deploy({}, volumes);
    pruneExcept('n4');
    workload().missingImages.add('db:1');
    expect(await refusal()).toContain('app_db can’t start: cannot pull db:1');
  });

  it('stops nothing if the new node lacks a folder', async () => {
    await deploy({}, [...volumes, '/srv/www:/www:ro']);
    machine('n5').assumesFiles = false;
    expect(await refusal()).toContain('it mounts /srv/www, which does not exist on n5');
  });

  it('fails if the new task never listens', async () => {
    await deploy({}, volumes);
    workload().servers.set('db:1', 'deaf');
    expect(await step()).toMatch(ending);
    expect((await app.look()).nodes.filter(takesTasks)).toHaveLength(5);
  });
});

it('drains a node although a server fails while its database waits for that node', async () => {
  await app.setWorkers({ n4: {}, n5: DRAINED });
  app.services.web = { image: 'web:1', ports: ['80:80'], deploy: on('node.role == worker') };
  await app.up();
  workload().servers.set('web:1', 'deaf');
  expect(await drain()).toBe('');
});

it('drains a node although only swarm has the login for an image', async () => {
  await deploy({ image: `db:1@sha256:${'a'.repeat(64)}` });
  const pull = jest.spyOn(EngineApi.prototype, 'imagePull').mockRejectedValue(new Error('no basic auth credentials'));
  expect([await drain(), app.runsOn(), pull.mock.calls.length]).toEqual(['', ['n5'], 1]);
});

it('copies a built image to a node that was pruned while it was drained', async () => {
  await deploy({ image: BUILT }, ['data:/data']);
  await drain();
  pruneExcept('n1');
  expect([await app.setWorkers({ n4: {}, n5: {} }), machine('n4').images.has(BUILT)]).toEqual(['', true]);
});

it('builds an image again for a release if no node has it', async () => {
  const { images, checked } = app.scene.run;
  await deploy({ image: BUILT });
  pruneExcept();
  images.declare([...checked.nodesSoFar.values()]);
  images.declareImage(BUILT, { image: BUILT } as WantedImage);
  jest.spyOn(images, 'provide').mockImplementation(({ name }) => Promise.resolve(void machine(name).images.add(BUILT)));
  await deploy({ image: BUILT, environment: { V: '2' } });
  expect([app.runsOn().length, app.scene.warnings]).toEqual([1, []]);
});

it('no longer says that a volume is gone once it is back', async () => {
  await deploy({}, ['data:/data']);
  machine('n4').volumes.delete('app_data');
  const access = { onManager: app.onManager, signal: app.scene.context.signal };
  const error = await deploy({ image: 'db:2' }, ['data:/data']).catch((thrown: unknown) => thrown);
  const failure = recordedFailure(messageOf(error), factsOf(error, String));
  await changeUnfinishedDeployment(access, () => ({ time: '', steps: [{ urn: APP_URN, ...failure }] }));
  await move();
  expect((await readUnfinishedDeployment(access))?.steps[0]?.error).toMatch(/app_data, which is back now$/);
});
