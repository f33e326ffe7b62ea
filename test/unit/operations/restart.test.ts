/** Restarts on a simulated swarm. Real ones: test/matrix/command/daily.test.ts. */
import { assertRestartable } from '../../../command/services/restart';
import { withSchedule } from '../../../core/swarm/schedules/marks';
import type * as simulatedTime from '../../support/simulated-time';
import { database, on, VolumeScene } from '../../support/simulation/volume-scene';
import { aService } from '../core/swarm/builders';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../support/simulated-time').simulatedTimers(),
);

describe('a restart', () => {
  let app: VolumeScene;
  const restart = (name: string) => app.scene.restart(name);

  beforeEach(async () => {
    app = await VolumeScene.start();
  });

  it('replaces every task, and leaves neither drift nor a change', async () => {
    app.services = { web: { image: 'web:1', deploy: { replicas: 3 } } };
    await app.up();
    const before = app.tasks('web').map(({ ID }) => ID);
    expect(await restart('app_web')).toMatchObject({ converged: true, running: 3 });
    expect(app.tasks('web').filter(({ ID }) => before.includes(ID))).toEqual([]);
    await app.run.refresh();
    expect(await app.up()).toEqual([]);
  });

  it('also works for a service that belongs to no stack, and leaves the others alone', async () => {
    await app.up();
    const { swarm } = app.scene.simulation;
    swarm.workload.deploy(
      { Name: 'loose', Mode: { Replicated: { Replicas: 1 } }, TaskTemplate: { ContainerSpec: { Image: 'web:1' } } },
      swarm.nextVersion(),
    );
    const db = structuredClone(app.scene.service('app_db'));
    expect(await restart('loose')).toMatchObject({ converged: true, running: 1 });
    expect(app.scene.service('loose').Spec.TaskTemplate.ForceUpdate).toBe(1);
    expect(app.scene.service('app_db')).toEqual(db);
  });

  it('is refused before any change if no node has the built image', async () => {
    const { scene } = app;
    app.services = { web: { image: 'localhost:0/app-web:1' } };
    for (const { images } of scene.simulation.machines) images.add('localhost:0/app-web:1');
    await app.up();
    for (const { images } of scene.simulation.machines) images.clear();
    const before = scene.everything;
    await expect(restart('app_web')).rejects.toThrow(/no node has the built image app-web:1\n.*--refresh/);
    expect(scene.everything).toEqual(before);
  });

  it('keeps an unpinned service with its volume on a crowded node, and frees it afterwards', async () => {
    await app.up();
    app.services = { db: database(), crowd: { image: 'web:1', deploy: { replicas: 3, ...on('node.hostname == n4') } } };
    await app.up();
    const { Placement } = app.scene.service('app_db').Spec.TaskTemplate;
    await restart('app_db');
    expect([app.runsOn(), app.copies()]).toEqual([['n4'], ['n4']]);
    expect(app.scene.service('app_db').Spec.TaskTemplate.Placement).toEqual(Placement);
  });
});

it.each([
  ['a job', { ReplicatedJob: {} }, /is a job, so a restart would run it once more\n {2}fix: .*service update --force/],
  ['a service without replicas', { Replicated: { Replicas: 0 } }, /has no tasks to restart: it has 0 replicas/],
])('restart refuses %s', (_, mode, message) => {
  expect(() => {
    assertRestartable('home', aService({ mode }));
  }).toThrow(message);
});

it('restart refuses a scheduled job, and names the command that runs it', () => {
  const service = aService({});
  expect(() => {
    assertRestartable('home', { ...service, Spec: withSchedule(service.Spec, '@daily') });
  }).toThrow(/is a scheduled job\n {2}fix: to run it now: setup\/command job home/);
});
