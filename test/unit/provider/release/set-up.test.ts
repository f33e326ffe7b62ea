/** A set-up fails a release only if a run has seen its task end, on a simulated swarm. */
import { gzipSync } from 'node:zlib';
import { STACK_LABEL } from '../../../../core/compose/objects';
import { EngineApi } from '../../../../core/docker/engine-api';
import { required } from '../../../support/histories/files';
import type * as simulatedTime from '../../../support/simulated-time';
import { type DataScene, PGDATA } from '../../../support/simulation/data/scene';
import { HALF, outcomeOf, SetUpScene } from '../../../support/simulation/data/set-up-scene';
import type { Workload } from '../../../support/simulation/docker/workload';
import { Scene } from '../../../support/simulation/scene';
import { StackRun } from '../../../support/simulation/stack-run';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

const UNKNOWN = expect.stringContaining('it is unknown whether app_db has finished its set-up') as string;
const ON_NFS = { data: { driver_opts: { type: 'nfs', device: ':/srv' } } };

let scene: SetUpScene;
let data: DataScene;
let workload: Workload;

beforeEach(async () => {
  scene = await SetUpScene.start();
  ({ data, workload } = scene);
});

afterEach(() => {
  jest.restoreAllMocks();
});

const warnings = (): string[] => data.app.scene.warnings;

describe('a first task that is killed', () => {
  const kill = (image = 'postgres:17'): unknown => workload.endings.set(image, [{ after: 3000, status: 137 }]);

  beforeEach(() => {
    workload.setUpTimes.set('postgres:17', 10_000);
  });

  it('fails the run on a new volume, and each further run until the printed file is gone', async () => {
    kill();
    expect(await scene.upAndWrite()).toMatch(
      /killed during its first start.*app_db is removed again.*app_data on n. may be half set up.*\n +fix: `journalctl`/,
    );
    const refusal = await outcomeOf(data.up());
    expect(workload.services.size).toBe(0);
    expect(refusal).toMatch(/app_data on n. may be half set up[^]*to repeat the set-up, first: .*volumes .*app_data/);
    scene.removeMark(refusal);
    await data.up();
    expect(data.rows(PGDATA)).toBe('rows');
  });

  it('is only a crash if it has written nothing', async () => {
    kill();
    await data.up();
    expect(warnings()).toEqual([expect.stringContaining('app_db crashed once')]);
  });

  it('is only a crash on a volume that has files', async () => {
    await scene.upAndWrite();
    workload.remove(data.app.scene.service('app_db').ID);
    kill();
    await data.release();
    expect(warnings().join()).toContain('app_db crashed once');
  });

  it('is only a crash of a service that is no database', async () => {
    kill('store:1');
    expect(await scene.upAndWrite(() => data.up({ image: 'store:1' }))).toBe('passed');
    expect(warnings()).toEqual([expect.stringContaining('app_db crashed once')]);
  });
});

it('a new database that exits at each start is no set-up to wait for, and its correction gets no warning', async () => {
  workload.setUpTimes.set('postgres:17', 60_000);
  workload.crashes.set('postgres:17', 3000);
  expect(await outcomeOf(data.up())).toMatch(/failed \d times\b(?!.*setting up).*\n +fix: (?!to wait)/);
  await scene.pass(20);
  workload.crashes.clear();
  expect([await scene.upAndWrite(() => data.release()), warnings()]).toEqual(['passed', []]);
});

