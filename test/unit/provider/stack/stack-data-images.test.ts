/** The image of a new service on old data, after its tag has moved. */
import type * as simulatedTime from '../../../support/simulated-time';
import { Scene } from '../../../support/simulation/scene';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

let scene: Scene;

const file = (service: string, { image = 'db:1', folder = '/srv/rows' } = {}): string =>
  JSON.stringify({ services: { [service]: { image, volumes: [`${folder}:/data`] } } });
const images = (): unknown[] => scene.services.map(({ Spec }) => Spec.TaskTemplate.ContainerSpec?.Image);

beforeEach(async () => {
  scene = await Scene.start();
  scene.simulation.digests.set('db:1', 'sha256:old');
  await scene.deploy(file('db'));
  scene.simulation.digests.set('db:1', 'sha256:new').set('db:2', 'sha256:two');
});

it('a renamed service keeps the image that has written to its folder', async () => {
  await scene.deploy(file('postgres'));
  expect(images()).toEqual(['db:1@sha256:old']);
});

it('a service with another tag or another folder gets the newest image', async () => {
  await scene.deploy(file('postgres', { image: 'db:2' }));
  await scene.deploy(file('db', { folder: '/srv/other' }), { name: 'other' });
  expect(images()).toEqual(['db:2@sha256:two', 'db:1@sha256:new']);
});

it('the successor of a stack gets its image also in a later run, and removes the record', async () => {
  scene.run.checked.markAsUpdate();
  await scene.remove();
  scene.beginRun();
  await scene.deploy(file('db'), { name: 'store' });
  expect([images(), scene.configs]).toEqual([['db:1@sha256:old'], []]);
});

it('a destroy leaves no record', async () => {
  await scene.remove();
  expect(scene.configs).toEqual([]);
});
