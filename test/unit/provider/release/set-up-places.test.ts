/** The set-up of a database on storage that is remote, or that others use too, on a simulated swarm. */
import { EngineApi } from '../../../../core/docker/engine-api';
import { secureAndStop } from '../../../../operations/data/guard';
import { unmarkRemote } from '../../../../operations/volumes/set-ups';
import type * as simulatedTime from '../../../support/simulated-time';
import { type DataScene, PGDATA } from '../../../support/simulation/data/scene';
import { HALF, outcomeOf, SetUpScene } from '../../../support/simulation/data/set-up-scene';
import { volumeNamed } from '../../../support/simulation/data/volumes';
import type { Workload } from '../../../support/simulation/docker/workload';
import { on } from '../../../support/simulation/volume-scene';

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

/** Adds a service with another image of PostgreSQL, and the same volume. */
function addNeighbour(settings: object = {}): void {
  data.addImage('postgres:16', [PGDATA], { Env: [`PGDATA=${PGDATA}`] });
  data.others = { neighbour: { ...data.db, image: 'postgres:16', ...settings } };
}

const NFS = { type: 'nfs', device: ':/srv' };

describe.each([{ driver_opts: NFS }, { external: true, name: 'app_data' }])('on the NFS volume %j', (volume) => {
  beforeEach(() => {
    data.app.volumes = { data: volume };
    for (const name of volume.external ? ['n4', 'n5'] : [])
      data.machine(name).volumes.set('app_data', volumeNamed('app_data', NFS));
  });

  it('a failed script fails each run until the printed file is gone', async () => {
    scene.breakScript();
    expect(await outcomeOf(data.up())).toMatch(HALF);
    const refusal = await outcomeOf(data.up());
    expect(refusal).toMatch(/if the NFS folder \/srv was empty before: delete .* only then run: .* -- rm /);
    scene.removeMark(refusal);
    workload.setUpTimes.clear();
    await data.up();
  });

  describe('with an entrypoint whose words are unknown', () => {
    beforeEach(() => {
      jest.spyOn(EngineApi.prototype, 'taskLogs').mockResolvedValue('[Entrypoint] Initializing database');
    });

    it('a failed script fails the run', async () => {
      scene.breakScript();
      expect(await outcomeOf(data.up())).toMatch(HALF);
    });

    it('a failed script fails the run after a first task that wasn’t allowed to write', async () => {
      const denied = `chown: changing ownership of '${PGDATA}': Operation not permitted`;
      jest
        .spyOn(EngineApi.prototype, 'taskLogs')
        .mockImplementation((id) => Promise.resolve(id === workload.list()[0]?.ID ? denied : 'importing'));
      scene.breakScript();
      workload.endings.get('postgres:17')?.unshift({ after: 3000, status: 1 });
      expect(await outcomeOf(data.up())).toMatch(/importing.*may be half set up/);
    });

    it('a slow script is waited for', async () => {
      workload.setUpTimes.set('postgres:17', 100_000);
      const start = Date.now();
      await data.up();
      expect(Date.now() - start).toBeGreaterThanOrEqual(100_000);
    });
  });

  it('a repeated set-up is followed although a helper has stayed', async () => {
    addNeighbour({ ports: ['8080:8080'] });
    scene.breakScript();
    scene.removeMark(await outcomeOf(data.up()));
    scene.breakScript();
    expect(await outcomeOf(data.up())).toMatch(HALF);
  });

  it.each(['watched', 'unwatched'])('another volume on the same folder is refused after an end, %s', async (how) => {
    scene.breakScript();
    if (how === 'watched') expect(await outcomeOf(data.up())).toMatch(HALF);
    else await scene.leaveUnwatched();
    await scene.pass(120);
    data.app.volumes = { renamed: { driver_opts: { ...NFS, device: ':/srv/' } } };
    const rename = (): Promise<string> => outcomeOf(data.up({ volumes: [`renamed:${PGDATA}`] }));
    expect(await rename()).toContain('may be half set up');
    const again = await rename();
    expect(again).toContain('if the folder /srv was empty before');
    scene.removeMark(again);
    expect(await rename()).toBe('passed');
  });

  it('a restore through another node ends the mark', async () => {
    scene.breakScript();
    expect(await outcomeOf(data.up())).toMatch(HALF);
    const [swarm, snapshot] = [data.app.volumeSwarm, await data.app.look()];
    data.machine('n1').volumes.set('app_data', volumeNamed('app_data', NFS));
    await unmarkRemote(swarm, 'app_data', swarm.nodeNamed('n1', snapshot), snapshot.nodes);
    expect(await outcomeOf(data.up())).toBe('passed');
  });

  describe('a whole database that is new to its stack', () => {
    let log: string;

    beforeEach(() => {
      log = '2026-01-05 10:00:00.000 GMT [1] FATAL:  invalid value for parameter "work_mem"';
      jest.spyOn(EngineApi.prototype, 'taskLogs').mockImplementation(() => Promise.resolve(log));
      workload.setUpTimes.set('postgres:17', 10_000);
    });

    it.each([1, 137])('is not suspected if it ends with %d before it listens', async (status) => {
      workload.endings.set('postgres:17', [{ after: 3000, status }]);
      expect(await outcomeOf(data.up())).toBe('passed');
    });

    it('is not said to be setting up while its log is still empty', async () => {
      log = '';
      const report = jest.fn();
      data.app.scene.context.report = report;
      await data.up();
      expect(JSON.stringify(report.mock.calls)).toContain('not listening yet');
      expect(JSON.stringify(report.mock.calls)).not.toContain('setting up');
    });

    it('starts once its settings are corrected, although the logs of its crash loop are gone', async () => {
      workload.crashes.set('postgres:17', 3000);
      const failure = await outcomeOf(data.up());
      expect(failure).toContain('work_mem');
      expect(failure).not.toMatch(/half set up|removed/);
      await scene.pass(60);
      log = '';
      workload.crashes.clear();
      expect(await outcomeOf(data.release())).toBe('passed');
    });

    it('is told from an empty one whose first task had a wrong setting', async () => {
      workload.crashes.set('postgres:17', 3000);
      await outcomeOf(data.up());
      data.addImage('postgres:16', [PGDATA], { Env: [`PGDATA=${PGDATA}`] });
      workload.setUpTimes.set('postgres:16', 60_000);
      workload.endings.set('postgres:16', [{ after: 40_000, status: 3 }]);
      workload.programs = {
        restartDelay: 5000,
        start: ({ image }) => {
          if (image === 'postgres:16') log = 'running /docker-entrypoint-initdb.d/tables.sql';
          return {};
        },
      };
      expect(await outcomeOf(data.up({ image: 'postgres:16' }))).toMatch(HALF);
      expect(data.app.scene.warnings.join()).not.toContain('has found');
    });
  });

  describe('a released database that was stopped', () => {
    beforeEach(async () => {
      await data.up();
      await secureAndStop(['app_db'], data.access, data.app.scene.context);
      await data.app.run.refresh();
    });

    it('is followed if its log reports a new set-up, also after that line has gone', async () => {
      const start = 'The files belonging to this database system will be owned by user "postgres".';
      const until = Date.now() + 20_000;
      jest
        .spyOn(EngineApi.prototype, 'taskLogs')
        .mockImplementation(() => Promise.resolve(Date.now() < until ? start : 'INSERT'));
      scene.breakScript();
      expect(await outcomeOf(data.up())).toMatch(HALF);
      expect(data.app.scene.warnings).toEqual([expect.stringContaining('has found the volume app_data empty')]);
      expect(await outcomeOf(data.up())).toMatch(/no service was changed.*may be half set up/);
    });

    it('is not said to be empty if its image runs the scripts at each start', async () => {
      jest.spyOn(EngineApi.prototype, 'taskLogs').mockResolvedValue("/entrypoint.sh: create database 'events'");
      workload.setUpTimes.set('postgres:17', 10_000);
      expect([await outcomeOf(data.up()), data.app.scene.warnings]).toEqual(['passed', []]);
    });

    it('is not suspected otherwise, even if it is killed before it listens', async () => {
      workload.setUpTimes.set('postgres:17', 10_000);
      workload.endings.set('postgres:17', [{ after: 3000, status: 137 }]);
      expect(await outcomeOf(data.up())).toBe('passed');
    });
  });

  it.each(['with', 'after'])('a helper that starts %s the database, on another node, needn’t listen', async (time) => {
    data.db = { ...data.db, deploy: on('node.hostname == n4') };
    if (time === 'after') await data.up();
    addNeighbour({ deploy: on('node.hostname == n5') });
    workload.servers.set('postgres:16', 'deaf');
    expect(await outcomeOf(data.up())).toBe('passed');
  });
});

