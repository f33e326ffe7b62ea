/** The owner's care for guests, and their removal, on a simulated swarm. */
import { STACK_LABEL } from '../../../core/compose/objects';
import { type GuestRecord } from '../../../core/swarm/guests';
import { type PropertyMap } from '../../../core/state/values';
import { volumesLeaving } from '../../../core/swarm/data/volumes/leaving';
import { missingImageLabel } from '../../../core/swarm/missing-images';
import { removeLeftovers } from '../../../operations/guests/leftovers';
import { readGuestRecords, storeGuestRecord } from '../../../operations/guests/records';
import { removeGuest } from '../../../operations/guests/remove';
import { Original } from '../../../operations/images/transfer/copy';
import { changeUnfinishedDeployment } from '../../../operations/release/unfinished';
import type * as simulatedTime from '../../support/simulated-time';
import { volumeNamed } from '../../support/simulation/data/volumes';
import { type Scene } from '../../support/simulation/scene';
import { changeByHand, StackRun } from '../../support/simulation/stack-run';
import { database, on, VolumeScene } from '../../support/simulation/volume-scene';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../support/simulated-time').simulatedTimers(),
);

const GUEST = 'shop/pr-1';
const REPOSITORY = 'localhost:0/shop-web';
const NOTES = '/var/lib/pulumi-swarm/stack-volumes';

let app: VolumeScene;
let scene: Scene;

const recordAccess = () => ({ onManager: app.onManager, signal: scene.context.signal });
const guests = async (): Promise<string[]> => (await readGuestRecords(recordAccess())).map(({ guest }) => guest);
const remove = (): Promise<void> => removeGuest(GUEST, scene.access, scene.context);
const composeOf = (services: object, volumes: object = { data: {} }): string => JSON.stringify({ services, volumes });

async function declare(changes: Partial<GuestRecord> = {}): Promise<GuestRecord> {
  const record: GuestRecord = {
    guest: GUEST,
    application: 'shop',
    isTemporary: true,
    needs: ['guests'],
    stacks: ['pr-1'],
    formerStacks: [],
    hostNames: [],
    repositories: [REPOSITORY],
    ...changes,
  };
  await storeGuestRecord(record, record, recordAccess());
  return record;
}

async function asGuest<Result>(work: () => Promise<Result>): Promise<Result> {
  const name = jest.spyOn(scene.run.access, 'guest', 'get').mockReturnValue(GUEST);
  return work().finally(() => {
    name.mockRestore();
  });
}

/** Deploys the guest's stack `pr-1`. */
async function deploy(services: object = { db: database() }, more: PropertyMap = {}): Promise<StackRun> {
  const run = new StackRun(scene, 'pr-1');
  await asGuest(() => run.up(composeOf(services), more));
  return run;
}

/** Puts an image on the machines that are there. @returns a service that runs it */
function built(tag: string): object {
  for (const { images } of scene.simulation.machines) images.add(`${REPOSITORY}:${tag}`);
  return { image: `${REPOSITORY}:${tag}` };
}

function everything(): object {
  const { configs, secrets, networks } = scene.simulation.swarm.objects;
  return {
    objects: [configs, secrets, networks].map((objects) => [...objects.keys()]),
    services: scene.services.map(({ Spec }) => Spec.Name),
    machines: scene.simulation.machines.map(({ volumes, images, timers, containersById, files }) => ({
      names: [...volumes.keys(), ...images, ...timers, ...containersById.keys()],
      notes: ['app', 'pr-1'].map((stack) => files.read(`${NOTES}/${stack}`)),
    })),
  };
}

const labels = async (): Promise<unknown> => (await app.look()).nodes.map(({ Spec }) => Spec.Labels ?? {});

beforeEach(async () => {
  app = await VolumeScene.start();
  ({ scene } = app);
});

