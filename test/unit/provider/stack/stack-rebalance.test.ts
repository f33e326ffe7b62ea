/** Nodes that come and get their share of the tasks that run, on a simulated swarm; only where that is asked for. */
import type * as simulatedTime from '../../../support/simulated-time';
import { Scene } from '../../../support/simulation/scene';
import { changeByHand, StackRun } from '../../../support/simulation/stack-run';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

const FILE = `
  services:
    web: {image: "web:1", depends_on: [db], deploy: {replicas: 4}}
    db: {image: "db:1"}
    agent: {image: "agent:1", deploy: {mode: global}}`;

describe('a stack that is rebalanced', () => {
  let scene: Scene;
  let run: StackRun;
  beforeEach(async () => {
    scene = await Scene.start();
    run = new StackRun(scene);
  });
  const tasks = (): string[] => {
    const running = scene.simulation.swarm.workload
      .list()
      .filter(({ Status, DesiredState }) => Status.State === 'running' && DesiredState === 'running');
    return running.map(({ ID }) => ID).sort();
  };
  const forced = (): number[] =>
    ['app_web', 'app_db', 'app_agent'].map((name) => scene.service(name).Spec.TaskTemplate.ForceUpdate ?? 0);

  it('has its tasks restarted once, except those of global services', async () => {
    await run.up(FILE, { rebalance: { n4: 'id-4' } });
    expect(forced()).toEqual([0, 0, 0]);
    expect(await run.up(FILE, { rebalance: { n4: 'id-4', n5: 'id-5' } })).toEqual(['rebalance.n5']);
    expect(forced()).toEqual([1, 1, 0]);
    const after = tasks();
    await run.refresh();
    expect(await run.up(FILE, { rebalance: { n4: 'id-4', n5: 'id-5' } })).toEqual([]);
    expect(tasks()).toEqual(after);
  });

  it('is announced in the preview, service by service', async () => {
    await run.up(FILE);
    run.preview(FILE, { rebalance: { asked: '2026-11-21' } });
    expect(run.lines).toEqual([
      'services.db: rebalancing its tasks over the nodes',
      'services.web: rebalancing its tasks over the nodes',
    ]);
  });

  it('is unchanged when a node leaves, and is rebalanced when that node is back', async () => {
    const [both, one] = [{ n4: 'id-4', n5: 'id-5' }, { n4: 'id-4' }];
    await run.up(FILE, { rebalance: both });
    const before = tasks();
    expect(await run.up(FILE, { rebalance: one })).toEqual([]);
    expect(await run.up(FILE)).toEqual([]);
    expect(tasks()).toEqual(before);
    await run.up(FILE, { rebalance: one });
    await run.up(FILE, { rebalance: both });
    expect(forced()).toEqual([2, 2, 0]);
  });

  it('counts on from a forced restart by hand, and other changes don’t restart it again', async () => {
    await run.up(FILE);
    changeByHand(scene, 'app_web', ({ TaskTemplate }) => (TaskTemplate.ForceUpdate = 3));
    await run.up(FILE, { rebalance: { asked: 'once' } });
    expect(forced()).toEqual([4, 1, 0]);
    await run.up(FILE.replace('web:1', 'web:2'), { rebalance: { asked: 'once' } });
    expect(forced()).toEqual([4, 1, 0]);
  });

  it('is changed and rebalanced in one update', async () => {
    await run.up(FILE);
    const { workload } = scene.simulation.swarm;
    const seen = workload.list().length;
    await run.up(FILE.replace('web:1', 'web:2'), { rebalance: { asked: 'once' } });
    expect(workload.list().length - seen).toBe(4 + 1);
  });

  it('is rebalanced by the next run if this one failed', async () => {
    await run.up(FILE);
    const rebalance = { asked: 'once' };
    scene.simulation.swarm.workload.brokenImages.add('db:2');
    await expect(run.up(FILE.replace('db:1', 'db:2'), { rebalance })).rejects.toThrow('app_db');
    expect(forced()[0]).toBe(0);
    await run.up(FILE, { rebalance });
    expect(forced()[0]).toBe(1);
    expect(await run.up(FILE, { rebalance })).toEqual([]);
  });

  it('keeps its tasks when a replica comes back that had failed before it was scaled away', async () => {
    await run.up(FILE);
    const { swarm } = scene.simulation;
    swarm.workload.crashes.set('web:1', 0);
    await run.refresh();
    swarm.workload.crashes.clear();
    await run.up(FILE.replace('replicas: 4', 'replicas: 2'));
    const before = tasks();
    await run.up(FILE.replace('replicas: 4', 'replicas: 3'));
    expect(tasks()).toEqual(expect.arrayContaining(before));
    expect(forced()).toEqual([0, 0, 0]);
  });

  it('is rebalanced once though the manager dies in the middle of it', async () => {
    await run.up(FILE);
    scene.simulation.faults.add({
      request: /^POST \/services\/.*\/update$/,
      when: 'after',
      happens: (machine) => {
        machine.setPower('off');
      },
    });
    await run.up(FILE, { rebalance: { asked: 'once' } });
    expect(forced()).toEqual([1, 1, 0]);
  });
});
