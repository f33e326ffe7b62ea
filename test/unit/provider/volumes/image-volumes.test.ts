/** The `VOLUME`s of images on a simulated swarm. Rows are read as the service sees them. */
import { setTimeout } from 'node:timers/promises';
import { startsNoTasks } from '../../../../core/swarm/services/stop-for-update';
import { pinOf } from '../../../../core/swarm/data/volumes/marks';
import { secureAndStop } from '../../../../operations/data/guard';
import type * as simulatedTime from '../../../support/simulated-time';
import { DataScene, PGDATA } from '../../../support/simulation/data/scene';
import { on } from '../../../support/simulation/volume-scene';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

let data: DataScene;
beforeEach(async () => {
  data = await DataScene.start();
});

const spec = () => data.app.scene.service('app_db').Spec;
const OWN = 'app_folder-db-var-lib-postgresql-data';
const LAYOUTS: [string, string[], string][] = [
  ['below a volume', ['data:/var/lib/postgresql'], '/var/lib/docker/volumes/app_data/_data/data'],
  ['below a folder', ['/srv/pg:/var/lib/postgresql'], '/srv/pg/data'],
  ['without a mount', [], `/var/lib/docker/volumes/${OWN}/_data`],
  ['in a volume without a name', [PGDATA], `/var/lib/docker/volumes/${OWN}/_data`],
];

describe.each(LAYOUTS)('the data of PostgreSQL 17 %s', (_, volumes, folder) => {
  beforeEach(async () => {
    for (const name of ['n4', 'n5']) data.machine(name).files.makeFolder('/srv/pg');
    await data.release({ image: 'postgres:17', volumes });
    data.write(PGDATA);
  });

  it('survives a crash, a release, a restart and a rollback, without a setting, a warning or drift', async () => {
    for (const step of [() => data.crash(), () => data.release(), () => data.restart(), () => data.rollBack(1)]) {
      await step();
      expect(data.rows(PGDATA)).toBe('rows');
    }
    expect([data.machine().files.read(`${folder}/table`), pinOf(spec())?.kind]).toEqual(['rows', 'pinned']);
    await data.release();
    await data.app.run.refresh();
    expect([await data.up(), await data.status(), data.app.scene.warnings]).toEqual([[], '', []]);
  });

  it('is not left behind for PostgreSQL 18', async () => {
    expect(await data.refusal(() => data.up({ image: 'postgres:18' }))).toContain(
      `app_db would look for its data in /var/lib/postgresql/18/docker and start empty, while its data is at ${PGDATA}`,
    );
  });
});

it.each(LAYOUTS.slice(0, 2))('the data of PostgreSQL 17 %s is not shared with a second replica', async (_, volumes) => {
  for (const name of ['n4', 'n5']) data.machine(name).files.makeFolder('/srv/pg');
  await data.release({ image: 'postgres:17', volumes });
  expect(await data.refusal(() => data.up({ deploy: { replicas: 2 } }))).toContain(
    'set `replicas: 1`, or give each replica its own volume',
  );
});

it.each(['/app/logs', '/cache', '/srv/build', '/vendor', '/data/tmp'])(
  'the VOLUME %s keeps its files',
  async (path) => {
    data.addImage('shop:1', [path]);
    await data.release({ image: 'shop:1' });
    data.write(path);
    await data.crash();
    await data.release();
    expect(data.rows(path)).toBe('rows');
  },
);