describe('removal', () => {
  it('a preview leaves nothing, and takes nothing of the owner', async () => {
    await app.up();
    const before = [everything(), await labels()];
    await declare();
    await deploy({ db: database(), web: built('1') });
    built('unreleased');
    const { volumes } = scene.simulation.machine('n1');
    volumes.set('https_parts', { ...volumeNamed('https_parts'), Labels: { [STACK_LABEL]: 'pr-1' } });
    scene.simulation.machine('n2').timers.add('pr-1');
    await changeUnfinishedDeployment({ ...recordAccess(), guest: GUEST }, () => ({ time: '', steps: [] }));
    await remove();
    expect(volumes.delete('https_parts')).toBe(true);
    expect([everything(), await labels()]).toEqual(before);
    expect(scene.warnings).toEqual([]);
  });

  it('a preview that removes itself leaves nothing, not even the files of an unnamed volume', async () => {
    const before = [everything(), await labels()];
    const record = await declare();
    scene.simulation.imageConfigs.set('db:1', { Volumes: { '/more': {} } });
    const run = await deploy();
    scene.simulation.containerOf('pr-1_db').write('/more/rows', 'rows');
    await run.down();
    await removeLeftovers(record, scene.access, scene.context);
    expect([everything(), await labels()]).toEqual(before);
  });

  it('a guest that is not temporary keeps its volumes and images', async () => {
    await declare({ isTemporary: false });
    await deploy({ db: database(), web: built('1') });
    await remove();
    expect([scene.services, await guests()]).toEqual([[], []]);
    expect(app.copies('pr-1_data')).toHaveLength(1);
    expect(scene.simulation.machine('n4').images).toContain(`${REPOSITORY}:1`);
    expect(scene.simulation.machine('n4').files.read(`${NOTES}/pr-1`)).toBeUndefined();
  });

  it('a guest that is not temporary keeps the files of an unnamed volume', async () => {
    await declare({ isTemporary: false });
    scene.simulation.imageConfigs.set('db:1', { Volumes: { '/more': {} } });
    await deploy({ db: database({}, { volumes: [] }) });
    scene.simulation.containerOf('pr-1_db').write('/more/rows', 'rows');
    await remove();
    const files = scene.simulation.machines.flatMap(({ volumes, files: disk }) =>
      [...volumes.values()]
        .filter(({ Name }) => Name.startsWith('pr-1_'))
        .map(({ Mountpoint }) => disk.read(`${Mountpoint}/rows`)),
    );
    expect(files).toEqual(['rows']);
  });

  it('a guest without a record loses its services, but no volume', async () => {
    await deploy();
    await remove();
    expect([scene.services, await guests(), app.copies('pr-1_data').length]).toEqual([[], [], 1]);
  });

  it('a volume and an image that somebody else uses stay', async () => {
    await declare();
    await deploy({ db: database(), web: built('1') });
    app.services = { reader: database({ replicas: 0 }, { volumes: [] }), web: built('1') };
    await app.up();
    changeByHand(scene, 'app_reader', ({ TaskTemplate: { ContainerSpec = {} } }) =>
      Object.assign(ContainerSpec, { Mounts: [{ Type: 'volume', Source: 'pr-1_data', Target: '/data' }] }),
    );
    await remove();
    expect(app.copies('pr-1_data')).toHaveLength(1);
    expect(scene.simulation.machine('n5').images).toContain(`${REPOSITORY}:1`);
  });

  it('a former stack that the owner runs by now is left alone', async () => {
    await app.up();
    const before = [everything(), await labels()];
    await declare({ formerStacks: ['app'] });
    await remove();
    expect([everything(), await labels()]).toEqual(before);
  });

  it.each(['stacks', 'formerStacks'])('the volumes of a stack among the %s of another record stay', async (key) => {
    await declare();
    await declare({ guest: 'blog/production', isTemporary: false, stacks: [], [key]: ['pr-1'] });
    await deploy();
    await remove();
    expect([await guests(), app.copies('pr-1_data').length]).toEqual([['blog/production'], 1]);
  });

  it('a node that is down keeps the guest listed, until a second removal finishes the work', async () => {
    await declare();
    await deploy({ db: database(on('node.hostname == n4')) });
    scene.simulation.machine('n4').setPower('off');
    await remove();
    expect(scene.warnings.join()).toMatch(/shop\/pr-1 stays listed .* from n4 /);
    expect(await guests()).toEqual([GUEST]);
    scene.simulation.machine('n4').setPower('on');
    await app.setWorkers({ n4: {}, n5: {} });
    await remove();
    expect([await guests(), app.copies('pr-1_data')]).toEqual([[], []]);
  });

  it('doesn’t wait for a network that a task on a dead node holds', async () => {
    await declare();
    await deploy({ db: database(on('node.hostname == n4')) });
    for (const task of scene.simulation.machine('n4').tasks) task.isLost = true;
    scene.simulation.machine('n4').setPower('off');
    await remove();
    expect(scene.warnings.join()).toMatch(/shop\/pr-1 stays listed .* from n4 /);
  });
});

