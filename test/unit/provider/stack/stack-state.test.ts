/** What a stack's resource makes of the state that earlier runs have left, on a simulated swarm. */
import type * as simulatedTime from '../../../support/simulated-time';
import { Scene, WEB } from '../../../support/simulation/scene';
import { StackRun } from '../../../support/simulation/stack-run';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

let scene: Scene;
beforeEach(async () => {
  scene = await Scene.start();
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

it('secrets with the stack’s label that it didn’t make, or declares external, outlast the stack', async () => {
  const { objects } = scene.simulation.swarm;
  const names = ['app_by_hand', 'app_token', 'app_key-0123456789ab'];
  for (const Name of names) objects.createFile('secrets', { Name, Labels: { 'com.docker.stack.namespace': 'app' } });
  const stack = new StackRun(scene);
  await stack.up(
    `services: { web: { image: 'web:1', secrets: [token, key, own] } }
secrets: { token: { external: true, name: app_token }, key: { external: true, name: ${names[2]} }, own: { file: own } }`,
    { secrets: { own: 'sesame' } },
  );
  expect(objects.secrets.size).toBe(4);
  await stack.down();
  expect([...objects.secrets.values()].map(({ Spec }) => Spec.Name)).toEqual(names);
});
