/** The limit for logs that services get on engines without one, on a simulated swarm. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type LogDriver } from '../../../../core/docker/types';
import { planRollback } from '../../../../core/swarm/releases/rollback';
import { readHistory } from '../../../../operations/release/history';
import { readRunningStack } from '../../../../operations/release/rollback';
import type * as simulatedTime from '../../../support/simulated-time';
import { Scene } from '../../../support/simulation/scene';
import { changeByHand, StackRun } from '../../../support/simulation/stack-run';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

const LIMIT = { Name: 'json-file', Options: { 'max-size': '10.00m', 'max-file': '3' } };

let scene: Scene;
let run: StackRun;
beforeEach(async () => {
  scene = await Scene.start();
  run = new StackRun(scene);
});

/** Deploys in a new run, which asks the engines again. */
function up(web: object = {}, more = {}): Promise<string[]> {
  scene.beginRun();
  for (const { name, address } of scene.simulation.machines)
    scene.run.checked.addNode(address, { name, connection: { host: name, privateKey: 'a key' } });
  return run.up(JSON.stringify({ services: { web: { image: 'web:1', ...web }, db: { image: 'db:1' } } }), more);
}

function configure(machine: string, settings: object): void {
  scene.simulation.machine(machine).daemonFile = JSON.stringify(settings);
}

/** Deploys services without the limit, as earlier versions did. */
async function upWithoutLimit(): Promise<void> {
  configure('n5', { 'log-driver': 'journald' });
  await up();
  configure('n5', {});
}

const logOf = (service: string): LogDriver | undefined => scene.service(`app_${service}`).Spec.TaskTemplate.LogDriver;
const tasks = (): string[] => scene.simulation.swarm.workload.list().map(({ ID }) => ID);

it('a new service gets the limit, which is no drift, and no change for a new state', async () => {
  await up();
  expect(logOf('web')).toEqual(LIMIT);
  const before = structuredClone(scene.services);
  await run.refresh();
  expect(await up()).toEqual([]);
  run = new StackRun(scene);
  await up();
  expect(scene.services).toEqual(before);
});

it('a running service gets the limit only when its tasks are replaced anyway', async () => {
  await upWithoutLimit();
  const before = tasks();
  await run.refresh();
  await up({ deploy: { replicas: 2, labels: { a: 'b' } } });
  expect([logOf('web'), tasks()]).toEqual([undefined, expect.arrayContaining(before)]);
  await up({ image: 'web:2' });
  expect([logOf('web'), logOf('db')]).toEqual([LIMIT, undefined]);
  await up({ image: 'web:2' }, { rebalance: { manual: 'now' } });
  expect(logOf('db')).toEqual(LIMIT);
});

it('a rollback keeps the limit, and changes no service for it', async () => {
  await upWithoutLimit();
  await up({ image: 'web:2' });
  const { swarm, context } = scene;
  const { specs, changes } = await scene.run.access.onManager(swarm, context, async (manager) => {
    const [, first] = (await readHistory(manager, 'app', context)).releases;
    if (!first) throw new Error('there is no earlier release');
    return planRollback(first, await readRunningStack(manager, 'app', context.signal));
  });
  expect([changes, specs[0]?.TaskTemplate.LogDriver]).toEqual([['app_web: image'], LIMIT]);
});

it('a service keeps its own `logging`, whose loss is drift even if it has the same numbers', async () => {
  const logging = { driver: 'json-file', options: { 'max-size': '10m', 'max-file': '3' } };
  await up({ logging });
  changeByHand(scene, 'app_web', ({ TaskTemplate }) => delete TaskTemplate.LogDriver);
  await run.refresh();
  await up({ logging });
  expect(logOf('web')?.Options).toEqual(logging.options);
});

it.each([
  ['n1', { 'log-opts': { 'max-size': '1g' } }],
  ['n5', { 'log-opts': { 'max-size': '1g' } }],
  ['n5', { 'log-driver': 'syslog' }],
])('the default of %s, %j, counts again for the next tasks of a service', async (machine, settings) => {
  await up();
  configure(machine, settings);
  await up({ image: 'web:2' });
  expect([logOf('web'), logOf('db')]).toEqual([undefined, LIMIT]);
});

it('the default of the swarm is not replaced', async () => {
  scene.simulation.swarm.spec.TaskDefaults = { LogDriver: { Name: 'syslog' } };
  await up();
  expect(logOf('web')).toBeUndefined();
});

it.each([
  ['is Down', true, 0],
  ['has just failed, and still counts as Ready', false, 1],
])('while a node %s, a service keeps its limit, and a service without one gets none', async (_, isDown, logins) => {
  await upWithoutLimit();
  await up({ image: 'web:2' });
  if (isDown) {
    scene.simulation.machine('n5').setPower('off');
    for (let round = 0; round < 3; round++) {
      scene.simulation.swarm.settle();
      await sleep(1000);
    }
  }
  const deployed = up({ image: 'web:3' }, { rebalance: { manual: 'now' } });
  const { access } = scene.run;
  const connect = access.connect.bind(access);
  // The first login hangs. A later one, which removes old containers, has a time limit of its own.
  const hang = jest.fn(() => new Promise<never>(() => undefined));
  access.connect = (machine, context) =>
    machine.name === 'n5' && hang.mock.calls.length === 0 ? hang() : connect(machine, context);
  await deployed;
  expect([logOf('web'), logOf('db')]).toEqual([LIMIT, undefined]);
  expect(hang).toHaveBeenCalledTimes(logins);
});