describe('a failed script fails the run', () => {
  const inFolder = (subpath: string): object => ({
    volumes: [{ type: 'volume', source: 'data', target: PGDATA, volume: { subpath } }],
  });

  beforeEach(() => {
    scene.breakScript();
  });

  it('beside a finished database in another subpath, whose files aren’t blamed', async () => {
    const { volumes, files } = data.machine('n4');
    volumes.set('app_data', volumeNamed('app_data'));
    for (const name of ['own', 'other']) files.makeFolder(`${volumeNamed('app_data').Mountpoint}/${name}`);
    addNeighbour(inFolder('other'));
    const failure = await scene.upAndWrite(() => data.up(inFolder('own')));
    expect(failure).toMatch(HALF);
    expect(failure).toContain('empty the folder /var/lib/docker/volumes/app_data/_data/own on');
    expect(await outcomeOf(data.up())).toContain('the folder own of the volume app_data');
  });

  it.each(['a new', 'an old'])('in a folder of a volume that has %s database too', async (age) => {
    addNeighbour({ environment: { PGDATA: `${PGDATA}/16` }, deploy: on('node.role == worker') });
    if (age === 'an old') {
      data.app.services = data.others;
      await data.app.up(data.policies);
      data.app.scene.simulation.containerOf('app_neighbour').write(`${PGDATA}/16/table`, 'rows');
    }
    const folder = `${PGDATA}/17`;
    expect(await scene.upAndWrite(() => data.up({ environment: { PGDATA: folder } }), folder)).toMatch(HALF);
    expect(await outcomeOf(data.up())).toContain('the folder 17 of the volume app_data');
  });

  it('beside a helper that listens on a port of its own', async () => {
    addNeighbour({ ports: ['8080:8080'] });
    expect(await scene.upAndWrite()).toMatch(HALF);
  });

  it('beside a helper that has been idle for hours since', async () => {
    addNeighbour();
    workload.servers.set('postgres:16', 'deaf');
    data.inputs = { convergeTimeoutSeconds: 10 };
    expect(await scene.upAndWrite()).toContain('not seen to listen');
    await scene.pass(7200);
    expect(await outcomeOf(data.up())).toMatch(HALF);
  });
});
