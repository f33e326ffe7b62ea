/** Nodes with volumes that are drained, removed and replaced, on a simulated swarm. */
import { withDefaultLimits } from '../../../../operations/access/limits';
import { stopServices } from '../../../../operations/services/stop';
import { drain, fullyReplicatedServices, restoreAvailability } from '../../../../operations/update/drain';
import { pinTemporarily } from '../../../../operations/data/temporary-pins';
import { healthOf } from '../../../support/provider/health';
import type * as simulatedTime from '../../../support/simulated-time';
import { volumeNamed } from '../../../support/simulation/machines/machine';
import { database, DISPOSABLE, on, VolumeScene } from '../../../support/simulation/volume-scene';
import { servicesNeedingPins } from '../../../../core/swarm/data/volumes/hold';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

let app: VolumeScene;
beforeEach(async () => {
  app = await VolumeScene.start();
});

afterEach(() => {
  delete process.env.SWARM_ALLOW_VOLUME_LOSS;
});

/** Drains a node as `update` and a change of Docker do. @returns where the service ran meanwhile */
async function drainAndReturn(machine: string): Promise<string[]> {
  const { onManager, scene } = app;
  const replicated = await fullyReplicatedServices(onManager, scene.context);
  const args = [onManager, app.idOf(machine), machine, replicated, withDefaultLimits({}), scene.context] as const;
  await drain(...args);
  const meanwhile = app.runsOn();
  await restoreAvailability(...args);
  return meanwhile;
}

async function specs(): Promise<object[]> {
  const { nodes, services } = await app.look();
  return [...nodes, ...services].map(({ Spec }) => Spec);
}

describe.each([
  ['pinned', true],
  ['not pinned, as after a deployment by hand', false],
])('the node of a volume that is %s', (_, isPinned) => {
  async function deploy(): Promise<void> {
    await app.up();
    if (!isPinned) await app.unpin();
  }

  it('is drained with notice, and gets its service back as it was', async () => {
    await deploy();
    const before = await specs();
    expect(await drainAndReturn('n4')).toEqual([]);
    expect(app.scene.warnings).toEqual(['app_db pauses until this node is back: it stays with its volume app_data']);
    expect([app.runsOn(), app.copies(), await specs()]).toEqual([['n4'], ['n4'], before]);
  });

  it('gets its own replica back if others run elsewhere', async () => {
    app.services.db = database({ replicas: 2 });
    await app.up(DISPOSABLE);
    await deploy();
    const before = await specs();
    expect(await drainAndReturn('n4')).toEqual(['n5']);
    expect([app.runsOn(), await specs()]).toEqual([['n4', 'n5'], before]);
  });

  it('is drained by the environment file, while its stack changes', async () => {
    await deploy();
    expect(await app.setWorkers({ n4: { availability: 'drain', labels: { a: 'b' } }, n5: {} })).toBe('');
    app.services.db = database({}, { image: 'db:2' });
    await app.up();
    expect(await app.status()).toContain('app_data on n4, which is drained');
    expect(await app.setWorkers({ n4: {}, n5: {} })).toBe('');
    expect([app.runsOn().at(-1), app.copies()]).toEqual(['n4', ['n4']]);
  });

  it('gets its service back after off and on, although another node has fewer tasks', async () => {
    await deploy();
    app.services.web = { image: 'web:1', deploy: on('node.hostname == n4') };
    await deploy();
    const before = await specs();
    await pinTemporarily(app.onManager, servicesNeedingPins(await app.look()), app.scene.context);
    await stopServices(app.onManager, ['app_db'], app.scene.context);
    await app.run.refresh();
    await deploy();
    expect([app.runsOn(), app.copies(), await specs()]).toEqual([['n4'], ['n4'], before]);
  });

  it('is not removed, unless the volume is disposable', async () => {
    await deploy();
    expect(await app.setWorkers({ n5: {} })).toMatch(
      /n4 has the only copy of the volume app_data, which app_db uses\n.*volumes move test app_data.*app_data: disposable.*SWARM_ALLOW_VOLUME_LOSS=test/,
    );
    expect(app.runsOn()).toEqual(['n4']);
    await app.up({ app_data: 'disposable' });
    expect([await app.setWorkers({ n5: {} }), app.runsOn()]).toEqual(['', ['n5']]);
  });

  it('is removed on request; its service takes no old copy, and runs again when the machine returns', async () => {
    await deploy();
    app.scene.simulation.machine('n5').volumes.set('app_data', volumeNamed('app_data'));
    process.env.SWARM_ALLOW_VOLUME_LOSS = 'test';
    expect(await app.setWorkers({ n5: {} })).toBe('');
    app.services.db = database({}, { image: 'db:2' });
    await expect(app.up()).rejects.toThrow('db waits for its volume app_data on n4, which has left the swarm');
    expect(await app.status()).toMatch(/which has left the swarm\n +fix: restore its backup/);
    expect(healthOf(await app.look()).services.flatMap(({ waitsFor }) => waitsFor ?? [])).toEqual([]);
    expect(app.runsOn()).toEqual([]);
    expect([await app.setWorkers({ n4: {}, n5: {} }), app.runsOn()]).toEqual(['', ['n4']]);
  });

  it('has joined again only once its service runs', async () => {
    app.services.db = database({}, { healthcheck: { test: ['CMD', 'ready'] } });
    await deploy();
    process.env.SWARM_ALLOW_VOLUME_LOSS = 'test';
    expect(await app.setWorkers({ n5: {} })).toBe('');
    app.scene.simulation.swarm.workload.setUpTimes.set('db:1', 20_000);
    expect([await app.setWorkers({ n4: {}, n5: {} }), app.runsOn()]).toEqual(['', ['n4']]);
  });

  it('is not replaced by a reinstalled machine of its name; on request, its service waits', async () => {
    app.services.db = database(on('node.hostname == n4'));
    await deploy();
    const machine = app.scene.simulation.machine('n4');
    machine.reimage();
    machine.prepare();
    expect(await app.setWorkers({ n4: {}, n5: {} })).toMatch(
      /replacing the node by a new machine failed: n4 has the only copy/,
    );
    process.env.SWARM_ALLOW_VOLUME_LOSS = 'test';
    expect([await app.setWorkers({ n4: {}, n5: {} }), app.runsOn(), app.copies()]).toEqual(['', [], []]);
  });
});

it('drains the node of a disposable volume without a pause', async () => {
  await app.up({ default: 'disposable' });
  expect([await drainAndReturn('n4'), app.scene.warnings]).toEqual([['n5'], []]);
});

it('removes a node whose global service also runs elsewhere', async () => {
  app.services.db = database({ mode: 'global' });
  await app.up();
  expect(await app.setWorkers({ n5: {} })).toBe('');
});

it('does not drain a paused node, to which its service could not return', async () => {
  await app.up();
  await app.setWorkers({ n4: { availability: 'pause' }, n5: {} });
  await expect(drainAndReturn('n4')).rejects.toThrow('the node is paused, so app_db could not return');
  expect(app.runsOn()).toEqual(['n4']);
});

it('does not remove the node of one pinned replica', async () => {
  app.services.db = database({ replicas: 2 });
  await app.up();
  await app.up();
  expect(await app.setWorkers({ n5: {} })).toContain('failed: n4 has the only copy');
});