describe('a database without a mount', () => {
  it('stops before its new task starts, even behind a published port', async () => {
    data.inputs = { startFirst: true };
    await data.release({ image: 'redis:7', ports: ['6379:6379'] });
    await data.release();
    expect([spec().UpdateConfig?.Order, data.app.scene.simulation.swarm.workload.overlaps]).toEqual(['stop-first', []]);
  });

  it('keeps what it has written, although its command looks like that of a client', async () => {
    await data.release({ image: 'postgres:17', command: ['sh', '-c', '/start.sh & psql -f /seed.sql; wait'] });
    data.write(PGDATA);
    await data.release();
    expect(data.rows(PGDATA)).toBe('rows');
  });

  it('keeps its volume when the image drops its VOLUME', async () => {
    await data.up({ image: 'redis:7' });
    data.write('/data');
    await data.up({ image: 'redis:8' });
    expect(data.rows('/data')).toBe('rows');
  });

  it('is free again once its volume is disposable', async () => {
    await data.up({ image: 'redis:7' });
    data.write('/data');
    data.policies = { 'app_folder-db-data': 'disposable' };
    await data.up();
    expect(pinOf(spec())).toBeUndefined();
    await data.release();
    expect([data.rows('/data'), await data.status()]).toEqual([undefined, '']);
  });

  it('is renamed only together with its volume', async () => {
    await data.up({ image: 'postgres:17' });
    data.write(PGDATA);
    data.app.services = { sql: { image: 'postgres:17' } };
    expect(await data.refusal(() => data.app.up())).toContain(
      `give app_sql a volume with \`name: ${OWN}\` at ${PGDATA}`,
    );
    data.app.services = { sql: { image: 'postgres:17', volumes: [`data:${PGDATA}`] } };
    data.app.volumes = { data: { name: OWN } };
    await data.app.up();
    expect(data.rows(PGDATA, 'app_sql')).toBe('rows');
  });
});

describe.each(LAYOUTS.slice(0, 3))('a database that already has an unnamed volume %s', (_, volumes, folder) => {
  beforeEach(async () => {
    for (const name of ['n4', 'n5']) data.machine(name).files.makeFolder('/srv/pg');
    data.addImage('postgres:old', []);
    await data.release({ image: 'postgres:old', volumes });
    await data.release();
    data.addImage('postgres:old', [PGDATA]);
    await data.crash();
    data.write(PGDATA);
  });

  const releaseAnother = (): Promise<unknown> => {
    data.others = { web: { image: 'web:1' } };
    return data.up();
  };
  const failRelease = async (): Promise<void> => {
    data.addImage('postgres:broken', [PGDATA]);
    data.app.scene.simulation.swarm.workload.brokenImages.add('postgres:broken');
    await expect(data.up({ image: 'postgres:broken' })).rejects.toThrow('rolled back');
  };
  const stopAndStart = async (): Promise<void> => {
    const updates = jest.spyOn(data.app.scene.simulation.swarm.workload, 'update');
    await secureAndStop(['app_db'], data.access, data.app.scene.context);
    expect(updates.mock.calls.filter(([, next]) => !startsNoTasks(next))).toEqual([]);
    await data.app.run.refresh();
    await data.up();
  };
  const drainAndReturn = async (): Promise<void> => {
    const drained = { availability: 'drain' } as const;
    expect(await data.app.setWorkers({ n4: drained, n5: drained })).toBe('');
    expect(await data.app.setWorkers({ n4: {}, n5: {} })).toBe('');
    await releaseAnother();
  };

  it('keeps its task in the release of another service, and is named with the command that secures it', async () => {
    const tasks = data.app.tasks();
    await releaseAnother();
    expect(data.app.tasks()).toEqual(tasks);
    expect(await data.status()).toMatch(/^warning: app_db: its data at .* unnamed volume .*\n.* restart test app_db$/);
    await data.restart();
    await data.app.run.refresh();
    expect([await data.up(), data.rows(PGDATA)]).toEqual([[], 'rows']);
  });

  it.each<[string, () => Promise<unknown>]>([
    ['a release', () => data.release()],
    ['a failed release', failRelease],
    ['a rollback', () => data.rollBack(1)],
    ['off and on', stopAndStart],
    ['a drain', drainAndReturn],
    ['a pause with no replicas', () => data.up({ deploy: { replicas: 0 } }).then(() => data.up({ deploy: {} }))],
  ])('is secured by %s', async (_step, step) => {
    await step();
    await data.crash();
    expect([data.rows(PGDATA), data.machine().files.read(`${folder}/table`), await data.status()]).toEqual([
      'rows',
      'rows',
      '',
    ]);
  });

  it('keeps its task and its spec if its release is refused for a constraint that leads away from its rows', async () => {
    const other = data.app.runsOn('db').includes('n4') ? 'n5' : 'n4';
    const [tasks, before] = [data.app.tasks(), structuredClone(spec())];
    expect(await data.refusal(() => data.up({ deploy: on(`node.hostname == ${other}`) }))).toContain(
      'no service was changed',
    );
    expect([data.app.tasks(), spec(), data.rows(PGDATA)]).toEqual([tasks, before, 'rows']);
  });

  it('has its rows when its stack is removed and deployed again', async () => {
    await data.app.run.down();
    await data.up();
    expect(data.rows(PGDATA)).toBe('rows');
  });

  it('returns to its rows after swarm has replaced the task and deleted its container', async () => {
    await releaseAnother();
    const old = data.app.scene.simulation.containerOf('app_db');
    await data.crash();
    old.remove({ withVolumes: true });
    data.write(PGDATA, 'newer');
    expect(await data.status()).toMatch(/^app_db: has started again without its data/);
    await data.restart();
    expect([data.rows(PGDATA), data.rowsOnDisks, await data.status()]).toEqual(['rows', ['newer', 'rows'], '']);
  });

  it('is secured by the next run, wherever a restart fails', async () => {
    await releaseAnother();
    const { faults } = data.app.scene.simulation;
    const before = faults.before.bind(faults);
    let left = 0;
    faults.before = (machine, request) =>
      /^(POST|DELETE) /.test(request) && left-- === 0 ? Promise.reject(new Error('cut')) : before(machine, request);
    for (let allowed = 0; left <= 0; allowed++) {
      left = allowed;
      await data.restart().catch(() => undefined);
      expect(data.rowsOnDisks).toEqual(['rows']);
    }
    expect([data.rows(PGDATA), await data.status()]).toEqual(['rows', '']);
  });

  it('is not replaced while its node does not answer', async () => {
    await releaseAnother();
    data.machine().setPower('off');
    expect(await data.refusal(() => data.release())).toContain('could not be checked');
  });
});

