/** The host names of tasks, on a simulated swarm. */
import { setTimeout } from 'node:timers/promises';
import type { ApiContainer, ApiTask } from '../../../../core/docker/types';
import { failingHealthCheck } from '../../../../core/swarm/causes/container';
import { withStableHostname } from '../../../../core/swarm/services/hostnames';
import type * as simulatedTime from '../../../support/simulated-time';
import { DataScene } from '../../../support/simulation/data/scene';
import { changeByHand } from '../../../support/simulation/stack-run';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

const ONLY = 'db.task{{.Task.Slot}}';
const ONE_OF_SEVERAL = 'db-{{.Task.Slot}}';
const SOCKET = { volumes: ['/var/run/docker.sock:/var/run/docker.sock'] };

let data: DataScene;
beforeEach(async () => {
  data = await DataScene.start();
  data.db = { image: 'db:1' };
});

const container = (service = 'app_db') => data.app.scene.service(service).Spec.TaskTemplate.ContainerSpec;
const taskIds = (): string[] => data.app.tasks().map(({ ID }) => ID);

it.each([
  [{}, undefined, ONLY],
  [{ deploy: { replicas: 0 } }, undefined, ONLY],
  [{ deploy: { replicas: 2 } }, undefined, ONE_OF_SEVERAL],
  [{ deploy: { mode: 'global' } }, undefined, ONE_OF_SEVERAL],
  [{ hostname: 'mine' }, undefined, 'mine'],
  [{ deploy: { mode: 'replicated-job' } }, undefined, undefined],
  [{}, false, undefined],
  [SOCKET, undefined, undefined],
  [SOCKET, true, ONLY],
])('a service with %j and stableHostnames %s has the host name %s', async (keys, stableHostnames, hostname) => {
  for (const name of ['n4', 'n5']) data.machine(name).files.write('/var/run/docker.sock');
  data.inputs = { stableHostnames };
  await data.up(keys);
  await data.app.run.refresh();
  expect([container()?.Hostname, await data.up()]).toEqual([hostname, []]);
});

it('a service on the network of its node keeps the node’s host name', () => {
  const TaskTemplate = { ContainerSpec: { Image: 'db:1' }, Networks: [{ Target: 'host' }] };
  const spec = { Name: 'app_db', Mode: { Replicated: { Replicas: 1 } }, TaskTemplate };
  expect(withStableHostname(spec)).toEqual(spec);
});

it('a host name has no underscore', async () => {
  data.others = { events_db: { image: 'db:1' } };
  await data.up();
  expect(container('app_events_db')?.Hostname).toBe('events-db.task{{.Task.Slot}}');
});

it('a second replica replaces no task, and the names follow with the next release', async () => {
  await data.up({ healthcheck: { test: 'ping db' } });
  const before = taskIds();
  await data.up({ deploy: { replicas: 2 } });
  expect([taskIds().length, container()?.Hostname]).toEqual([2, ONLY]);
  expect(taskIds()).toEqual(expect.arrayContaining(before));
  await data.release();
  expect(container()).toMatchObject({ Hostname: ONE_OF_SEVERAL, Hosts: ['127.0.0.1 db'] });
});

it('a task without a host name stays until its service changes', async () => {
  data.inputs = { stableHostnames: false };
  await data.up();
  const before = taskIds();
  data.inputs = {};
  data.others = { web: { image: 'web:1' } };
  await data.up();
  expect(taskIds()).toEqual(before);
  await data.release();
  expect(container()?.Hostname).toBe(ONLY);
});

it('stableHostnames: false takes effect at once', async () => {
  await data.up();
  data.inputs = { stableHostnames: false };
  expect([await data.up(), container()?.Hostname]).toEqual([['stableHostnames'], undefined]);
});

describe('a health check with the name of its service', () => {
  const healthcheck = { test: 'mysqladmin ping -h db' };

  it.each([
    [{}, []],
    [{ hostname: 'mine' }, ['127.0.0.1 db']],
    [{ deploy: { replicas: 2 } }, ['127.0.0.1 db']],
    [{ hostname: 'mine', extra_hosts: ['db:192.0.2.1'] }, ['192.0.2.1 db']],
    [{ hostname: 'mine', healthcheck: { test: 'db-admin ping' } }, []],
  ])('and %j needs the hosts %j', async (keys, hosts) => {
    await data.up({ healthcheck, ...keys });
    expect(container()?.Hosts ?? []).toEqual(hosts);
  });

  it.each([
    [undefined, /^if the check connects to db, write 127.0.0.1 instead/],
    [ONLY, /^correct the service/],
  ])('that fails under the host name %s gets the fix %s', (Hostname, fix) => {
    const Health = { FailingStreak: 0, Log: [{ ExitCode: 1, Output: 'Unknown server host' }] };
    const ContainerSpec = { Image: 'db:1', Hostname, Healthcheck: { Test: ['CMD-SHELL', healthcheck.test] } };
    const task = {
      Spec: { ContainerSpec, Networks: [{ Target: 'app_default', Aliases: ['db'] }] },
    } as unknown as ApiTask;
    expect(failingHealthCheck({ State: { Running: true, Health } } as ApiContainer, task)?.fix).toMatch(fix);
  });
});

describe('RabbitMQ, whose folder has its host name,', () => {
  /** Gives it the host name that an earlier version has given. */
  async function deployAs(Hostname: string | undefined, more: object = {}): Promise<void> {
    await data.up({ image: 'rabbitmq:4.2', ...more });
    changeByHand(data.app.scene, 'app_db', ({ TaskTemplate }) => {
      TaskTemplate.ContainerSpec = { Image: '', ...TaskTemplate.ContainerSpec, Hostname };
    });
    await setTimeout(60_000);
    data.app.scene.simulation.swarm.settle();
  }

  it('needs no setting', async () => {
    await data.release({ image: 'rabbitmq:4.2' });
    await data.release();
    expect([container()?.Hostname, await data.status()]).toEqual([ONLY, '']);
  });

  it.each([
    ['an upgrade', () => data.app.unpin().then(() => data.up())],
    ['a release', () => data.release()],
  ])('stops %s while it has the id of its container, and prints the line that keeps it', async (_, step) => {
    await deployAs(undefined);
    const id = data.app.tasks()[0]?.Status.ContainerStatus?.ContainerID?.slice(0, 12);
    expect(await data.status()).toContain(`hostname: '${id}'`);
    await expect(step()).rejects.toThrow(new RegExp(`no service was changed.*\\n.*hostname: '${id}'`));
    await data.up({ hostname: id });
    expect([container()?.Hostname, await data.status()]).toEqual([id, '']);
  });

  it('gets the dot, which it ignores', async () => {
    await deployAs('db');
    await data.release();
    expect(container()?.Hostname).toBe(ONLY);
  });

  it('is refused the dot if it uses long names', async () => {
    await deployAs('db', { environment: { RABBITMQ_USE_LONGNAME: 'true' } });
    expect(await data.refusal(() => data.release())).toContain("hostname: 'db'");
  });
});
