/** Restarts on a simulated swarm. Real ones: test/matrix/command/daily.test.ts. */
import { type ApiNode } from '../../../core/docker/types';
import { assertRestartable } from '../../../command/services/restart';
import { withSchedule } from '../../../core/swarm/schedules/marks';
import { restartService } from '../../../operations/services/restart';
import type * as simulatedTime from '../../support/simulated-time';
import { database, on, VolumeScene } from '../../support/simulation/volume-scene';
import { aService } from '../core/swarm/builders';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../support/simulated-time').simulatedTimers(),
);

describe('a restart', () => {
  let app: VolumeScene;
  const restart = (name: string) => restartService(app.scene.service(name), 60, app.onManager, app.scene.context);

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

  it('is refused before any change if no node has the built image', async () => {
    const { scene, onManager } = app;
    app.services = { web: { image: 'localhost:0/app-web:1' } };
    await app.up();
    const before = scene.everything;
    const machineOf = ({ Description: { Hostname: name } }: ApiNode) =>
      scene.run.access.connect(
        { name, connection: { host: name, hostKey: 'a key', privateKey: 'a key' } },
        scene.context,
      );
    const ways = { environment: 'test', onManager, machineOf, logins: {}, signal: scene.context.signal };
    await expect(restartService(scene.service('app_web'), 60, onManager, scene.context, ways)).rejects.toThrow(
      /no node has the built image app-web:1\n.*--refresh/,
    );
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
  }).toThrow(/is a scheduled job\n {2}fix: to run it now: make job ENV=home/);
});
