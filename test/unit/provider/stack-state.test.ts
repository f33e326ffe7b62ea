/** What a stack's resource makes of the state that earlier runs have left, on a simulated swarm. */
import type * as simulatedTime from '../../support/simulated-time';
import { Scene, WEB } from '../../support/simulation/scene';
import { StackRun } from '../../support/simulation/stack-run';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../support/simulated-time').simulatedTimers(),
);

let scene: Scene;
beforeEach(async () => {
  scene = await Scene.start();
});

it('a stack that has moved in the program keeps running when its old resource is deleted', async () => {
  const before = new StackRun(scene);
  await before.up(WEB);
  scene.beginRun();
  const moved = new StackRun(scene, 'app', 'urn of another place');
  await moved.up(WEB);
  await before.down();
  expect(scene.services).toHaveLength(1);
  await moved.down();
  expect(scene.services).toEqual([]);
});

it('a failed deployment is repeated by the next run, also after a refresh', async () => {
  const run = new StackRun(scene);
  await run.up(WEB);
  const { brokenImages } = scene.simulation.swarm.workload;
  brokenImages.add('web:2');
  const next = WEB.replace('web:1', 'web:2');
  await expect(run.up(next)).rejects.toThrow('app_web');
  brokenImages.clear();
  await run.refresh();
  await run.up(next);
  expect(scene.service('app_web').Spec.TaskTemplate.ContainerSpec?.Image).toContain('web:2');
  expect(await run.up(next)).toEqual([]);
});
