/** A new task that fails its health check and then exits with 0, on a simulated swarm. */
import { EngineApi } from '../../../../core/docker/engine-api';
import type * as simulatedTime from '../../../support/simulated-time';
import { outcomeOf } from '../../../support/simulation/data/set-up-scene';
import type { Workload } from '../../../support/simulation/docker/workload';
import { VolumeScene } from '../../../support/simulation/volume-scene';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

let app: VolumeScene;
let workload: Workload;

beforeEach(async () => {
  app = await VolumeScene.start();
  ({ workload } = app.scene.simulation.swarm);
  workload.programs = {
    restartDelay: 5000,
    start: (task) => {
      task.statusIfUnhealthy = 0;
      return {};
    },
  };
  workload.setUpTimes.set('web:2', Infinity);
  // The container is gone by the time that the failure is explained.
  workload.stopTimes.set('web:2', 0);
});

function server(version: number, { interval = '5s', deploy = {}, update = {} } = {}): object {
  const update_config = { order: 'start-first', ...update };
  return { image: `web:${version}`, healthcheck: { test: 'ready', interval }, deploy: { ...deploy, update_config } };
}

function up(services: Record<string, object>): Promise<string> {
  app.services = services;
  return outcomeOf(app.up());
}

const serving = (): string[] =>
  workload
    .list()
    .filter(({ Status, Spec }) => Status.State === 'running' && Spec.ContainerSpec?.Image.startsWith('web:'))
    .map(({ ID }) => ID);

function failAfterNextStart(): void {
  if (workload.programs) workload.programs.started = () => workload.setUpTimes.set('web:1', Infinity);
}

/** @returns the error of the work, after a check that the same tasks serve as before */
async function keepingTasks(work: () => Promise<string>): Promise<string> {
  const before = serving();
  const outcome = await work();
  expect(before).not.toEqual([]);
  expect(serving()).toEqual(before);
  return outcome;
}

describe('the old tasks stay', () => {
  it.each([
    {},
    { deploy: { replicas: 3 }, update: { max_failure_ratio: 0.3 } },
    { deploy: { mode: 'global' } },
    { update: { failure_action: 'rollback' } },
  ])('with %j, and the error names the check', async (settings) => {
    await up({ web: server(1, settings) });
    expect(await keepingTasks(() => up({ web: server(2, settings) }))).toMatch(
      /; n.: stopped as unhealthy; its health check fails: not ready; rolled back to the previous version: app_web/,
    );
    expect(await up({ web: server(3, settings) })).toBe('passed');
  });

  it('with the check of the image', async () => {
    app.scene.simulation.imageConfigs.set('web:2', { Healthcheck: { Test: ['CMD', 'ready'] } });
    const deploy = { update_config: { order: 'start-first' } };
    await up({ web: { image: 'web:1', deploy } });
    expect(await keepingTasks(() => up({ web: { image: 'web:2', deploy } }))).toContain('HEALTHCHECK of the image');
  });

  it('while the release waits for a slow worker to stop', async () => {
    const worker = (version: number): object => ({ image: `worker:${version}`, stop_grace_period: '5m' });
    workload.stopTimes.set('worker:1', 120_000);
    await up({ web: server(1), worker: worker(1) });
    expect(await keepingTasks(() => up({ web: server(2), worker: worker(2) }))).toContain(
      'version: app_web, app_worker',
    );
  });

  it('while the release reads the log of another failed service', async () => {
    jest
      .spyOn(EngineApi.prototype, 'taskLogs')
      .mockImplementation(() => new Promise((resolve) => setTimeout(resolve, 10_000, '')));
    await up({ web: server(1), api: server(1) });
    expect(await keepingTasks(() => up({ web: server(2), api: server(2, { interval: '6s' }) }))).toContain(
      'version: app_api, app_web',
    );
  });

  it('in a restart, which gets `pause` from swarm', async () => {
    await up({ web: server(1, { update: { failure_action: 'pause' } }) });
    workload.setUpTimes.set('web:1', Infinity);
    expect(await keepingTasks(() => outcomeOf(app.scene.restart('app_web')))).toContain('stopped as unhealthy');
  });

  it('in a rollback to a release that had no order', async () => {
    await up({ web: { ...server(1), deploy: {} } });
    await up({ web: server(3, { update: { failure_action: 'pause' } }) });
    workload.setUpTimes.set('web:1', Infinity);
    expect(await keepingTasks(() => outcomeOf(app.scene.rollBack(1)))).toContain('stopped as unhealthy');
  });
});

describe.each([
  ['start-first', { update_config: { order: 'start-first' } }],
  ['start-first and `pause`', { update_config: { order: 'start-first', failure_action: 'pause' } }],
  ['no update_config', {}],
])('a restart that fails at the second replica, with %s,', (_, settings) => {
  const restart = (): Promise<string> => outcomeOf(app.scene.restart('app_web'));
  let failure: string;
  let old: string[];

  beforeEach(async () => {
    await up({ web: { ...server(1), deploy: { replicas: 3, ...settings } } });
    old = serving();
    failAfterNextStart();
    failure = await restart();
  });

  it('keeps the new task of the first and the old task of the third', () => {
    expect(serving().map((id) => old.indexOf(id))).toEqual([2, -1]);
    expect(failure).toMatch(/the update of app_web stays paused.*finish the update: .*restart .*app_web/);
  });

  it('leaves a working task after a second failure too, and passes once the cause is gone', async () => {
    const working = serving();
    expect(await restart()).toContain('waiting for its services failed');
    expect(working).toContain(serving()[0]);
    delete workload.programs?.started;
    workload.setUpTimes.clear();
    expect([await restart(), serving().length]).toEqual(['passed', 3]);
  });
});

it('a restart keeps the new task of a replica at which an earlier restart has failed', async () => {
  await up({ web: server(1, { deploy: { replicas: 2 } }) });
  workload.setUpTimes.set('web:1', Infinity);
  expect(await outcomeOf(app.scene.restart('app_web'))).toContain('rolled back');
  workload.setUpTimes.clear();
  failAfterNextStart();
  expect(await outcomeOf(app.scene.restart('app_web'))).toContain('stays paused');
  expect(serving()).toHaveLength(1);
});

it('a server that passes its last check is released', async () => {
  await up({ web: server(1) });
  workload.setUpTimes.set('web:2', 14_900);
  expect(await up({ web: server(2) })).toBe('passed');
});

it.each(['pause', 'continue'])('`failure_action: %s` keeps the new version', async (failure_action) => {
  await up({ web: server(1) });
  expect(await up({ web: server(2, { update: { failure_action } }) })).toContain('app_web');
  expect(app.scene.service('app_web').Spec.TaskTemplate.ContainerSpec?.Image).toBe('web:2');
});