describe('the VOLUMEs of any program with one replica', () => {
  const VOLUMES = ['/tmp', '/var/log/shop', '/srv/code', '/srv/storage'];
  const code = (): string | undefined => data.app.scene.simulation.containerOf('app_db').read('/srv/code/new');

  beforeEach(async () => {
    data.addImage('shop:1', VOLUMES, { files: ['/srv/code/index'] });
    data.addImage('shop:2', VOLUMES, { files: ['/srv/code/index'] });
    data.addImage('shop:3', VOLUMES, { files: ['/srv/code/index', '/srv/code/new'] });
    data.inputs = { startFirst: true };
    await data.release({ image: 'shop:1', ports: ['80:80'] });
    for (const path of ['/tmp', '/srv/storage']) data.write(path);
  });

  it('outlast a crash, a release, a new image and a rollback, but for temporary files', async () => {
    for (const step of [
      () => data.crash(),
      () => data.release(),
      () => data.up({ image: 'shop:2' }),
      () => data.rollBack(1),
    ]) {
      await step();
      expect([data.rows('/srv/storage'), data.rows('/tmp')]).toEqual(['rows', undefined]);
    }
    expect([pinOf(spec())?.kind, spec().UpdateConfig?.Order]).toEqual(['pinned', 'stop-first']);
    expect([await data.status(), data.app.scene.warnings]).toEqual(['', []]);
  });

  it.each([
    ['source', ''],
    ['data', undefined],
  ])('hide no files of a new image before the user has said `%s`', async (kind, expected) => {
    expect(await data.refusal(() => data.up({ image: 'shop:3' }))).toMatch(
      /new image of app_db has other files in its VOLUME \/srv\/code, .*\n.*`'db:\/srv\/code': source`.*`'db:\/srv\/code': data`$/,
    );
    data.inputs = { mounts: { 'db:/srv/code': kind } };
    await data.up();
    expect([code(), data.rows('/srv/storage'), await data.status()]).toEqual([expected, 'rows', '']);
  });

  it('are shared with a second replica by the line `data`', async () => {
    data.inputs = { mounts: { 'db:/srv/code': 'source', 'db:/srv/storage': 'data' } };
    await data.up({ deploy: { replicas: 2 } });
    expect([
      data.app.tasks().length,
      data.rows('/srv/storage'),
      data.app.copies('app_folder-db-srv-storage.2'),
    ]).toEqual([2, 'rows', []]);
  });
});