describe('a set-up of a minute whose script fails after 40 s', () => {
  beforeEach(() => {
    scene.breakScript();
  });

  it('fails the run with the log of that task, although nothing waits for it', async () => {
    jest
      .spyOn(EngineApi.prototype, 'taskLogs')
      .mockImplementation((id) => Promise.resolve(id === workload.list()[0]?.ID ? 'ERROR: syntax error' : 'ready'));
    const failure = await scene.upAndWrite();
    expect([failure, failure]).toEqual([expect.stringMatching(HALF), expect.stringContaining('syntax error')]);
    await expect(data.up()).rejects.toThrow(/no service was changed.*may be half set up/);
  });

  it('shows the whole log that goes with the service, and keeps it out of the error', async () => {
    const lines = ['InnoDB: cannot allocate memory', ...Array<string>(40).fill('advice'), '[ERROR] Aborting'];
    jest
      .spyOn(EngineApi.prototype, 'taskLogs')
      .mockImplementation(() => Promise.resolve(workload.services.size > 0 ? `${lines.join('\n')}\n` : ''));
    expect(await scene.upAndWrite()).not.toContain('InnoDB');
    expect(warnings()).toEqual([['app_db is removed with its log, which ends with:', ...lines].join('\n    ')]);
  });

  it('fails the run in a folder of the node', async () => {
    for (const { files } of data.app.scene.simulation.machines) files.makeFolder('/srv/db');
    const failure = await scene.upAndWrite(() => data.up({ volumes: [`/srv/db:${PGDATA}`] }));
    expect(failure).toMatch(/app_db is removed again.*to repeat the set-up, first: empty the folder \/srv\/db on/);
  });

  it('fails the run after a first task that has written nothing', async () => {
    workload.endings.get('postgres:17')?.unshift({ after: 2000, status: 1 });
    const ending = outcomeOf(data.up());
    await scene.pass(20);
    data.write(PGDATA);
    expect(await ending).toMatch(HALF);
  });

  it.each(['up', 'release', 'restart'] as const)('fails the next %s that sees its end', async (change) => {
    await scene.leaveUnwatched();
    const failure = await outcomeOf(data[change]());
    expect(failure).toMatch(HALF);
    scene.removeMark(failure);
    await data.up();
  });

  it('gets one warning if no run has seen its end', async () => {
    await scene.leaveUnwatched();
    await scene.pass(120);
    await data.up();
    await data.release();
    expect([data.rows(PGDATA), warnings()]).toEqual(['rows', [UNKNOWN]]);
  });

  it('gets a warning on NFS, where its files can’t be seen', async () => {
    data.app.volumes = ON_NFS;
    expect(await outcomeOf(data.up())).toBe('passed');
    expect(warnings()).toEqual([UNKNOWN, expect.stringContaining('app_db crashed once')]);
  });

  it('only marks its own folder of a volume that has another database', async () => {
    data.addImage('postgres:16', [PGDATA], { Env: [`PGDATA=${PGDATA}`] });
    const deploy = { placement: { constraints: ['node.hostname == n4'] } };
    data.others = { old: { ...data.db, image: 'postgres:16', environment: { PGDATA: `${PGDATA}/16` }, deploy } };
    data.app.services = data.others;
    await data.app.up(data.policies);
    data.app.scene.simulation.containerOf('app_old').write(`${PGDATA}/16/table`, 'rows');
    const folder = `${PGDATA}/17`;
    expect(await scene.upAndWrite(() => data.up({ environment: { PGDATA: folder } }), folder)).toMatch(HALF);
    expect(await outcomeOf(data.up())).toContain('the folder 17 of the volume app_data');
  });
});

it('a job that depends on a new database starts once that listens, although its task counts as running before', async () => {
  const migrate = { image: 'web:1', deploy: { mode: 'replicated-job' }, depends_on: ['db'] };
  data.others = { migrate };
  workload.setUpTimes.set('postgres:17', 40_000);
  expect(await scene.upAndWrite()).toBe('passed');
  const [database = 0, job = 0] = workload.list().map(({ CreatedAt }) => Date.parse(CreatedAt));
  expect(job - database).toBeGreaterThanOrEqual(40_000);
});

it('a failed service that makes way for its predecessor has its log shown', async () => {
  const { scene: swarm } = data.app;
  await swarm.deploy('services: { old: { image: "web:1", ports: ["80:80"] } }');
  workload.crashes.set('web:2', 1000);
  jest.spyOn(EngineApi.prototype, 'taskLogs').mockResolvedValue('no such module');
  const failure = await outcomeOf(swarm.deploy('services: { new: { image: "web:2", ports: ["80:80"] } }'));
  expect(failure).toContain('removed again: app_new');
  expect(warnings()).toEqual(['app_new is removed with its log, which ends with:\n    no such module']);
});

describe('a set-up that takes longer than the time limit', () => {
  beforeEach(async () => {
    data.inputs = { startTimeoutSeconds: 100 };
    workload.setUpTimes.set('postgres:17', 180_000);
    expect(await scene.upAndWrite()).toMatch(
      /no progress for 100 s.*app_db was left running, as it may be setting up its data.*\n +fix: to wait for it again/,
    );
    workload.setUpTimes.clear();
  });

  it('goes on until the next run passes', async () => {
    await data.up();
    expect([workload.list().length, warnings()]).toEqual([1, []]);
  });

  it('keeps running after six restarts that no run has seen, and the next run passes', async () => {
    await scene.pass(100);
    for (let restarts = 0; restarts < 6; restarts++) await data.crash();
    const tasks = data.app.tasks();
    await data.up();
    expect([data.app.tasks(), data.rows(PGDATA), warnings()]).toEqual([tasks, 'rows', [UNKNOWN]]);
  });

  it.each(['release', 'restart'] as const)('finishes before a %s replaces its task', async (change) => {
    const start = (): number => Date.parse(data.app.tasks()[0]?.CreatedAt ?? '');
    const first = start();
    await scene.pass(30);
    await data[change]();
    expect(start() - first).toBeGreaterThanOrEqual(180_000);
    expect(warnings()).toEqual([]);
  });

  it('is not interrupted at the time limit of a change', async () => {
    data.inputs = { startTimeoutSeconds: 20 };
    const tasks = data.app.tasks();
    expect(await outcomeOf(data.release())).toMatch(/set-up of app_db.*after 20 s[^]*docker service rm app_db/);
    expect(data.app.tasks()).toEqual(tasks);
  });

  it('is taken up from the record of 0.4.0', async () => {
    const { ID: id, NodeID: nodeId = '' } = required(data.app.tasks()[0]);
    const place = { kind: 'volume', source: 'app_data' };
    const record = [
      { service: 'app_files', places: {}, earlierTasks: [], firstTasks: [{ id: 'other', nodeId }] },
      {
        service: 'app_db',
        folders: [place],
        places: { [nodeId]: [place] },
        earlierTasks: [],
        firstTasks: [{ id, nodeId }],
      },
    ];
    const labels = { [STACK_LABEL]: 'app', 'pulumi-swarm.set-ups': '1' };
    await data.access.onManager(({ api }) =>
      api.configCreate('app.set-ups.old', gzipSync(JSON.stringify(record)), labels),
    );
    expect((await data.app.scene.history()).setUps).toEqual([
      { service: 'app_db', folders: [place], places: [place], taskId: id },
    ]);
    await data.up();
    expect([(await data.app.scene.history()).setUps, warnings()]).toEqual([undefined, []]);
  });
});

