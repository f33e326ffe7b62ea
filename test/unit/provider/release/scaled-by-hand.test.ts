/** What a release says of a number of replicas that somebody has set by hand, on a simulated swarm. */
import type * as simulatedTime from '../../../support/simulated-time';
import { Scene } from '../../../support/simulation/scene';
import { changeByHand } from '../../../support/simulation/stack-run';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

let scene: Scene;

function release(image: string, replicas = 1): Promise<unknown> {
  return scene.deploy(JSON.stringify({ services: { web: { image, deploy: { replicas } }, worker: { image: 'a:1' } } }));
}

function scale(service: string, Replicas: number): void {
  changeByHand(scene, service, (spec) => (spec.Mode = { Replicated: { Replicas } }));
}

beforeEach(async () => {
  scene = await Scene.start();
  await release('web:1');
});

it.each([3, 0])('a release says that it undoes a scaling to %d', async (replicas) => {
  scale('app_web', replicas);
  await release('web:2');
  expect(scene.warnings).toEqual([
    `app_web: replicas: ${replicas} => 1 (was changed by hand)\n  fix: to keep ${replicas}, set deploy.replicas in the compose file`,
  ]);
});

it('nothing is said if the file has adopted the number, or changes it itself', async () => {
  scale('app_web', 3);
  await release('web:2', 3);
  await release('web:2', 2);
  expect(scene.warnings).toEqual([]);
});

it('nothing is said when a stack starts again after `off`', async () => {
  for (const service of ['app_web', 'app_worker']) scale(service, 0);
  await release('web:1');
  expect(scene.warnings).toEqual([]);
});
