/** Releases of a stack on a simulated swarm: failed ones, the history, rollbacks, and what stays on the nodes. */
import { type History } from '../../../../core/swarm/releases/history';
import { planRollback, type RollbackPlan } from '../../../../core/swarm/releases/rollback';
import { type RunOnManager } from '../../../../operations/access/access';
import { readHistory } from '../../../../operations/release/history';
import { readRunningStack } from '../../../../operations/release/rollback';
import type * as simulatedTime from '../../../support/simulated-time';
import { refusalOf, Scene, type Traits } from '../../../support/simulation/scene';
import { changeByHand, StackRun } from '../../../support/simulation/stack-run';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

let scene: Scene;
beforeEach(async () => {
  scene = await Scene.start();
  scene.simulation.swarm.workload.brokenImages.add('broken:1');
});

const onManager: RunOnManager = (work) => scene.run.access.onManager(scene.swarm, scene.context, work);
const history = (): Promise<History> => onManager((manager) => readHistory(manager, 'app', scene.context));
const numbers = async (): Promise<number[]> => (await history()).releases.map(({ number }) => number);
const images = (): Record<string, unknown> =>
  Object.fromEntries(scene.services.map(({ Spec }) => [Spec.Name.slice(4), Spec.TaskTemplate.ContainerSpec?.Image]));
const deploy = (services: object, traits?: Traits, more: object = {}): Promise<object> =>
  scene.deploy(JSON.stringify({ services, ...more }), traits);

async function planFor(number: number): Promise<RollbackPlan> {
  const release = (await history()).releases.find((one) => one.number === number);
  if (!release) throw new RangeError(`no release ${number}`);
  return planRollback(release, await onManager((manager) => readRunningStack(manager, 'app', scene.context.signal)));
}

/** @returns the number of the release */
const rollBack = (number?: number) => scene.rollBack(number);

const MIGRATED = { depends_on: { migrate: { condition: 'service_completed_successfully' } } };
const shop = (version: number, web = `app:${version}`): object => ({
  migrate: { image: `app:${version}` },
  worker: { image: `app:${version}`, ...MIGRATED },
  web: { image: web, ports: ['80:80'], depends_on: ['worker'] },
});
const DATA = { volumes: { data: {} } };
const database = (image: string): object => ({ image, volumes: ['data:/data'] });

describe('a failed release', () => {
  it('takes back the services of earlier waves too, but runs no earlier job', async () => {
    await deploy(shop(1));
    const refusal = await refusalOf(deploy(shop(2, 'broken:1')));
    expect(refusal).toContain('rolled back to the previous version: app_web, app_worker');
    expect(refusal).toContain('the job app_migrate has run in its new version');
    expect(images()).toEqual({ migrate: 'app:2', web: 'app:1', worker: 'app:1' });
    expect(await numbers()).toEqual([1]);
  });

  it('removes a service that it has added', async () => {
    await deploy(shop(1));
    expect(await refusalOf(deploy({ ...shop(2, 'broken:1'), mailer: { image: 'app:2' } }))).toContain(
      'removed again: app_mailer',
    );
    expect(images()).not.toHaveProperty('mailer');
  });

  it('gives a port back that it had moved to a new service', async () => {
    await deploy({ web: { image: 'app:1', ports: ['80:80'] } });
    await refusalOf(deploy({ web: { image: 'app:2' }, proxy: { image: 'broken:1', ports: ['80:80'] } }));
    expect(images()).toEqual({ web: 'app:1' });
    expect(scene.service('app_web').Spec.EndpointSpec?.Ports).toHaveLength(1);
  });

  it('keeps the services that run of a new stack', async () => {
    await refusalOf(deploy(shop(1, 'broken:1')));
    expect(images()).toMatchObject({ worker: 'app:1' });
    expect(await numbers()).toEqual([]);
  });

  it('takes back a scheduled job', async () => {
    const overrides = { report: { schedule: '@daily' } };
    const report = (image: string): object => ({ report: { image, deploy: { mode: 'replicated-job' } } });
    await deploy({ ...shop(1), ...report('app:1') }, { overrides });
    await refusalOf(deploy({ ...shop(2, 'broken:1'), ...report('app:2') }, { overrides }));
    expect(images()).toMatchObject({ report: 'app:1' });
  });

  it('does not downgrade a database that runs', async () => {
    await deploy({ ...shop(1), db: database('db:1') }, {}, DATA);
    const refusal = await refusalOf(deploy({ ...shop(2, 'broken:1'), db: database('db:2') }, {}, DATA));
    expect(refusal).toContain('app_db keeps its new image, as the old one may no longer read its data');
    expect(images()).toMatchObject({ db: 'db:2', worker: 'app:1' });
  });

  it('leaves its new image to a service with a volume, also if another tag of that image has failed', async () => {
    scene.simulation.swarm.workload.brokenImages.add('app:3');
    await deploy({ files: database('app:1'), web: { image: 'app:1', depends_on: ['files'] } }, {}, DATA);
    await refusalOf(deploy({ files: database('app:2'), web: { image: 'app:3', depends_on: ['files'] } }, {}, DATA));
    expect(images()).toEqual({ files: 'app:2', web: 'app:1' });
  });

  it('stays whole if the failed service has failure_action pause', async () => {
    await deploy(shop(1));
    const web = { image: 'broken:1', deploy: { update_config: { failure_action: 'pause' } } };
    await refusalOf(deploy({ ...shop(2), web }));
    expect(images()).toMatchObject({ web: 'broken:1' });
  });

  it('says that a slow previous version is still starting', async () => {
    const healthcheck = { test: 'true', start_period: '2h' };
    await deploy({ web: { image: 'web:1', healthcheck } });
    scene.simulation.swarm.workload.setUpTimes.set('web:1', 3_600_000);
    expect(await refusalOf(deploy({ web: { image: 'broken:1', healthcheck } }))).toContain(
      'the previous version is still starting: app_web',
    );
  });

  it('says so if the previous version does not start either', async () => {
    await deploy(shop(1, 'web:1'));
    scene.simulation.swarm.workload.missingImages.add('web:1');
    expect(await refusalOf(deploy(shop(2, 'broken:1')))).toMatch(
      /previous version doesn’t run either: app_web .*No such image: web:1/,
    );
  });
});