describe('a released database that starts empty, as agreed', () => {
  beforeEach(async () => {
    await scene.upAndWrite();
    scene.breakScript();
  });

  it('goes back to its old volume after a failed script, and the new one is marked', async () => {
    const deploy = (): Promise<void> => data.agreeing(() => data.up({ volumes: [`logs:${PGDATA}`] }));
    expect(await scene.upAndWrite(deploy)).toMatch(/rolled back[^]*app_logs on n. may be half set up/);
    expect(data.rows(PGDATA)).toBe('rows');
  });
});

it('a new database on a node without a login is not waited for', async () => {
  const bare = await Scene.start();
  bare.simulation.imageConfigs.set('postgres:17', { Volumes: { [PGDATA]: {} } });
  for (const { name, address, pulledImages } of bare.simulation.machines.slice(0, 4)) {
    bare.run.checked.addNode(address, { name, connection: { host: name, privateKey: 'a key' } });
    pulledImages.add('postgres:17');
  }
  const db = { ...data.db, deploy: { placement: { constraints: ['node.hostname != n4', 'node.role == worker'] } } };
  const first = { image: 'postgres:17', command: 'bash', volumes: [`other:${PGDATA}`] };
  const start = Date.now();
  await new StackRun(bare).up(JSON.stringify({ services: { first, db }, volumes: { data: {}, other: {} } }));
  expect(Date.now() - start).toBeLessThan(30_000);
});

it('a mark that 0.4.0 has left for a remote volume still stops the stack', async () => {
  data.app.volumes = ON_NFS;
  data.machine('n4').files.write('/var/lib/pulumi-swarm.half-set-up.%2Fsrv');
  const refusal = await outcomeOf(data.up());
  expect(refusal).toMatch(/if the volume app_data was empty before: delete .* only then run: .* -- rm /);
  scene.removeMark(refusal);
  await data.up();
});

describe('a service with the image of a database that opens no port', () => {
  async function secondsToPass(deploy: () => Promise<unknown>): Promise<number> {
    const start = Date.now();
    await deploy();
    expect(warnings()).toEqual([]);
    return (Date.now() - start) / 1000;
  }

  const withFiles =
    (changes = {}) =>
    async () => {
      expect(await scene.upAndWrite(() => data.up(changes))).toBe('passed');
    };

  beforeEach(() => {
    workload.servers.set('postgres:17', 'deaf');
  });

  it('is released once its main process has a socket', async () => {
    workload.servers.set('postgres:17', 'local');
    workload.setUpTimes.set('postgres:17', 20_000);
    expect(await secondsToPass(withFiles())).toBeGreaterThanOrEqual(20);
  });

  it.each(['tail -f /dev/null', '/backup.sh'])('is released at once with the command %s', async (command) => {
    expect(await secondsToPass(withFiles({ command }))).toBeLessThan(15);
  });

  it('is released at once if its image has another command', async () => {
    data.addImage('postgres:17', [PGDATA], { Entrypoint: ['docker-entrypoint.sh'], Cmd: ['/backup.sh'] });
    expect(await secondsToPass(withFiles())).toBeLessThan(15);
  });

  it('is released after a minute without a file', async () => {
    expect(await secondsToPass(() => data.up())).toBeLessThan(70);
  });

  it('is released with the database whose volume it shares', async () => {
    data.addImage('postgres:16', [PGDATA]);
    data.others = { maindb: { ...data.db, image: 'postgres:16' } };
    expect(await secondsToPass(withFiles())).toBeLessThan(15);
  });
});
