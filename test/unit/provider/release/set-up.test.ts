/** No release passes on a database whose set-up has ended early, on a simulated swarm. */
import { EngineApi } from '../../../../core/docker/engine-api';
import type { ApiTask } from '../../../../core/docker/types';
import { describeEarlyEnd, judgeDatabase } from '../../../../core/swarm/services/rollout/set-up';
import { findingText } from '../../../../operations/health/findings';
import { setUpFindings } from '../../../../operations/health/workloads/set-ups';
import { readHistory } from '../../../../operations/stacks/history';
import type * as simulatedTime from '../../../support/simulated-time';
import { type DataScene, PGDATA } from '../../../support/simulation/data/scene';
import { HALF, outcomeOf, SetUpScene } from '../../../support/simulation/data/set-up-scene';
import type { Workload } from '../../../support/simulation/docker/workload';
import type { SimulatedMachine } from '../../../support/simulation/machines/machine';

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

afterEach(() => {
  jest.restoreAllMocks();
});

function logEndOfSetUp(): void {
  jest
    .spyOn(EngineApi.prototype, 'taskLogs')
    .mockResolvedValue('PostgreSQL init process complete; ready for start up.\n');
}

describe.each(['postgres:17', 'store:1'])('a first task of %s that is killed', (image) => {
  const kill = (): unknown => workload.endings.set(image, [{ after: 3000, status: 137 }]);

  beforeEach(() => {
    data.db = { ...data.db, image };
    workload.setUpTimes.set(image, 10_000);
  });

  /** Lets a first deployment fail, after its task has written a file. @returns the files of that node */
  async function killAfterWriting(): Promise<SimulatedMachine['files']> {
    kill();
    const { ending } = await scene.startAndWrite();
    const { files } = data.machine();
    expect(await ending).toMatch(
      /killed during its first start.*app_db is removed again.*app_data on n. may be half set up.*\n +fix: `journalctl`/,
    );
    expect(workload.services.size).toBe(0);
    return files;
  }

  it('fails the run on a new volume, and each further run until the printed file is gone', async () => {
    const files = await killAfterWriting();
    const refusal = await outcomeOf(data.up());
    expect(workload.services.size).toBe(0);
    expect(refusal).toMatch(/app_data on n. may be half set up[^]*to repeat the set-up, first: .*volumes .*app_data/);
    files.remove(/ -- rm '?([^\s']+)/.exec(refusal)?.[1] ?? '');
    await data.up();
    expect(data.rows(PGDATA)).toBe('rows');
  });

  it('blocks no further run if it has written nothing', async () => {
    kill();
    expect(await outcomeOf(data.up())).not.toContain('half set up');
    await data.up();
  });

  it('is only a crash on a volume that has files', async () => {
    await data.up();
    data.write(PGDATA);
    workload.remove(data.app.scene.service('app_db').ID);
    kill();
    await data.release();
    expect(data.app.scene.warnings.join()).toContain('app_db crashed once');
  });
});

describe('a set-up of a minute whose script fails after 40 s', () => {
  beforeEach(() => {
    scene.breakScript();
  });

  it('fails the run, although nothing waits for it', async () => {
    expect(await scene.upAndWrite()).toMatch(HALF);
    await expect(data.up()).rejects.toThrow(/no service was changed.*may be half set up/);
  });

  it('fails the run although the database can’t be asked', async () => {
    jest.spyOn(EngineApi.prototype, 'container').mockRejectedValue(new Error('busy'));
    expect(await scene.upAndWrite()).toMatch(HALF);
  });

  it.each([
    ['up', 10],
    ['up', 7200],
    ['release', 10],
    ['restart', 10],
    ['restart', 100],
  ] as const)('fails the next %s, %d s after a run that didn’t see it', async (change, seconds) => {
    await scene.leaveUnwatched();
    await scene.pass(seconds);
    const failure = await outcomeOf(data[change]());
    expect(failure).toMatch(HALF);
    scene.removeMark(failure);
    await data.up();
  });

  it('is not forgotten by a run while its node is down', async () => {
    await scene.leaveUnwatched();
    const machine = data.machine();
    await scene.pass(50);
    machine.setPower('off');
    await scene.pass(60);
    expect(await outcomeOf(data.up())).toContain(`its node ${machine.name} is down`);
    machine.setPower('on');
    await scene.pass(60);
    expect(await outcomeOf(data.up())).toMatch(HALF);
  });

  it('blocks no restart of another service', async () => {
    await scene.leaveUnwatched();
    await scene.pass(50);
    await data.app.scene.restart('app_other');
    expect(await outcomeOf(data.up())).toMatch(HALF);
  });

  it('may try again if it has written nothing', async () => {
    await data.up();
    expect(data.app.scene.warnings.join()).toContain('app_db crashed once');
  });
});

