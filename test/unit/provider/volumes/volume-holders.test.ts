/** A temporary guest uses and deletes only the volumes that it has created, on a simulated swarm. */
import { setTimeout } from 'node:timers/promises';
import { messageOf } from '../../../../core/errors';
import { type GuestRecord, nextGuestRecord } from '../../../../core/swarm/guests';
import { readGuestRecords, storeGuestRecord } from '../../../../operations/guests/records';
import { removeGuest } from '../../../../operations/guests/remove';
import type * as simulatedTime from '../../../support/simulated-time';
import { volumeNamed } from '../../../support/simulation/data/volumes';
import { type Scene } from '../../../support/simulation/scene';
import { StackRun } from '../../../support/simulation/stack-run';
import { database, on, VolumeScene } from '../../../support/simulation/volume-scene';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

const RULE = 'and the temporary guest shop/demo only gets volumes that it creates itself';

let app: VolumeScene;
let scene: Scene;

const failureOf = (work: Promise<unknown>): Promise<string> => work.then(() => 'it has succeeded', messageOf);
const recordAccess = () => ({ onManager: app.onManager, signal: scene.context.signal });

/** A guest with one stack. */
class Guest {
  services: Record<string, object> = { db: database() };
  volumes: object = { data: {} };
  private readonly run: StackRun;

  constructor(
    readonly name: string,
    readonly stack: string,
    public isTemporary = true,
  ) {
    this.run = new StackRun(scene, stack);
  }

  private get declared(): GuestRecord {
    const none = { formerStacks: [], hostNames: [], repositories: [], needs: [] };
    return { ...none, guest: this.name, application: 'main', isTemporary: this.isTemporary, stacks: [this.stack] };
  }

  /** Stores its record as the first change of a run does, and deploys its stack. */
  async up(): Promise<void> {
    const earlier = (await readGuestRecords(recordAccess())).find(({ guest }) => guest === this.name);
    await storeGuestRecord(this.declared, nextGuestRecord(this.declared, earlier), recordAccess());
    const name = jest.spyOn(scene.run.access, 'guest', 'get').mockReturnValue(this.name);
    await this.run.up(JSON.stringify({ services: this.services, volumes: this.volumes })).finally(() => {
      name.mockRestore();
    });
  }

  /** Deploys it with the record that 0.6.0 has stored. */
  async upAsBefore(): Promise<void> {
    await storeGuestRecord(this.declared, this.declared, recordAccess());
    await this.up();
  }

  remove(): Promise<void> {
    return removeGuest(this.name, scene.access, scene.context);
  }

  async down(): Promise<void> {
    await this.run.down();
    await this.remove();
  }
}

const allVolumes = (): string[] => scene.simulation.machines.flatMap(({ volumes }) => [...volumes.keys()]).sort();

/** Cuts a node's power, and waits until the managers have noticed. */
async function switchOff(node: string): Promise<void> {
  scene.simulation.machine(node).setPower('off');
  scene.simulation.swarm.settle();
  await setTimeout(60_000);
  expect((await app.look()).nodes.find(({ ID }) => ID === app.idOf(node))?.Status.State).toBe('down');
}

/** Leaves the volume `shop-demo_data` on n4, as the `down` of a lasting guest does. */
async function keepVolume(): Promise<void> {
  const lasting = new Guest('old/main', 'shop-demo', false);
  lasting.services = { db: database(on('node.hostname == n4')) };
  await lasting.up();
  await lasting.down();
}

beforeEach(async () => {
  app = await VolumeScene.start();
  ({ scene } = app);
});

