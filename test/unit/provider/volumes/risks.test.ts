/** Settings that would cost data, on a simulated swarm whose registry answers no look-up. */
import type * as simulatedTime from '../../../support/simulated-time';
import { DataScene, PGDATA } from '../../../support/simulation/data/scene';
import { on } from '../../../support/simulation/volume-scene';
import { stopsFirst } from '../../../../core/swarm/releases/slow-stop';
import { imageOf } from '../../../../core/swarm/specs';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

let data: DataScene;
beforeEach(async () => {
  data = await DataScene.start();
});

describe('a service with data whose tag can’t be looked up', () => {
  const HELD = 'store:1@sha256:pulled';
  const STORE = { image: 'store:1', volumes: ['data:/data'] };
  const image = (): string => imageOf(data.app.scene.service('app_db').Spec);
  beforeEach(() => {
    data.addImage('store:1', [], { digests: ['mirror/store@sha256:other', 'store@sha256:pulled'] });
  });

  it('gets the digest that its node has pulled, and keeps it when the tag moves', async () => {
    await data.up(STORE);
    await data.app.run.refresh();
    expect([image(), await data.up(), await data.status()]).toEqual([HELD, [], '']);
    data.app.scene.simulation.digests.set('store:1', 'sha256:newer');
    await data.release();
    expect(image()).toBe(HELD);
  });

  it('is named while it has none, and gets it with its own next change', async () => {
    const { missingImages } = data.app.scene.simulation.swarm.workload;
    const isMissing = jest.spyOn(missingImages, 'has').mockImplementation((name) => name.includes('@'));
    await data.up(STORE);
    expect(await data.status()).toContain('its image has no digest');
    isMissing.mockRestore();
    data.others = { web: { image: 'web:1' } };
    await data.up();
    expect(image()).toBe('store:1');
    await data.release();
    expect([image(), await data.status()]).toEqual([HELD, '']);
  });
});

describe('a PGDATA outside all mounts', () => {
  beforeEach(() => {
    data.addImage('timescaledb-ha:1', [], { Env: ['PGDATA=/home/postgres/pgdata'] });
    data.db = { image: 'timescaledb-ha:1', volumes: [`data:${PGDATA}`] };
  });

  const SOURCE = { mounts: { 'db:/home/postgres/pgdata': 'source' } };

  it.each([{}, { volumes: [] }])('is refused until the user gives it up, with %j', async (change) => {
    await expect(data.up(change)).rejects.toThrow(
      /PGDATA of app_db, \/home\/postgres\/pgdata, is outside all mounts.*\n.*`'db:\/home\/postgres\/pgdata': source`/,
    );
    expect(data.app.scene.services).toEqual([]);
    data.inputs = SOURCE;
    await data.up();
    await data.restart();
    expect(await data.status()).toBe('');
  });

  it.each([{ volumes: ['data:/home/postgres/pgdata'] }, { command: 'sleep infinity' }])(
    'is settled by %j',
    async (change) => {
      await data.up(change);
      expect(await data.status()).toBe('');
    },
  );

  it('blocks no other service while it runs, but keeps its rows from a release and a restart', async () => {
    data.inputs = SOURCE;
    await data.up();
    data.inputs = {};
    data.others = { web: { image: 'web:1' } };
    await data.up();
    expect(await data.status()).toContain('is outside all mounts');
    for (const step of [() => data.restart(), () => data.release()])
      expect(await data.refusal(step)).toContain('is outside all mounts');
  });
});

describe('a second writer of a database', () => {
  const START_FIRST = { update_config: { order: 'start-first' } };
  const SHARED = 'the 2 replicas of app_db share the database files in /data';
  const overlaps = () => data.app.scene.simulation.swarm.workload.overlaps;
  const preview = (): Promise<void> =>
    data.app.run.checkInPreview(JSON.stringify({ services: { db: data.db }, volumes: data.app.volumes }));

  beforeEach(() => {
    data.db = { image: 'redis:7', volumes: ['data:/data'] };
  });

  it.each([
    [{ replicas: 2 }, SHARED],
    [START_FIRST, 'with start-first, the old and the new task of app_db share the database files in /data'],
  ])('is refused by a preview and by a release: %j', async (deploy, cause) => {
    await data.up();
    expect(await data.refusal(() => data.release({ deploy }))).toContain(cause);
    await expect(preview()).rejects.toThrow(cause);
  });

  it.each([
    ['a copy for each replica', { deploy: { replicas: 2, placement: { max_replicas_per_node: 1 } } }],
    ['a cache that saves nothing', { deploy: { replicas: 2 }, command: "redis-server --save ''" }],
    ['a program that is no database', { image: 'web:1', deploy: { replicas: 2, ...START_FIRST } }],
  ])('is not seen in %s', async (_, change) => {
    await data.up(change);
    await preview();
    expect(await data.status()).toBe('');
  });

  it('is only named while its service does not change', async () => {
    data.policies = { app_data: 'disposable' };
    await data.up({ deploy: { ...on('node.hostname == n4'), replicas: 2 } });
    data.policies = undefined;
    await preview();
    await data.up();
    expect(await data.status()).toContain(`warning: ${SHARED}`);
    expect(await data.refusal(() => data.release())).toContain(SHARED);
  });

  describe('on NFS, behind a published port, with startFirst,', () => {
    beforeEach(() => {
      data.app.volumes = { data: { driver_opts: { type: 'nfs', o: 'addr=192.0.2.9', device: ':/srv' } } };
      data.db = { ...data.db, ports: ['6379:6379'] };
      data.inputs = { startFirst: true };
    });

    it('is not started by a release', async () => {
      await data.release();
      await data.release();
      expect([data.app.scene.service('app_db').Spec.UpdateConfig?.Order, overlaps()]).toEqual([undefined, []]);
    });

    it('is not started by a rollback to a release that started first', async () => {
      data.policies = { app_data: 'disposable' };
      await data.release({ deploy: START_FIRST });
      data.policies = undefined;
      await data.release({ deploy: {} });
      await data.rollBack(1);
      const { Spec } = data.app.scene.service('app_db');
      expect([Spec.TaskTemplate.ContainerSpec?.Env, stopsFirst(Spec), overlaps()]).toEqual([['V=1'], true, []]);
    });
  });
});
