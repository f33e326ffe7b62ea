/** Changes after which a service would start without its data, on a simulated swarm. */
import { pinOf, withReplicasBeforeStop } from '../../../../core/swarm/data/volumes/marks';
import { stopped } from '../../../../operations/services/stop';
import type * as simulatedTime from '../../../support/simulated-time';
import { DataScene, PGDATA } from '../../../support/simulation/data/scene';
import { volumeNamed } from '../../../support/simulation/data/volumes';
import { changeByHand, StackRun } from '../../../support/simulation/stack-run';
import { on, DISPOSABLE } from '../../../support/simulation/volume-scene';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

let data: DataScene;
beforeEach(async () => {
  data = await DataScene.start();
});

const isPinned = (): boolean => pinOf(data.app.scene.service('app_db').Spec) !== undefined;
const BOUND = { data: { driver_opts: { type: 'none', o: 'bind', device: '/srv/data' } } };
const makeFolders = (fileSystem?: string): void => {
  data.machine('n4').files.makeFolder('/srv/data');
  data.machine('n5').files.makeFolder('/srv/data', fileSystem);
};

describe('a service with rows in a volume', () => {
  beforeEach(async () => {
    await data.release({ image: 'store:1', volumes: ['data:/data'] });
    data.write('/data');
  });

  it('does not start after the volume was pruned, until the user agrees', async () => {
    await data.up({ deploy: { replicas: 0 } });
    data.machine('n4').volumes.delete('app_data');
    expect(await data.refusal(() => data.up({ deploy: {} }))).toMatch(
      /the volume app_data on n4 is gone\n.*restore .*--volume app_data --node n4, then run this again; to start empty: SWARM_ALLOW_EMPTY_VOLUMES=test:app_data /,
    );
    await data.agreeing(() => data.up());
    await data.release();
    expect(await data.status()).toBe('');
  });

  it('is a problem once swarm has created the volume again, whatever else is released', async () => {
    await data.release();
    data.machine().volumes.delete('app_data');
    await data.crash();
    data.write('/data', 'fresh');
    data.others = { web: { image: 'web:1' } };
    await data.up();
    const cause = 'the volume app_data on n4 was removed and created again';
    expect(await data.status()).toMatch(new RegExp(`^app_db: is without its data: ${cause}`));
    for (const step of [() => data.restart(), () => data.rollBack(1), () => data.release()])
      expect(await data.refusal(step)).toContain(cause);
    await data.agreeing(() => data.restart());
    expect(await data.status()).toBe('');
  });

  it('stays a problem after a release whose check could not look at the volume', async () => {
    data.machine().volumes.delete('app_data');
    await data.crash();
    const { faults } = data.app.scene.simulation;
    const before = faults.before.bind(faults);
    let isBlind = true;
    faults.before = (machine, request) => {
      isBlind &&= !/^POST \/services\/.*update/.test(request);
      return isBlind && request === 'exec inspect' ? Promise.reject(new Error('cut')) : before(machine, request);
    };
    await data.release();
    expect(await data.status()).toContain('was removed and created again');
  });

  it('stays in the record after it was removed by hand, until it leaves the compose file', async () => {
    const { scene } = data.app;
    data.others = { files: { image: 'files:1', volumes: ['logs:/files'] } };
    await data.up();
    scene.simulation.swarm.workload.remove(scene.service('app_files').ID);
    for (const { volumes } of scene.simulation.machines) volumes.delete('app_logs');
    await data.restart();
    expect(await data.refusal(() => data.release())).toContain('app_files would start without its data');
    const { others } = data;
    data.others = {};
    await data.up();
    data.others = others;
    await data.up();
  });

  it('is not updated for an agreement that is meant for another stack', async () => {
    await data.agreeing(async () => {
      expect(await data.up()).toEqual([]);
    });
  });

  it('gives up its pruned volume by an agreed `up` while it has no replicas', async () => {
    await data.up({ deploy: { replicas: 0 } });
    data.machine('n4').volumes.delete('app_data');
    await data.agreeing(() => data.up());
    expect(await data.status()).toBe('');
  });

  it('keeps --only in the command that agrees', async () => {
    process.env.SWARM_ONLY_STACKS = 'app';
    const refusal = await data
      .refusal(() => data.up({ volumes: [] }))
      .finally(() => delete process.env.SWARM_ONLY_STACKS);
    expect(refusal).toMatch(/=test:app_data \S+ up test --only app$/);
  });

  it('keeps the other node active if its own can’t take over', async () => {
    const drained = { availability: 'drain' } as const;
    await data.app.setWorkers({ n4: drained, n5: {} });
    data.others = { web: { image: 'web:1', deploy: on('node.role == worker') } };
    await data.up();
    data.machine('n4').volumes.delete('app_data');
    const swap = (): Promise<string> => data.app.setWorkers({ n4: {}, n5: drained });
    expect(await swap()).toContain('no other node could run app_web, as n4 could not become active');
    expect(data.app.runsOn('web')).toEqual(['n5']);
    await data.agreeing(() => expect(swap()).resolves.toBe(''));
  });

  it('gets a new name together with a folder, once that has the files', async () => {
    makeFolders();
    data.app.services = { renamed: { image: 'store:1', volumes: ['/srv/data:/data'] } };
    expect(await data.refusal(() => data.app.up())).toContain('would start on an empty folder, /srv/data');
    data.machine('n5').files.write('/srv/data/table', 'copied');
    await data.app.up();
    expect(data.rows('/data', 'app_renamed')).toBe('copied');
  });

  it('keeps its node drained if the volume was pruned meanwhile', async () => {
    await data.app.setWorkers({ n4: { availability: 'drain' }, n5: {} });
    data.machine('n4').volumes.delete('app_data');
    expect(await data.app.setWorkers({ n4: {}, n5: {} })).toContain('the volume app_data on n4 is gone');
    expect(data.app.copies()).toEqual([]);
  });

  it.each([
    ['no mount', [], 'without its data at /data, which is in the volume app_data on n4'],
    ['a tmpfs', [{ type: 'tmpfs', target: '/data' }], 'which is in the volume app_data on n4'],
    ['an empty folder', ['/srv/data:/data'], 'first copy the files to the folder /srv/data'],
  ])('is refused %s', async (_, volumes, message) => {
    makeFolders();
    expect(await data.refusal(() => data.up({ volumes }))).toContain(message);
  });

  it('does not return to an earlier volume of which only an old copy is left', async () => {
    await data.agreeing(() => data.up({ volumes: ['logs:/data'] }));
    data.write('/data');
    data.machine('n4').volumes.delete('app_data');
    data.machine('n5').volumes.set('app_data', volumeNamed('app_data'));
    data.machine('n5').files.write('/var/lib/docker/volumes/app_data/_data/table', 'old');
    expect(await data.refusal(() => data.up({ volumes: ['data:/data'] }))).toContain('an empty volume, app_data');
  });

  it('is refused a new name without its mount', async () => {
    data.app.services = { renamed: { image: 'store:1' } };
    expect(await data.refusal(() => data.app.up())).toContain('app_renamed would start empty at /data');
  });

  it.each([false, true])('does not start in another stack after a prune; removed by hand: %s', async (isRemoved) => {
    await data.up({ deploy: { replicas: 0 } });
    if (isRemoved) data.app.scene.simulation.swarm.workload.remove(data.app.scene.service('app_db').ID);
    data.machine('n4').volumes.delete('app_data');
    data.app.scene.run.stacks.add('app', {});
    const moved =
      'services: { db: { image: "store:1", volumes: ["data:/data"] } }\nvolumes: { data: { name: app_data } }';
    await expect(new StackRun(data.app.scene, 'other').up(moved)).rejects.toThrow('the volume app_data on n4 is gone');
  });

  it('may drop a mount that another service keeps', async () => {
    data.others = { web: { image: 'web:1', volumes: ['data:/data'] } };
    await data.up({ volumes: [] });
    expect(data.rows('/data', 'app_web')).toBe('rows');
  });

  it('keeps running if its new image can’t be read', async () => {
    data.app.scene.simulation.swarm.workload.missingImages.add('store:2');
    expect(await data.refusal(() => data.up({ image: 'store:2' }))).toContain('store:2');
  });

  it('is not started by a deployment while a restore or move has stopped it', async () => {
    changeByHand(data.app.scene, 'app_db', (spec) => Object.assign(spec, withReplicasBeforeStop(stopped(spec), 1)));
    expect(await data.refusal(() => data.release())).toContain('app_db is stopped for a move or restore');
  });
});

