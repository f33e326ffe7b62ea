/** The image of a database with a script of the user as its command, on a simulated swarm. */
import type * as simulatedTime from '../../../support/simulated-time';
import { type DataScene, PGDATA } from '../../../support/simulation/data/scene';
import { HALF, outcomeOf, SetUpScene } from '../../../support/simulation/data/set-up-scene';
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

  it('once it has the `:ro` that the error names', async () => {
    data.inputs = { convergeTimeoutSeconds: 20 };
    expect(await outcomeOf(data.up(HELPER))).toContain('with `:ro`');
    expect(await outcomeOf(data.up({ volumes: [`data:${PGDATA}:ro`] }))).toBe('passed');
  });

  it('if its database is in another stack', async () => {
    await data.up();
    const text = JSON.stringify({ services: { helper: HELPER }, volumes: ON_NFS });
    expect(await outcomeOf(new StackRun(data.app.scene, 'other').up(text))).toBe('passed');
  });
});