describe('backups', () => {
  const services = { db: database(on('node.hostname == n4')) };
  const noteOn = (node: string): string[] | undefined =>
    scene.simulation.machine(node).files.read(`${NOTES}/pr-1`)?.split('\n');

  it('new options reach the nodes without a restart', async () => {
    const run = await deploy(services);
    const { id } = scene.simulation.containerOf('pr-1_db');
    const backup = { volumes: { 'pr-1_data': { before: 'dump\nsave other', pause: false } } };
    expect(await asGuest(() => run.up(composeOf(services), { backup }))).toEqual(['backup']);
    expect(noteOn('n4')).toEqual([
      `before pr-1_data ${btoa('dump\nsave other')}`,
      'require pr-1_data',
      'save pr-1_data',
      'unpaused pr-1_data',
    ]);
    await asGuest(() => run.up(composeOf(services)));
    expect(noteOn('n4')).toEqual(['require pr-1_data', 'save pr-1_data']);
    expect(scene.simulation.containerOf('pr-1_db').id).toBe(id);
  });

  it.each([{ excludedVolumes: ['pr-1_data'] }, { excludesAll: true }])('%j leaves the volume out', async (backup) => {
    await deploy(services, { backup });
    expect(noteOn('n4')).toEqual(['skip pr-1_data']);
  });

  it('a node that joins learns what to leave out', async () => {
    await deploy(services, { backup: { excludesAll: true } });
    scene.simulation.addMachines(1)[0]?.prepare();
    await app.setWorkers({ n4: {}, n5: {}, n6: {} });
    expect(noteOn('n6')).toEqual(['skip pr-1_data']);
  });
});

describe('nodes', () => {
  const image = `${REPOSITORY}:1`;

  it('a node that joins gets the images of guests before it gets tasks', async () => {
    await deploy({ web: built('1') });
    const copies: string[] = [];
    // Connections in memory can't carry an image.
    const copy = jest.spyOn(Original.prototype, 'copyTo').mockImplementation(async ({ machine }) => {
      const node = (await app.look()).nodes.find(({ ID }) => ID === app.idOf(machine));
      copies.push(`${machine} ${node?.Spec.Availability}`);
    });
    scene.simulation.addMachines(1)[0]?.prepare();
    expect(await app.setWorkers({ n4: {}, n5: {}, n6: {} })).toBe('');
    copy.mockRestore();
    expect(copies).toEqual(['n6 drain']);
    expect(await labels()).not.toContainEqual({ [missingImageLabel(image)]: 'true' });
  });

  it('a node of a new platform gets no tasks of an image, which restarts nothing and is no drift', async () => {
    const services = { web: { ...built('1'), deploy: { mode: 'global' } } };
    const run = await deploy(services);
    const tasks = async (): Promise<string[]> => (await app.look()).tasks.map(({ ID }) => ID);
    const before = await tasks();
    for (const machine of scene.simulation.addMachines(1)) {
      machine.engineArchitecture = 'arm64';
      machine.prepare();
    }
    expect(await app.setWorkers({ n4: {}, n5: {}, n6: {} })).toBe('');
    expect(await labels()).toContainEqual({ [missingImageLabel(image)]: 'true' });
    expect(await tasks()).toEqual(before);
    await run.refresh();
    expect(run.preview(composeOf(services))).toEqual([]);
  });

  it('a node with the data of a guest is not removed, whatever the default policy of the owner is', async () => {
    await deploy({ db: database(on('node.hostname == n4')) });
    const leaving = { nodeIds: [app.idOf('n4')], policies: { default: 'disposable' as const } };
    expect(volumesLeaving(await app.look(), leaving).losing).toHaveLength(1);
    expect(await app.setWorkers({ n5: {} })).toContain('pr-1_data, which pr-1_db of the guest shop/pr-1 uses');
  });
});