it('refuses PostgreSQL 18 on the mount of 17, and accepts it on a volume with migrated files', async () => {
  await data.up({ image: 'postgres:17', volumes: [`data:${PGDATA}`] });
  data.write(PGDATA);
  for (const volumes of [[`data:${PGDATA}`], ['data:/var/lib/postgresql'], ['logs:/var/lib/postgresql']])
    expect(await data.refusal(() => data.up({ image: 'postgres:18', volumes }))).toContain('stay with postgres:17');
  data.app.services = { renamed: { image: 'postgres:18', volumes: [`data:${PGDATA}`] } };
  expect(await data.refusal(() => data.app.up())).toContain('stay with postgres:17');
  data.machine().volumes.set('app_logs', volumeNamed('app_logs'));
  data.machine().files.write('/var/lib/docker/volumes/app_logs/_data/18/docker/table', 'migrated');
  await data.up();
  expect(data.rows('/var/lib/postgresql/18/docker')).toBe('migrated');
});

describe.each([
  ['a folder', ['/srv/data:/data']],
  ['a volume that stands for a folder', ['data:/data']],
])('a service that writes to %s', (_, volumes) => {
  beforeEach(() => {
    data.app.volumes = { ...BOUND, rows: {} };
    data.db = { image: 'store:1', volumes };
  });

  it('starts where the files are, stays there, and follows a constraint only to a copy', async () => {
    makeFolders();
    data.machine('n5').files.write('/srv/data/table', 'rows');
    await data.release();
    await data.release();
    await data.crash();
    expect([isPinned(), data.rows('/data')]).toEqual([true, 'rows']);
    expect(await data.app.setWorkers({ n4: {} })).toContain('n5 has the only copy of the folder /srv/data');
    expect(await data.refusal(() => data.up({ deploy: on('node.hostname == n4') }))).toContain(
      'the folder /srv/data is on n5',
    );
    data.machine('n4').files.write('/srv/data/table', 'copied');
    await data.up();
    expect([data.rows('/data'), await data.status()]).toEqual(['copied', '']);
  });

  it('is refused an empty volume instead', async () => {
    makeFolders();
    await data.up();
    data.write('/data');
    expect(await data.refusal(() => data.up({ volumes: ['rows:/data'] }))).toContain('app_rows');
  });

  it('stays free if a node mounts that folder over NFS', async () => {
    makeFolders('nfs');
    await data.up();
    expect(isPinned()).toBe(false);
  });

  it.each([
    [1, true],
    [2, false],
  ])('with %i replicas on as many nodes is pinned once it is no longer disposable: %s', async (replicas, expected) => {
    makeFolders();
    data.policies = DISPOSABLE;
    await data.up({ deploy: { ...on('node.role == worker'), replicas } });
    const taskIds = () => data.app.tasks().map(({ ID }) => ID);
    const tasks = taskIds();
    expect(isPinned()).toBe(false);
    data.policies = undefined;
    await data.up();
    expect([isPinned(), taskIds()]).toEqual([expected, tasks]);
  });
});

