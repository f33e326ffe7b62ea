/** Releases and rollbacks on a simulated swarm while a node is down, and what happens when that node comes back. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type ApiNode } from '../../../../../core/docker/types';
import { type RunOnManager } from '../../../../../operations/access/access';
import { pendingChanges } from '../../../../../operations/health/workloads/pending';
import { markImageMissing, markImagePresent } from '../../../../../operations/images/labels';
import type * as simulatedTime from '../../../../support/simulated-time';
import { refusalOf, Scene } from '../../../../support/simulation/scene';
import { StackRun } from '../../../../support/simulation/stack-run';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../../support/simulated-time').simulatedTimers(),
);

let scene: Scene;
let run: StackRun;
beforeEach(async () => {
  scene = await Scene.start();
  run = new StackRun(scene);
});

const onManager: RunOnManager = (work) => scene.run.access.onManager(scene.swarm, scene.context, work);
const built = (version: number): string => `localhost:0/app:${version}`;
const compose = (services: object): string => JSON.stringify({ services, volumes: { data: {} } });
const nodes = (): Promise<ApiNode[]> => onManager(({ api }) => api.nodes({}));
const node = (name: string): Promise<ApiNode> =>
  onManager(({ api }) => api.node(scene.simulation.machine(name).membership?.member.id ?? ''));

async function setPower(name: string, power: 'on' | 'off'): Promise<void> {
  scene.simulation.machine(name).setPower(power);
  await settle();
}

async function settle(): Promise<void> {
  for (let round = 0; round < 3; round++) {
    scene.simulation.swarm.settle();
    await sleep(1000);
  }
}

/** Does what the resource of an image does for a node that it can't reach. */
async function miss(name: string, version: number): Promise<void> {
  await markImageMissing(onManager, await node(name), built(version), scene.context);
}

/** Returns the running tasks of a service, by id, with the names of their nodes. */
async function tasksOf(service: string): Promise<Map<string, string | undefined>> {
  const names = new Map((await nodes()).map(({ ID, Description }) => [ID, Description.Hostname]));
  const { ID } = scene.service(`app_${service}`);
  const running = scene.simulation.swarm.workload
    .list()
    .filter(({ ServiceID, Status }) => ServiceID === ID && Status.State === 'running');
  return new Map(running.map((task) => [task.ID, names.get(task.NodeID ?? '')]));
}
const placesOf = async (service: string): Promise<unknown[]> => [...(await tasksOf(service)).values()].sort();

describe('a node that has missed an image', () => {
  const shop = (version: number): string =>
    compose({
      web: { image: built(version), deploy: { replicas: 4 } },
      agent: { image: built(version), deploy: { mode: 'global' } },
      proxy: { image: 'proxy:1', deploy: { mode: 'global' } },
    });

  beforeEach(async () => {
    await run.up(shop(1));
    await setPower('n5', 'off');
    await miss('n5', 2);
    await run.up(shop(2));
    await setPower('n5', 'on');
  });

  it('runs other images when it is back, and gets no task of that image when another node is lost', async () => {
    await setPower('n4', 'off');
    expect(await placesOf('proxy')).toEqual(['n1', 'n2', 'n3', 'n5']);
    expect(await placesOf('agent')).toEqual(['n1', 'n2', 'n3']);
    expect(await placesOf('web')).toHaveLength(4);
    expect(await placesOf('web')).not.toContain('n5');
  });

  it('is named by status until it has the image, and then gets its tasks without a restart of others', async () => {
    const pending = async (): Promise<object> =>
      pendingChanges({ nodes: await nodes(), services: scene.services }, scene.simulation.machines, []);
    const before = await tasksOf('web');
    expect(await pending()).toEqual([{ node: 'n5', lacks: 'the image app:2' }]);
    // A node outside the environment gets no images, so it waits for none.
    expect(pendingChanges({ nodes: await nodes(), services: scene.services }, [], [])).toEqual([]);
    await markImagePresent(onManager, await node('n5'), built(2), scene.context);
    await settle();
    expect([await pending(), await placesOf('agent')]).toEqual([[], ['n1', 'n2', 'n3', 'n4', 'n5']]);
    await run.up(shop(2), { pull: 'now' });
    expect(await tasksOf('web')).toEqual(before);
  });

  it('is no drift, and keeps its label when the node is changed', async () => {
    await run.refresh();
    expect(run.preview(shop(2))).toEqual([]);
    const roleOf = (name: string) => (name < 'n4' ? ('manager' as const) : ('worker' as const));
    const wanted = scene.simulation.machines.map(
      ({ name }) => [name, { role: roleOf(name), labels: { a: 'b' } }] as const,
    );
    expect(await scene.nodes.up(new Map(wanted))).toEqual([]);
    expect(Object.keys((await node('n5')).Spec.Labels ?? {})).toEqual(['a', 'pulumi-swarm.lacks.app_2']);
  });

  it('loses the label when no kept release has that image any more', async () => {
    for (let version = 3; version <= 8; version++) await run.up(shop(version));
    expect((await node('n5')).Spec.Labels).toEqual({});
  });

  it('takes the tasks of the release before, and none after a rollback to the release that it has missed', async () => {
    await run.up(shop(3));
    await setPower('n5', 'off');
    for (const { name, images } of scene.simulation.machines)
      for (const version of name === 'n5' ? [1, 3] : [1, 2, 3]) images.add(built(version));
    const rollBack = (number: number) => scene.rollBack(number);
    await rollBack(2);
    expect(scene.warnings).toContainEqual(expect.stringMatching(/^n5 doesn’t answer, and lacks app:2/));
    await setPower('n5', 'on');
    expect(await placesOf('agent')).not.toContain('n5');
    await setPower('n5', 'off');
    await rollBack(1);
    await setPower('n5', 'on');
    expect(await placesOf('agent')).toContain('n5');
  });
});

