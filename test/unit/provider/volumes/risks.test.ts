/** Settings with which a reboot would cost data, on a simulated swarm whose registry answers no look-up. */
import type * as simulatedTime from '../../../support/simulated-time';
import { DataScene, PGDATA } from '../../../support/simulation/data/scene';
import { imageOf } from '../../../../core/swarm/specs';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

let data: DataScene;
beforeEach(async () => {
  data = await DataScene.start();
});

describe('a service with data whose tag can’t be looked up', () => {
  const HELD = 'store:1@sha256:pulled';
  const STORE = { image: 'store:1', volumes: ['data:/data'] };
  const image = (): string => imageOf(data.app.scene.service('app_db').Spec);
  beforeEach(() => {
    data.addImage('store:1', [], { digests: ['mirror/store@sha256:other', 'store@sha256:pulled'] });
  });

  it('gets the digest that its node has pulled, and keeps it when the tag moves', async () => {
    await data.up(STORE);
    await data.app.run.refresh();
    expect([image(), await data.up(), await data.status()]).toEqual([HELD, [], '']);
    data.app.scene.simulation.digests.set('store:1', 'sha256:newer');
    await data.release();
    expect(image()).toBe(HELD);
  });

  it('is named while it has none, and gets it with its own next change', async () => {
    const { missingImages } = data.app.scene.simulation.swarm.workload;
    const isMissing = jest.spyOn(missingImages, 'has').mockImplementation((name) => name.includes('@'));
    await data.up(STORE);
    expect(await data.status()).toContain('its image has no digest');
    isMissing.mockRestore();
    data.others = { web: { image: 'web:1' } };
    await data.up();
    expect(image()).toBe('store:1');
    await data.release();
    expect([image(), await data.status()]).toEqual([HELD, '']);
  });
});

describe('a PGDATA outside all mounts', () => {
  beforeEach(() => {
    data.addImage('timescaledb-ha:1', [], { Env: ['PGDATA=/home/postgres/pgdata'] });
    data.db = { image: 'timescaledb-ha:1', volumes: [`data:${PGDATA}`] };
  });

  it('is named from the first deployment on, until the user gives it up', async () => {
    const warn = jest.spyOn(data.app.scene.context, 'warn');
    await data.up();
    expect(warn.mock.calls.join()).toContain('its PGDATA, /home/postgres/pgdata, is outside all mounts');
    expect(await data.status()).toContain("`'db:/home/postgres/pgdata': source`");
    data.inputs = { mounts: { 'db:/home/postgres/pgdata': 'source' } };
    await data.up();
    expect(await data.status()).toBe('');
  });

  it('can be given up by a service without any volume', async () => {
    await data.up({ volumes: [] });
    expect(await data.status()).toContain('is outside all mounts');
    data.inputs = { mounts: { 'db:/home/postgres/pgdata': 'source' } };
    await data.up();
    expect(await data.status()).toBe('');
  });

  it.each([{ volumes: ['data:/home/postgres/pgdata'] }, { command: 'sleep infinity' }])(
    'is settled by %j',
    async (change) => {
      await data.up();
      await data.up(change);
      expect(await data.status()).toBe('');
    },
  );
});

it('RabbitMQ gets a warning with its present host name, until it has a stable one', async () => {
  await data.up({ image: 'rabbitmq:4.2' });
  const container = data.app.tasks()[0]?.Status.ContainerStatus?.ContainerID ?? '';
  expect(await data.status()).toContain(`hostname: '${container.slice(0, 12)}'`);
  data.inputs = { stableHostnames: true };
  await data.up();
  expect([data.app.tasks()[0]?.Spec.ContainerSpec?.Hostname, await data.status()]).toEqual(['db', '']);
});