describe('a preview', () => {
  it.each([1, 0])('is refused a volume of the owner’s service with %i replicas', async (replicas) => {
    app.volumes = { demo_data: {} };
    app.services = { db: database({ replicas }, { volumes: ['demo_data:/data'] }) };
    await app.up();
    const before = allVolumes();
    const preview = new Guest('shop/demo', 'app_demo');
    expect(await failureOf(preview.up())).toContain(`app_db uses the volume app_demo_data, ${RULE}`);
    await preview.remove();
    expect(allVolumes()).toEqual(before);
  });

  it.each(['data:/data', 'data:/data:ro'])('neither gets as %s nor deletes a volume that was kept', async (mount) => {
    await keepVolume();
    const preview = new Guest('shop/demo', 'shop-demo');
    preview.services = { db: database(on('node.hostname == n5'), { volumes: [mount] }) };
    expect(await failureOf(preview.up())).toContain(`the volume shop-demo_data exists already on n4, ${RULE}`);
    await preview.remove();
    expect(app.copies('shop-demo_data')).toEqual(['n4']);
  });

  it('runs beside a kept volume of its stack under another name, and deletes only its own', async () => {
    await keepVolume();
    const preview = new Guest('shop/demo', 'shop-demo');
    preview.volumes = { rows: {} };
    preview.services = { db: database({}, { volumes: ['rows:/data'] }) };
    await preview.up();
    await preview.down();
    expect(allVolumes()).toEqual(['shop-demo_data']);
  });

  it('is refused the kept volume for an image’s VOLUME', async () => {
    scene.simulation.imageConfigs.set('db:1', { Volumes: { '/data': {} } });
    const [lasting, preview] = [new Guest('old/main', 'shop-demo', false), new Guest('shop/demo', 'shop-demo')];
    for (const guest of [lasting, preview]) guest.services = { db: database({}, { volumes: [] }) };
    await lasting.up();
    await lasting.down();
    expect(await failureOf(preview.up())).toContain('the volume shop-demo_folder-db-data exists already');
  });

  it('deletes the volumes of all replicas for an image’s VOLUME, also after a scale-down', async () => {
    scene.simulation.imageConfigs.set('web:1', { Volumes: { '/data': {} } });
    const preview = new Guest('shop/demo', 'shop-demo');
    for (const replicas of [3, 2]) {
      preview.services = { web: { image: 'web:1', deploy: { replicas } } };
      await preview.up();
    }
    expect(allVolumes()).toEqual(['', '.2', '.3'].map((number) => `shop-demo_folder-web-data${number}`));
    await preview.down();
    expect(allVolumes()).toEqual([]);
  });

  it('deletes all that it has created: for a mount, for an image’s VOLUME, and for a service that has left', async () => {
    scene.simulation.imageConfigs.set('db:1', { Volumes: { '/more': {} } });
    const preview = new Guest('shop/demo', 'shop-demo');
    await preview.up();
    expect(allVolumes()).toEqual(['shop-demo_data', 'shop-demo_folder-db-more']);
    preview.services = { web: { image: 'web:1' } };
    await preview.up();
    await preview.down();
    expect(allVolumes()).toEqual([]);
  });

  it('gets its volume again after a failed first release, and deletes it without a state', async () => {
    const preview = new Guest('shop/demo', 'shop-demo');
    scene.simulation.swarm.workload.brokenImages.add('web:1');
    preview.services.web = { image: 'web:1', depends_on: ['db'] };
    await expect(preview.up()).rejects.toThrow('shop-demo');
    await scene.remove('shop-demo');
    expect(allVolumes()).toEqual(['shop-demo_data']);
    scene.simulation.swarm.workload.brokenImages.clear();
    await preview.up();
    await preview.remove();
    expect(allVolumes()).toEqual([]);
  });

  it('is refused a volume whose live copy is on a node that is down', async () => {
    await keepVolume();
    await switchOff('n4');
    const preview = new Guest('shop/demo', 'shop-demo');
    expect(await failureOf(preview.up())).toContain(`the volume shop-demo_data exists already on n4, ${RULE}`);
  });

  it('starts while a node is down, and leaves the copy that this node turns out to have', async () => {
    const machine = scene.simulation.machine('n4');
    const Labels = { 'com.docker.stack.namespace': 'shop-demo' };
    machine.volumes.set('shop-demo_data', { ...volumeNamed('shop-demo_data'), Labels });
    await switchOff('n4');
    const preview = new Guest('shop/demo', 'shop-demo');
    await preview.up();
    machine.setPower('on');
    await app.setWorkers({ n4: {}, n5: {} });
    expect(app.copies('shop-demo_data')).toEqual(['n4', 'n5']);
    await preview.down();
    expect(app.copies('shop-demo_data')).toEqual(['n4']);
  });

  it('that 0.6.0 has deployed keeps its tasks, gets further volumes, and deletes them all', async () => {
    const preview = new Guest('shop/demo', 'shop-demo');
    await preview.upAsBefore();
    expect(JSON.stringify(scene.services)).not.toContain('created-by');
    const { id } = scene.simulation.containerOf('shop-demo_db');
    preview.volumes = { data: {}, files: {} };
    preview.services.web = database({}, { volumes: ['data:/data', 'files:/files'] });
    await preview.up();
    expect(scene.simulation.containerOf('shop-demo_db').id).toBe(id);
    await preview.down();
    expect(allVolumes()).toEqual([]);
  });
});

describe('the volume of a preview', () => {
  const HELD = 'the volume shop-demo_data belongs to the temporary guest shop/demo, and is deleted with it';
  let preview: Guest;

  beforeEach(() => {
    preview = new Guest('shop/demo', 'shop-demo');
    app.volumes = { data: { name: 'shop-demo_data' } };
  });

  it.each(['up', 'upAsBefore'] as const)('is refused to the owner, until the preview is gone (%s)', async (up) => {
    await preview[up]();
    expect(await failureOf(app.up({ default: 'shared' }))).toContain(HELD);
    await preview.down();
    await app.up();
    expect(app.runsOn()).toHaveLength(1);
  });

  it('is refused to a lasting guest, also while no service mounts it', async () => {
    await preview.up();
    preview.services = { web: { image: 'web:1' } };
    await preview.up();
    const lasting = new Guest('blog/live', 'blog', false);
    lasting.volumes = app.volumes;
    expect(await failureOf(lasting.up())).toContain(HELD);
  });

  it('is refused to the owner while its node is down', async () => {
    preview.services = { db: database(on('node.hostname == n4')) };
    await preview.up();
    await switchOff('n4');
    expect(await failureOf(app.up())).toContain(HELD);
  });

  it('stays once its guest is no longer temporary', async () => {
    await preview.up();
    preview.isTemporary = false;
    preview.services.web = { image: 'web:1' };
    await preview.up();
    await preview.down();
    expect(allVolumes()).toEqual(['shop-demo_data']);
  });
});

it('a guest that becomes temporary neither keeps using its volumes nor deletes them', async () => {
  const guest = new Guest('shop/demo', 'shop-demo', false);
  await guest.up();
  guest.isTemporary = true;
  guest.services.web = { image: 'web:1' };
  expect(await failureOf(guest.up())).toContain('the volume shop-demo_data exists already');
  await guest.down();
  expect(allVolumes()).toEqual(['shop-demo_data']);
});