it('compares the folders of a renamed service', async () => {
  makeFolders();
  await data.up({ image: 'store:1', volumes: ['/srv/data:/data'] });
  data.write('/data');
  const rename = (volumes: string[]): Promise<unknown> => {
    data.app.services = { renamed: { image: 'store:1', volumes } };
    return data.app.up();
  };
  for (const volumes of [[], ['data:/data'], ['/srv/other:/data']])
    expect(await data.refusal(() => rename(volumes))).toContain('give app_renamed the folder /srv/data at /data');
  await rename(['/srv/data:/data']);
  expect(data.rows('/data', 'app_renamed')).toBe('rows');
});

it('drains the node of a replica although another replica has lost its volume, which stays a problem', async () => {
  const placement = { constraints: ['node.role == worker'], max_replicas_per_node: 1 };
  await data.up({ image: 'store:1', volumes: ['data:/data'], deploy: { replicas: 2, placement } });
  data.machine('n5').volumes.delete('app_data');
  expect(await data.app.setWorkers({ n4: { availability: 'drain' }, n5: {} })).toBe('');
  expect(await data.status()).toContain('app_data on n5 is gone');
});

it('pins no service to a read-only folder, a socket, a single file or the node’s logs', async () => {
  for (const file of ['/srv/www/index', '/var/run/docker.sock', '/etc/localtime', '/var/log/syslog'])
    data.machine('n4').files.write(file);
  const volumes = [
    '/srv/www:/www:ro',
    '/var/run/docker.sock:/socket',
    '/etc/localtime:/etc/localtime',
    '/var/log:/host',
  ];
  await data.up({ image: 'web:1', volumes });
  expect(isPinned()).toBe(false);
  await data.up({ volumes: [] });
  expect(data.app.scene.warnings).toEqual([]);
});

it('refuses an external volume that no node has, and starts on the node that has the right one', async () => {
  await data.up({ image: 'store:1' });
  data.machine('n5').volumes.set('legacy_data', volumeNamed('legacy_data'));
  data.machine('n5').files.write('/var/lib/docker/volumes/legacy_data/_data/table', 'rows');
  data.app.volumes = { data: { external: true, name: 'legacy-data' } };
  expect(await data.refusal(() => data.up({ volumes: ['data:/data'] }))).toContain(
    'no node has the external volume legacy-data; the nearest name is legacy_data',
  );
  data.app.volumes = { data: { external: true, name: 'legacy_data' } };
  await data.up();
  expect(data.rows('/data')).toBe('rows');
});

it('a database whose image has named no folder is refused an image that looks in an empty one', async () => {
  await data.up({ image: 'own-postgres:17', volumes: [`data:${PGDATA}`] });
  data.write(PGDATA);
  expect(await data.refusal(() => data.up({ image: 'postgres:18' }))).toContain('/var/lib/postgresql/18/docker');
  await data.up({ image: 'postgres:17' });
  expect(data.rows(PGDATA)).toBe('rows');
});

describe('a volume whose files were deleted', () => {
  async function emptyVolumeOf(image: string, folder: string): Promise<void> {
    await data.release({ image, volumes: [`data:${folder}`] });
    data.write(folder);
    await data.release();
    const { files } = data.machine();
    for (const path of files.list()) if (path.endsWith('/table')) files.remove(path);
  }

  it('starts no database, until the user agrees', async () => {
    await emptyVolumeOf('postgres:17', PGDATA);
    expect(await data.refusal(() => data.release())).toContain('the volume app_data on n4 is empty');
    await data.agreeing(() => data.release());
    expect(await data.status()).toBe('');
  });

  it('is no problem for another program', async () => {
    await emptyVolumeOf('spool:1', '/queue');
    await data.release();
    expect(await data.status()).toBe('');
  });
});
