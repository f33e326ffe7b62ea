/** In a rollback, a service with data that hasn't failed gets no older base image. After a failure, its files decide. */
import { BASES_LABEL } from '../../../../core/swarm/releases/downgrades';
import { planRollback, releaseBefore } from '../../../../core/swarm/releases/rollback';
import { limitDowngrades, readRunningStack } from '../../../../operations/release/rollback';
import { required } from '../../../support/histories/files';
import { database, VolumeScene } from '../../../support/simulation/volume-scene';
import type * as simulatedTime from '../../../support/simulated-time';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

let app: VolumeScene;

beforeEach(async () => {
  app = await VolumeScene.start();
});

const images = () =>
  ['db', 'web'].map((name) => app.scene.service(`app_${name}`).Spec.TaskTemplate.ContainerSpec?.Image);

/** Puts an image on all nodes. @param base undefined for an image of 0.3.0 */
function built(version: number, base?: string, Env: string[] = []): string {
  const image = `localhost:0/app-db:${version}`;
  app.scene.simulation.imageConfigs.set(image, { Env, Labels: base && { [BASES_LABEL]: base } });
  for (const machine of app.scene.simulation.machines) machine.images.add(image);
  return image;
}

function up(db: string, web: string): Promise<string[]> {
  app.services = { db: database({}, { image: db }), web: { image: web } };
  return app.up();
}

async function limitsFor(number: number) {
  const { access, context } = app.scene;
  const to = required((await app.scene.history()).releases.find((one) => one.number === number));
  const now = await app.onManager((manager) => readRunningStack(manager, 'app', context.signal));
  return limitDowngrades(planRollback(to, now), await app.look(), { ...access, signal: context.signal });
}

describe.each<[string, () => [string, string], 'stays' | 'goes back']>([
  ['a pulled image', () => ['db:1', 'db:2'], 'stays'],
  ['a built image with another base', () => [built(1, 'store:7'), built(2, 'store:8')], 'stays'],
  ['a database that 0.3.0 has built', () => [built(1), built(2, 'redis:8', ['REDIS_VERSION=8'])], 'stays'],
  ['new code on the same base', () => [built(1, 'php:8'), built(2, 'php:8')], 'goes back'],
])('%s', (_, makeImages, result) => {
  it('stays when another service fails, once it has written to its volume', async () => {
    const [old, next] = makeImages();
    await up(old, 'web:1');
    const { workload } = app.scene.simulation.swarm;
    workload.programs = {
      restartDelay: 5000,
      start: () => ({}),
      started: (task) => task.container?.write('/data/table'),
    };
    workload.brokenImages.add('web:2');
    await expect(up(next, 'web:2')).rejects.toThrow('app_db keeps its new image');
    expect(images()).toEqual([next, 'web:1']);
  });

  it(`${result} in a rollback`, async () => {
    const [old, next] = makeImages();
    await up(old, 'web:1');
    await up(next, 'web:2');
    await app.scene.rollBack(1, await limitsFor(1));
    expect(images()).toEqual([result === 'stays' ? next : old, 'web:1']);
  });
});

it('a second rollback goes further back, and one for the database alone needs an agreement', async () => {
  await up('db:1', 'web:1');
  await up('db:1', 'web:2');
  await up('db:2', 'web:3');
  await app.scene.rollBack(2, await limitsFor(2));
  expect(releaseBefore(await app.scene.history(), app.scene.services, false)?.number).toBe(1);
  expect(await limitsFor(2)).toEqual({ staying: [], downgraded: ['app_db'] });
});

it.each([
  ['8080:80', '9090:80', []],
  ['7070:80', '7071:80', []],
  ['7070:80', '9090:80', ['port 80 of app_web was private in release 1, and would be open to all at port 9090']],
])('a rollback to %s from %s names the ports that it makes public', async (before, after, exposed) => {
  const rules = { policy: 'closed' as const, allow: [{ port: 8080 }, { port: 9090 }] };
  for (const [version, port] of [before, after].entries()) {
    app.services = { web: { image: `web:${version}`, ports: [port] } };
    await app.up(undefined, { portRules: rules });
  }
  const now = await app.onManager((manager) => readRunningStack(manager, 'app', app.scene.context.signal));
  const to = required((await app.scene.history()).releases[1]);
  expect(planRollback(to, now, { exposure: { ports: [], rules } }).exposed).toEqual(exposed);
  // Records of 0.3.0 don't say which ports were private.
  const old = planRollback({ ...to, privatePorts: undefined }, now, { exposure: { ports: [], rules } });
  expect(old.exposed).toHaveLength(after === '9090:80' ? 1 : 0);
});

it('a rollback takes a missing service for the former name of a site’s, unless it was removed by hand', async () => {
  for (const name of ['old', 'web']) {
    app.services = { [name]: { image: 'web:1' } };
    await app.up();
  }
  const running = await app.onManager((manager) => readRunningStack(manager, 'app', app.scene.context.signal));
  const routes = [
    {
      name: 'shop.test',
      path: '',
      service: 'app_web',
      port: 80,
      hasLogin: false,
      inMaintenance: false,
      description: '',
    },
  ];
  const now = { ...running, routes };
  const to = required((await app.scene.history()).releases[1]);
  // A release doesn't know of a site that was added later.
  for (const workingUrls of [['https://shop.test'], [], undefined])
    expect(planRollback({ ...to, workingUrls }, now).refusals).toHaveLength(1);
  expect(planRollback(to, { ...now, released: [...now.released, ...to.services] }).refusals).toEqual([]);
});