describe('a set-up that an earlier run has left', () => {
  beforeEach(async () => {
    workload.setUpTimes.set('postgres:17', 60_000);
    await scene.leaveUnwatched();
    workload.setUpTimes.clear();
  });

  it.each(['release', 'restart'] as const)('may finish before a %s replaces its task', async (change) => {
    const start = (): number => Date.parse(data.app.tasks()[0]?.CreatedAt ?? '');
    const first = start();
    await data[change]();
    expect(start() - first).toBeGreaterThanOrEqual(60_000);
    expect(data.app.scene.warnings).toEqual([]);
  });

  it('is not interrupted at the time limit', async () => {
    data.inputs = { convergeTimeoutSeconds: 20 };
    const tasks = data.app.tasks();
    expect(await outcomeOf(data.release())).toMatch(/listen within 20 s[^]*docker service rm app_db/);
    expect(data.app.tasks()).toEqual(tasks);
  });

  async function status(name = 'app', hasPendingRun = false): Promise<string> {
    const history = await data.access.onManager((manager) => readHistory(manager, 'app', data.access));
    const declared = { name: 'test', stacks: [{ name, urn: '', hasFailed: true }], hasPendingRun };
    return setUpFindings(declared, new Map([['app', history]]), await data.app.look())
      .map(findingText)
      .join();
  }

  it('is named by status, until a run has seen its end', async () => {
    expect(await status()).toMatch(/^warning: app_db: may still be setting up/);
    expect([await status('other'), await status('other', true)]).toEqual(['', await status()]);
    await data.up();
    expect(await status()).toBe('');
  });

  it('is cut short by a restart of Docker, for which no script is blamed', () => {
    const task = { ...data.app.tasks()[0], Status: { State: 'failed', Err: 'No such container: app_db.1' } };
    expect(describeEarlyEnd(task as ApiTask).cause).toContain('was stopped');
  });

  it('is not cut short by a task whose container could not start', () => {
    const task = { ...data.app.tasks()[0], Status: { State: 'failed', Err: 'starting container failed: no network' } };
    const evidence = { task: task as ApiTask, isEarlier: true, showsEnd: false, watchedMs: 0, hasFiles: true };
    expect(judgeDatabase(evidence, 300, Date.now())).toBe('wrote nothing');
  });

  it('is cut short by an update by hand', async () => {
    await data.crash();
    expect(await status()).toMatch(/^app_db: may be half set up/);
    expect(await outcomeOf(data.up())).toMatch(HALF);
  });

  it('is cut short by the removal of its service', async () => {
    workload.remove(data.app.scene.service('app_db').ID);
    await scene.pass(20);
    expect(await outcomeOf(data.up())).toMatch(/was stopped during its first start.*may be half set up/);
  });

  it.each(['service', 'stack'])('is marked if its %s leaves the program', async (part) => {
    data.app.services = data.others;
    await (part === 'service' ? data.app.up(data.policies) : data.app.run.down());
    expect(data.app.scene.warnings.join()).toContain('may be half set up');
    expect(await outcomeOf(data.up())).toMatch(/no service was changed.*may be half set up/);
  });

  it('is finished if the log of its ended task says so', async () => {
    await scene.pass(70);
    await data.crash();
    logEndOfSetUp();
    await data.up();
    expect([data.rows(PGDATA), data.app.scene.warnings]).toEqual(['rows', []]);
  });

  it('only gets a warning if its task has run for hours', async () => {
    await scene.pass(7200);
    await data.crash();
    await data.up();
    expect(data.rows(PGDATA)).toBe('rows');
    expect(data.app.scene.warnings.join()).toContain('nothing shows that app_db has finished');
  });
});

