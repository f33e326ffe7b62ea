/** Images whose tags come to stand for others, on a simulated swarm. */
import type * as simulatedTime from '../../support/simulated-time';
import { Scene } from '../../support/simulation/scene';
import { changeByHand, StackRun } from '../../support/simulation/stack-run';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../support/simulated-time').simulatedTimers(),
);

const file = (replicas: number, more = ''): string => `
  services:
    web: {image: "web:1", deploy: {replicas: ${replicas}}}
    db: {image: "db:1"}
    ${more}`;

describe('a tag that points to a newer image', () => {
  let scene: Scene;
  let run: StackRun;
  beforeEach(async () => {
    scene = await Scene.start();
    run = new StackRun(scene);
    push('old');
    await run.up(file(1));
  });

  const push = (content: string): void => {
    for (const image of ['web:1', 'db:1']) scene.simulation.digests.set(image, `sha256:${content}`);
  };
  const images = (): object =>
    Object.fromEntries(
      scene.services.map(({ Spec }) => [Spec.Name, Spec.TaskTemplate.ContainerSpec?.Image.replace(/^.*:/, '')]),
    );
  const tasks = (): string[] => scene.simulation.swarm.workload.list().map(({ ID }) => ID);

  it('doesn’t change a service that already runs the tag', async () => {
    const before = tasks();
    push('new');
    await run.up(file(2));
    expect(images()).toEqual({ app_web: 'old', app_db: 'old' });
    expect(tasks()).toEqual(expect.arrayContaining(before));
    expect(tasks()).toHaveLength(before.length + 1);
  });

  it('gives the newer image to a new service, while existing ones keep theirs', async () => {
    push('new');
    await run.up(file(1, 'more: {image: "web:1"}'));
    expect(images()).toEqual({ app_web: 'old', app_db: 'old', app_more: 'new' });
  });

  it('is pulled by all services on request, once, as the preview says', async () => {
    push('new');
    expect(await run.up(file(1), { pull: '2026-11-21' })).toEqual(['pull']);
    expect(run.lines).toEqual(['images: looking up all tags again (tasks are replaced if a tag has a newer image)']);
    expect(images()).toEqual({ app_web: 'new', app_db: 'new' });
    push('newer');
    expect(await run.up(file(1), { pull: '2026-11-21' })).toEqual([]);
    expect(await run.up(file(1))).toEqual([]);
  });

  it('is looked up again after a failed deployment, as the new image may be the fix', async () => {
    scene.simulation.swarm.workload.brokenImages.add('web:2@sha256:broken');
    scene.simulation.digests.set('web:2', 'sha256:broken');
    const next = file(1).replace('web:1', 'web:2');
    await expect(run.up(next)).rejects.toThrow('app_web');
    scene.simulation.digests.set('web:2', 'sha256:mended');
    await run.up(next);
    expect(images()).toMatchObject({ app_web: 'mended' });
  });

  it('doesn’t change a service that is adopted from a manual deployment', async () => {
    const before = tasks();
    push('new');
    await new StackRun(scene).up(file(1));
    expect(tasks()).toEqual(before);
  });

  it('is not used to repair drift, which gets the deployed image back', async () => {
    changeByHand(scene, 'app_db', ({ TaskTemplate }) => {
      if (TaskTemplate.ContainerSpec) TaskTemplate.ContainerSpec.Image = 'db:2';
    });
    push('new');
    await run.refresh();
    await run.up(file(1));
    expect(images()).toMatchObject({ app_db: 'old' });
  });
});