describe('a release that needs the node', () => {
  const ON_N5 = { placement: { constraints: ['node.hostname == n5'] } };
  const SPREAD = { replicas: 5, placement: { max_replicas_per_node: 1 } };

  async function refusalFor(before: object, after: object, more = {}): Promise<string> {
    await run.up(compose({ other: { image: 'other:1' }, web: before }), more);
    const home = String((await placesOf('web')).at(-1));
    await setPower(home, 'off');
    await miss(home, 2);
    const services = structuredClone(scene.services);
    const refusal = await refusalOf(run.up(compose({ other: { image: 'other:2' }, web: after }), more));
    expect(scene.services).toEqual(services);
    expect(run.preview(compose({ other: { image: 'other:1' }, web: before }), more)).toEqual([]);
    return refusal;
  }

  it('is refused before any change for a service that may only run there', async () => {
    expect(await refusalFor({ image: built(1), deploy: ON_N5 }, { image: built(2), deploy: ON_N5 })).toBe(
      'stack app: deploying it (nothing was released) failed: app_web needs n5, which is down and can’t get the image app:2\n' +
        '  fix: bring n5 back, and run it again; or change the constraints of app_web, so that it doesn’t need that node',
    );
  });

  it('is refused for a service whose data is there, and leaves it to status to offer that data up', async () => {
    const web = (version: number): object => ({ image: built(version), volumes: ['data:/data'] });
    expect(await refusalFor(web(1), web(2))).toMatch(/which is down .*\n.* status .* if it is lost with app_data$/);
  });

  it.each([
    ['a limit for each node', { deploy: SPREAD }],
    ['a port in host mode', { deploy: { replicas: 5 }, ports: [{ target: 80, published: 80, mode: 'host' }] }],
  ])('is refused for replicas that have no other place, because of %s', async (_, keys) => {
    expect(await refusalFor({ image: 'web:1', ...keys }, { image: 'web:2', ...keys })).toMatch(
      /app_web needs n\d, which is down: .* room for 4 .*\n.* set the replicas of app_web to 4/,
    );
  });

  it('doesn’t block other services of the stack while that service stays as it is', async () => {
    const services = (version: number): string =>
      compose({ other: { image: `other:${version}` }, web: { image: 'web:1', deploy: SPREAD } });
    await run.up(services(1));
    await setPower('n5', 'off');
    await run.up(services(2));
    expect(scene.service('app_other').Spec.TaskTemplate.ContainerSpec?.Image).toBe('other:2');
    expect(scene.warnings).toContainEqual(expect.stringMatching(/^web: needs n5, which is down/));
  });

  it('is refused for a global service if the node still works, and only its SSH doesn’t', async () => {
    const agent = (version: number): string =>
      compose({ agent: { image: built(version), deploy: { mode: 'global' } } });
    await run.up(agent(1));
    await miss('n5', 2);
    expect(await refusalOf(run.up(agent(2)))).toContain('app_agent needs n5, which can’t be reached');
  });
});