it('a set-up that a failed run has seen finish stays finished', async () => {
  workload.endings.set('postgres:17', [{ after: 40_000, status: 137 }]);
  await scene.leaveUnwatched();
  await scene.pass(60);
  await data.up();
  expect(data.rows(PGDATA)).toBe('rows');
});

describe('a set-up that takes longer than the time limit', () => {
  const OVERDUE = 'it was not seen to listen within 100 s';

  beforeEach(() => {
    data.inputs = { convergeTimeoutSeconds: 100 };
    workload.setUpTimes.set('postgres:17', 180_000);
  });

  it('fails the run, and goes on until the next one passes', async () => {
    expect(await scene.upAndWrite()).toContain(OVERDUE);
    await data.up();
    expect([workload.list().length, data.app.scene.warnings]).toEqual([1, []]);
  });

  it('is no takeover for a next run that has no state of it, and changes it', async () => {
    await scene.upAndWrite();
    workload.setUpTimes.clear();
    await data.release();
    expect([workload.list().length, data.rows(PGDATA)]).toEqual([2, 'rows']);
  });

  it('is named when the next wave begins', async () => {
    const report = jest.fn();
    Object.assign(data.app.scene.context, { report });
    data.others = { web: { image: 'web:1', depends_on: ['db'] } };
    await scene.upAndWrite();
    expect(report).toHaveBeenCalledWith({
      state: 'done',
      label: 'app_db',
      detail: '1 of 1 task running; setting up its data',
    });
  });

  it('fails the next run too if its script fails later', async () => {
    workload.endings.set('postgres:17', [{ after: 170_000, status: 3 }]);
    expect(await scene.upAndWrite()).toContain(OVERDUE);
    await scene.pass(600);
    expect(await outcomeOf(data.up())).toMatch(HALF);
  });

  it('is followed for a released service that starts empty', async () => {
    workload.setUpTimes.clear();
    await scene.upAndWrite();
    const { volumes } = data.machine();
    workload.remove(data.app.scene.service('app_db').ID);
    await scene.pass(20);
    volumes.delete('app_data');
    workload.setUpTimes.set('postgres:17', 180_000);
    workload.endings.set('postgres:17', [{ after: 170_000, status: 3 }]);
    expect(await scene.upAndWrite(() => data.agreeing(() => data.release()))).toContain(OVERDUE);
    await scene.pass(600);
    expect(await outcomeOf(data.up())).toMatch(HALF);
  });
});

describe('a service with the image of a database that never listens', () => {
  beforeEach(() => {
    workload.servers.set('postgres:17', 'deaf');
  });

  async function secondsToPass(deploy: () => Promise<unknown>): Promise<number> {
    const start = Date.now();
    await deploy();
    expect(data.app.scene.warnings).toEqual([]);
    return (Date.now() - start) / 1000;
  }

  async function upWithFiles(): Promise<void> {
    expect(await scene.upAndWrite()).toBe('passed');
  }

  it('is released once its log reports the end of the set-up', async () => {
    logEndOfSetUp();
    expect(await secondsToPass(upWithFiles)).toBeLessThan(30);
  });

  it('is released at once with another command', async () => {
    expect(await secondsToPass(() => data.up({ command: 'tail -f /dev/null' }))).toBeLessThan(30);
  });

  it('is released after a minute without a file', async () => {
    expect(await secondsToPass(() => data.up())).toBeLessThan(70);
  });

  it('is released with the database whose volume it shares', async () => {
    data.addImage('postgres:16', [PGDATA]);
    data.others = { maindb: { ...data.db, image: 'postgres:16' } };
    expect(await secondsToPass(upWithFiles)).toBeLessThan(30);
  });
});