it('the VOLUME of a global service outlasts its task on each node', async () => {
  data.addImage('agent:1', ['/var/lib/agent']);
  await data.release({ image: 'agent:1', deploy: { mode: 'global', ...on('node.role == worker') } });
  data.write('/var/lib/agent');
  await data.release();
  expect([data.app.copies('app_folder-db-var-lib-agent'), data.rowsOnDisks, await data.status()]).toEqual([
    ['n4', 'n5'],
    ['rows'],
    '',
  ]);
});

describe('a task that an earlier version has started with unnamed volumes', () => {
  beforeEach(async () => {
    data.addImage('shop:1', []);
    await data.release({ image: 'shop:1' });
    data.addImage('shop:1', ['/srv/code', '/srv/storage'], { files: ['/srv/code/index'] });
    await data.crash();
    await data.app.unpin();
  });

  it('is not named while it has written nothing', async () => {
    await data.up();
    expect([await data.status(), data.app.scene.warnings]).toEqual(['', []]);
  });

  it('stays in the upgrade, and passes its files on to the next release', async () => {
    data.write('/srv/storage');
    const tasks = data.app.tasks();
    await data.up();
    expect(data.app.tasks()).toEqual(tasks);
    expect(await data.status()).toMatch(
      /^warning: app_db: its data at \/srv\/storage is in the unnamed volume .*\n.*restart test app_db$/,
    );
    await data.release();
    await data.crash();
    expect([data.rows('/srv/storage'), await data.status()]).toEqual(['rows', '']);
  });
});

it('drains one of the nodes on which a service has data in unnamed volumes', async () => {
  data.addImage('files:1', []);
  const placement = { constraints: ['node.role == worker'], max_replicas_per_node: 1 };
  await data.up({ image: 'files:1', volumes: ['data:/srv'], deploy: { replicas: 2, placement } });
  data.addImage('files:1', ['/srv/files']);
  await data.crash();
  await setTimeout(60_000);
  data.app.scene.simulation.swarm.settle();
  for (const name of ['n4', 'n5'])
    [...data.machine(name).containersById.values()]
      .find(({ state }) => state === 'running')
      ?.write('/srv/files/table', name);
  expect(await data.status()).toMatch(/unnamed volume \w+ on n4[^]*unnamed volume \w+ on n5/);
  expect(await data.app.setWorkers({ n4: { availability: 'drain' }, n5: {} })).toBe('');
  expect([data.rowsOnDisks, await data.status()]).toEqual([['n4', 'n5'], '']);
});

it.each([1, 2])(
  'releases %i replicas without data with one pull, no list of volumes and no script',
  async (replicas) => {
    data.addImage('shop', ['/tmp']);
    data.app.scene.simulation.digests.set('shop:2', `sha256:${'2'.repeat(64)}`);
    await data.up({ image: 'shop:1', deploy: { replicas, update_config: { order: 'start-first' } } });
    const requests = jest.spyOn(data.app.scene.simulation.faults, 'before');
    await data.up({ image: 'shop:2' });
    const made = requests.mock.calls.map(([, request]) => request);
    expect(made.filter((request) => /images\/create|\/volumes|^exec (?!logins)/.test(request))).toEqual([
      'POST /images/create',
    ]);
  },
);
