import { freshSpec, IMAGE_SHELL } from '../../../core/swarm/exec/fresh';
import type * as simulatedTime from '../../support/simulated-time';
import { VolumeScene } from '../../support/simulation/volume-scene';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../support/simulated-time').simulatedTimers(),
);

it('a fresh container is left alone by a deployment and by status, and goes with its stack', async () => {
  const app = await VolumeScene.start();
  const { scene } = app;
  await app.up();
  const [node] = (await app.look()).nodes;
  if (!node) throw new Error('there is no node');
  const spec = freshSpec(scene.service('app_db').Spec, { name: 'app_db-fresh-1', node, shell: IMAGE_SHELL });
  await app.onManager(({ api }) => api.serviceCreate(spec));
  await app.up({ default: 'pinned' });
  expect(scene.service(spec.Name).Spec.Labels).toEqual(spec.Labels);
  expect(await app.status()).not.toContain(spec.Name);
  await scene.remove();
  expect([scene.services, scene.warnings]).toEqual([[], []]);
});
