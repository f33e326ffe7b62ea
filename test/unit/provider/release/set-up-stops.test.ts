/** What a shutdown, a move, a restore, an undo and a rollback do to the set-up of a database, on a simulated swarm. */
import { planHandover } from '../../../../core/swarm/volumes/handover';
import { secureAndStop } from '../../../../operations/data/guard';
import { moveVolume } from '../../../../operations/volumes/move';
import { forgetSetUps } from '../../../../operations/volumes/set-ups';
import type * as simulatedTime from '../../../support/simulated-time';
import { type DataScene, PGDATA } from '../../../support/simulation/data/scene';
import { HALF, outcomeOf, SetUpScene } from '../../../support/simulation/data/set-up-scene';
import { volumeNamed } from '../../../support/simulation/data/volumes';
import type { Workload } from '../../../support/simulation/docker/workload';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

let scene: SetUpScene;
let data: DataScene;
let workload: Workload;

beforeEach(async () => {
  scene = await SetUpScene.start();
  ({ data, workload } = scene);
});

describe('a set-up that an earlier run has left', () => {
  const switchOff = (): Promise<void> => secureAndStop(['app_db'], data.access, data.app.scene.context);

  beforeEach(async () => {
    workload.setUpTimes.set('postgres:17', 60_000);
    await scene.leaveUnwatched();
    workload.setUpTimes.clear();
  });

  it('is whole after a shutdown if it had finished', async () => {
    await scene.pass(70);
    await switchOff();
    await data.up();
    expect([data.rows(PGDATA), data.app.scene.warnings]).toEqual(['rows', []]);
  });

  it('is cut short by an earlier shutdown, which says so', async () => {
    await switchOff();
    expect(data.app.scene.warnings.join()).toContain('app_db is stopped while it sets up its data');
    expect(await outcomeOf(data.up())).toMatch(HALF);
  });

  it('keeps its volume from being moved', async () => {
    const move = { volume: 'app_data', to: data.machine().name === 'n4' ? 'n5' : 'n4' };
    expect(await data.refusal(() => moveVolume(data.app.volumeSwarm, move))).toContain(
      'app_db hasn’t finished setting up',
    );
  });

  it('is no longer suspected once a backup has replaced its files', async () => {
    await data.crash();
    const [swarm, snapshot] = [data.app.volumeSwarm, await data.app.look()];
    await forgetSetUps(
      swarm,
      planHandover(snapshot, 'app_data', swarm.nodeNamed(data.machine().name, snapshot), () => true),
    );
    expect(await outcomeOf(data.up())).toBe('passed');
  });
});

describe('a released database that starts empty', () => {
  const startEmpty = (changes = {}): Promise<string> =>
    scene.upAndWrite(() => data.agreeing(() => data.release(changes)));
  const emptyVolume = (): void => {
    data.machine().files.remove(`${volumeNamed('app_data').Mountpoint}/table`);
  };

  beforeEach(async () => {
    await scene.upAndWrite();
    await data.release();
    data.inputs = { convergeTimeoutSeconds: 30 };
    workload.setUpTimes.set('postgres:17', 55_000);
  });

  it.each([{}, { healthcheck: { test: 'pg_isready' } }])(
    'keeps its task at the time limit, with %j',
    async (changes) => {
      emptyVolume();
      expect(await startEmpty(changes)).toMatch(
        /app_db keeps its new version, as it is setting up its data[^]*fix: run this again to wait longer/,
      );
      const { length } = workload.list();
      await data.up();
      expect([workload.list().length, data.rows(PGDATA)]).toEqual([length, 'rows']);
    },
  );

  it('goes back to its old volume at the time limit, and the new one is marked', async () => {
    data.write(PGDATA, 'old rows');
    expect(await startEmpty({ volumes: [`logs:${PGDATA}`] })).toMatch(
      /rolled back[^]*app_logs on n. may be half set up/,
    );
    expect(data.rows(PGDATA)).toBe('old rows');
  });

  it.each([
    ['at the time limit', []],
    ['after a failed script', [{ after: 20_000, status: 3 }]],
  ])('goes back to its old folder of the same volume %s', async (_, endings) => {
    const folder = `${PGDATA}/next`;
    workload.endings.set('postgres:17', endings);
    const deploy = (): Promise<void> => data.agreeing(() => data.up({ environment: { PGDATA: folder } }));
    expect(await scene.upAndWrite(deploy, folder)).toMatch(/rolled back[^]*the folder next of .* may be half set up/);
    expect(data.rows(PGDATA)).toBe('rows');
    await data.release();
  });

  it('may finish before a rollback replaces its task', async () => {
    emptyVolume();
    await startEmpty();
    const start = (): number => Date.parse(data.app.tasks()[0]?.CreatedAt ?? '');
    const first = start();
    await scene.pass(10);
    await data.rollBack(1);
    expect(start() - first).toBeGreaterThanOrEqual(55_000);
  });

  it('is not brought back on half of its data by a rollback', async () => {
    emptyVolume();
    workload.endings.set('postgres:17', [{ after: 20_000, status: 3 }]);
    expect(await startEmpty()).toMatch(HALF);
    expect(await data.refusal(() => data.rollBack(1))).toContain('may be half set up');
  });
});
