/** The image of a database with a script of the user as its command, on a simulated swarm. */
import { setTimeout } from 'node:timers/promises';
import type * as simulatedTime from '../../../support/simulated-time';
import { type DataScene, PGDATA } from '../../../support/simulation/data/scene';
import { HALF, outcomeOf, SetUpScene } from '../../../support/simulation/data/set-up-scene';
import { Refusal } from '../../../support/simulation/docker/refusal';
import { StackRun } from '../../../support/simulation/stack-run';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

const ON_NFS = { data: { name: 'app_data', driver_opts: { type: 'nfs', device: ':/srv' } } };
const HELPER = { image: 'postgres:16', command: '/backup.sh', volumes: [`data:${PGDATA}`] };

let scene: SetUpScene;
let data: DataScene;

beforeEach(async () => {
  scene = await SetUpScene.start();
  ({ data } = scene);
  data.addImage('postgres:16', [PGDATA], { Env: [`PGDATA=${PGDATA}`] });
  scene.workload.servers.set('postgres:16', 'deaf');
});

describe('a set-up that ends halfway fails the run', () => {
  beforeEach(() => {
    data.db = { ...data.db, entrypoint: ['sh', '/start.sh'] };
    scene.breakScript();
  });

  it.each([{}, { command: 'postgres' }, { entrypoint: ['sh', '-c', 'sleep 5; /start.sh'] }])(
    'with %j',
    async (more) => {
      expect(await scene.upAndWrite(() => data.up(more))).toMatch(HALF);
    },
  );

  it('on NFS', async () => {
    data.app.volumes = ON_NFS;
    expect(await outcomeOf(data.up())).toMatch(HALF);
  });

  it.each([
    ['beside a helper that may write', HELPER.volumes],
    ['in the `VOLUME` of its image', []],
  ])('with files in initdb.d, %s', async (_, own) => {
    if (own.length > 0) data.others = { helper: HELPER };
    const volumes = [...own, 'logs:/docker-entrypoint-initdb.d:ro'];
    expect(await scene.upAndWrite(() => data.up({ volumes }))).toMatch(/app_db is removed again.*may be half set up/);
  });

  it('beside a helper that only reads', async () => {
    data.others = { helper: { ...HELPER, volumes: [`data:${PGDATA}:ro`] } };
    expect(await scene.upAndWrite()).toMatch(HALF);
  });
});

describe('a helper needn’t listen', () => {
  beforeEach(() => {
    data.app.volumes = ON_NFS;
  });

  it.each([
    { command: 'bash' },
    { command: ['/bin/sh', '-c', 'while true; do sleep 60; done'] },
    { deploy: { restart_policy: { condition: 'none' } } },
  ])('with %j', async (more) => {
    expect(await outcomeOf(data.up({ ...HELPER, ...more }))).toBe('passed');
  });

  it('if it writes to the `VOLUME` of its image', async () => {
    expect(await scene.upAndWrite(() => data.up({ ...HELPER, volumes: [] }))).toBe('passed');
  });

  it.each([{}, { entrypoint: '/start.sh' }])('and may exit until a database with %j is up', async (more) => {
    data.others = { helper: HELPER };
    scene.workload.setUpTimes.set('postgres:17', 20_000);
    scene.workload.endings.set('postgres:16', [{ after: 3000, status: 1 }]);
    expect(await outcomeOf(data.up(more))).toBe('passed');
  });

  it('if its database is in another stack', async () => {
    await data.up();
    const text = JSON.stringify({ services: { helper: HELPER }, volumes: ON_NFS });
    expect(await outcomeOf(new StackRun(data.app.scene, 'other').up(text))).toBe('passed');
  });
});

describe.each([
  ['a local volume', { data: {} }],
  ['NFS', ON_NFS],
])('on %s, the task shows what a script is', (_, volumes) => {
  const refuse = (request: RegExp): void => {
    data.app.scene.simulation.faults.add({ request, times: Infinity, refusal: new Refusal(500, 'failed') });
  };
  /** The simulated nodes don't share their NFS volumes. */
  const write = (file: string): void => {
    for (const machine of data.app.scene.simulation.machines)
      machine.containerWith('app_data')?.write(`${PGDATA}/${file}`);
  };

  beforeEach(() => {
    data.app.volumes = volumes;
    data.db = { ...data.db, entrypoint: '/start.sh' };
    for (const image of ['postgres:16', 'postgres:17']) scene.workload.processes.set(image, ['sh', 'sleep']);
  });

  it.each(['/backup.sh', '/entrypoint.sh', undefined])(
    'a lone helper that writes passes, with the command %s',
    async (command) => {
      data.db = { ...HELPER, command };
      expect(await scene.upAndWrite()).toBe('passed');
    },
  );

  it.each([
    ['sleep', 'app_db: a database may still start'],
    ['postgres', 'app_db: the database doesn’t listen yet'],
  ])('with the process %s, the wait is shown as: %s', async (name, text) => {
    scene.workload.processes.set('postgres:17', [name]);
    scene.workload.setUpTimes.set('postgres:17', 40_000);
    await scene.upAndWrite();
    expect(data.app.scene.statuses.findLast((line) => line.includes('database'))).toContain(text);
  });

  it('a script may write and exit before it starts its server', async () => {
    scene.breakScript();
    expect(await scene.upAndWrite()).toBe('passed');
  });

  it('a helper is not marked when it is removed after a failed run', async () => {
    data.db = HELPER;
    await scene.leaveUnwatched();
    await data.app.run.down();
    expect(await outcomeOf(data.up())).toBe('passed');
  });

  it('a helper passes on a node without `ps`', async () => {
    refuse(/\/top$/);
    expect(await scene.upAndWrite(() => data.up(HELPER))).toBe('passed');
  });

  it('an end fails the run if the files can’t be read', async () => {
    refuse(/\/archive$/);
    scene.breakScript();
    expect(await scene.upAndWrite()).toMatch(HALF);
  });

  it.each([
    ['The files belonging to this database system', /^passed$/],
    ['Skipping', /may be half set up/],
  ])('after an unwatched end, the next task’s log decides: %s', async (log, outcome) => {
    scene.breakScript();
    await scene.leaveUnwatched();
    await scene.pass(120);
    write('PG_VERSION');
    for (const { ID } of scene.workload.list().filter(({ Status }) => Status.State === 'running'))
      scene.workload.logs.set(ID, log);
    expect(await outcomeOf(data.up())).toMatch(outcome);
  });

  it('a set-up that begins and ends between two looks fails the run', async () => {
    scene.breakScript();
    const { ending } = await scene.startAndWrite();
    write('PG_VERSION');
    expect(await ending).toMatch(HALF);
  });

  it('a server that was seen once counts, wherever it has put its files', async () => {
    scene.breakScript();
    scene.workload.processes.set('postgres:17', ['sh', 'initdb']);
    const { ending } = await scene.startAndWrite();
    await setTimeout(10_000);
    scene.workload.processes.set('postgres:17', ['sh']);
    expect(await ending).toMatch(HALF);
  });

  it('a set-up that begins after the first minute fails the run that still waits', async () => {
    scene.workload.setUpTimes.set('postgres:17', 120_000);
    scene.workload.endings.set('postgres:17', [{ after: 100_000, status: 3 }]);
    const { ending } = await scene.startAndWrite(() => data.up({ healthcheck: { test: 'pg_isready' } }));
    await setTimeout(80_000);
    write('PG_VERSION');
    expect(await ending).toMatch(HALF);
  });
});