describe('the history', () => {
  it('has the last six deployments that changed a service', async () => {
    for (const version of [1, 2, 2, 3, 4, 5, 6, 7, 8]) await deploy(shop(version));
    expect(await numbers()).toEqual([8, 7, 6, 5, 4, 3]);
  });

  it('begins with the stack as an earlier version has left it', async () => {
    await deploy(shop(1));
    scene.simulation.swarm.objects.configs.clear();
    await deploy(shop(2));
    expect(await rollBack()).toBe(1);
    expect(images()).toMatchObject({ web: 'app:1', worker: 'app:1' });
  });

  it('keeps the secrets of its releases, and goes with the stack', async () => {
    const { secrets, configs } = scene.simulation.swarm.objects;
    for (const version of [1, 2, 3, 4, 5, 6, 7])
      await deploy(
        { web: { image: 'app:1', secrets: ['key'] } },
        { secrets: { key: `key ${version}` } },
        { secrets: { key: {} } },
      );
    expect([...secrets.values()].map(({ Spec }) => atob(Spec.Data ?? ''))).toEqual(
      [2, 3, 4, 5, 6, 7].map((one) => `key ${one}`),
    );
    await scene.remove();
    expect([secrets.size, configs.size]).toEqual([0, 0]);
  });
});

describe('a rollback', () => {
  it('goes back one release at a time, and leaves the migration alone', async () => {
    for (const version of [1, 2, 3]) await deploy(shop(version));
    const job = structuredClone(scene.service('app_migrate'));
    expect((await planFor(2)).changes).toEqual(['app_web: image', 'app_worker: image']);
    expect([await rollBack(), await rollBack()]).toEqual([2, 1]);
    expect(images()).toEqual({ migrate: 'app:3', web: 'app:1', worker: 'app:1' });
    expect(scene.service('app_migrate')).toEqual(job);
    expect(await history()).toMatchObject({ rolledBackTo: 1 });
  });

  it('passes over a release that was rolled back', async () => {
    for (const version of [1, 2]) await deploy(shop(version));
    await rollBack();
    await deploy(shop(3));
    expect(await history()).not.toHaveProperty('rolledBackTo');
    expect(await rollBack()).toBe(1);
  });

  it('returns to the last release after an interrupted deployment', async () => {
    for (const version of [1, 2]) await deploy(shop(version));
    changeByHand(scene, 'app_worker', ({ TaskTemplate }) =>
      Object.assign(TaskTemplate.ContainerSpec ?? {}, { Image: 'app:3' }),
    );
    expect(await rollBack()).toBe(2);
    expect(images()).toMatchObject({ worker: 'app:2' });
  });

  it('gives each service the config of its version, and swaps renamed ones', async () => {
    const service = { image: 'app:1', configs: ['page'], ports: ['80:80'] };
    await deploy({ web: service }, {}, { configs: { page: { content: 'one' } } });
    await deploy({ www: service }, {}, { configs: { page: { content: 'two' } } });
    expect((await planFor(1)).changes).toEqual(['app_web: created again', 'app_www: removed']);
    await rollBack();
    const [used] = scene.service('app_web').Spec.TaskTemplate.ContainerSpec?.Configs ?? [];
    expect(atob(scene.simulation.swarm.objects.configs.get(used?.ConfigID ?? '')?.Spec.Data ?? '')).toBe('one');
    expect(images()).toEqual({ web: 'app:1' });
  });

  it('that fails leaves the stack as it was', async () => {
    await deploy(shop(1, 'web:1'));
    await deploy(shop(2));
    scene.simulation.swarm.workload.missingImages.add('web:1');
    expect(await refusalOf(rollBack())).toContain('No such image: web:1');
    expect(images()).toMatchObject({ web: 'app:2', worker: 'app:2' });
    expect(await history()).not.toHaveProperty('rolledBackTo');
  });

  it('starts the new task first, although the release did not yet', async () => {
    await deploy({ web: { image: 'app:1' } });
    await deploy({ web: { image: 'app:2', deploy: { update_config: { order: 'start-first' } } } });
    await rollBack();
    expect(scene.service('app_web').Spec.UpdateConfig?.Order).toBe('start-first');
  });

  it('keeps a service on the new number of its port, but gives it no port for another purpose', async () => {
    await deploy({ web: { image: 'app:1', ports: ['8000:80', '9000:90'] } });
    await deploy({ web: { image: 'app:2', ports: ['8001:80', '9001:91'] } });
    expect((await planFor(1)).warnings).toEqual([expect.stringContaining('app_web doesn’t get port 9000 back')]);
    await rollBack();
    expect(scene.service('app_web').Spec.EndpointSpec?.Ports).toMatchObject([{ PublishedPort: 8001, TargetPort: 80 }]);
  });

  it('keeps the number of a service’s only port, also if the container’s port has changed', async () => {
    await deploy({ web: { image: 'app:1', ports: ['8002:80'] } });
    await deploy({ web: { image: 'app:2', ports: ['8000:8080'] } });
    await rollBack();
    expect(scene.service('app_web').Spec.EndpointSpec?.Ports).toMatchObject([{ PublishedPort: 8000, TargetPort: 80 }]);
  });

  it('is refused after the rename of a database, and names both services', async () => {
    await deploy({ db: database('db:1') }, {}, DATA);
    await deploy({ redis: database('db:1') }, {}, DATA);
    expect((await planFor(1)).refusals).toEqual([
      'app_db has passed its volume app_data on to app_redis, and only up can undo that',
    ]);
  });

  it('opens no port that has been closed since', async () => {
    await deploy({ db: { image: 'db:1', ports: ['3306:3306'] } });
    await deploy({ db: { image: 'db:1', environment: { A: 'b' } } });
    expect((await planFor(1)).warnings).toEqual([expect.stringContaining('app_db doesn’t get port 3306 back')]);
    await rollBack();
    expect(scene.service('app_db').Spec.EndpointSpec?.Ports ?? []).toEqual([]);
  });

  it.each([[undefined], [{ default: 'pinned' as const }]])(
    'keeps a service on the node with its data (%j)',
    async (volumes) => {
      const nodeOfDb = (): unknown =>
        scene.simulation.swarm.workload.list().findLast(({ Spec }) => Spec.ContainerSpec?.Image.startsWith('db:'))
          ?.NodeID;
      await deploy({ db: database('db:1') }, { volumes }, DATA);
      await deploy({ db: database('db:2') }, { volumes }, DATA);
      const node = nodeOfDb();
      await rollBack();
      expect([images(), nodeOfDb()]).toEqual([{ db: 'db:1' }, node]);
    },
  );

  it('is refused if a service would get a volume that it no longer has', async () => {
    await deploy({ db: database('db:1') }, {}, DATA);
    await deploy({ db: { image: 'db:1' } }, { volumes: { app_data: 'disposable' } });
    expect((await planFor(1)).refusals).toEqual([
      'app_db no longer has the volume app_data, and could start without its data',
    ]);
  });

  it('leaves a later service with data running', async () => {
    await deploy({ web: { image: 'app:1' } });
    await deploy({ web: { image: 'app:2' }, db: database('db:1') }, {}, DATA);
    await rollBack();
    expect(images()).toEqual({ web: 'app:1', db: 'db:1' });
  });

  it('is found by a refresh, and the next deployment follows the files', async () => {
    const run = new StackRun(scene);
    const files = (version: number): string => JSON.stringify({ services: shop(version) });
    for (const version of [1, 2]) await run.up(files(version));
    await rollBack();
    await run.refresh();
    expect(await run.up(files(2))).toContain('rolledBackTo');
    expect(run.lines).toContain('is rolled back to release 1; up deploys what the files say');
    expect(run.lines).toContain('services.web: was changed by the rollback, or later');
    expect(images()).toMatchObject({ web: 'app:2', worker: 'app:2' });
    await run.refresh();
    expect(await run.up(files(2))).toEqual([]);
  });
});
