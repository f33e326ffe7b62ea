/** Images whose tags come to stand for others, on a simulated swarm. */
import type * as simulatedTime from '../../../support/simulated-time';
import { Scene } from '../../../support/simulation/scene';
import { changeByHand, StackRun } from '../../../support/simulation/stack-run';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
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

  it('doesn’t reach a new service either, which gets the image that the stack runs under that tag', async () => {
    push('new');
    await run.up(file(1, 'migrate: {image: "docker.io/library/web:1"}'));
    expect(images()).toEqual({ app_web: 'old', app_db: 'old', app_migrate: 'old' });
    expect(run.lines).toContainEqual(expect.stringMatching(/^services\.migrate\.image: gets the image that the stack/));
  });

  it('is looked up for a service that takes the tag over from another one', async () => {
    push('new');
    await run.up('services: {web: {image: "db:1"}}');
    expect(images()).toEqual({ app_web: 'new' });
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

  describe('while its registry is down', () => {
    const pull = { pull: 'second' };

    it('fails a `pull` without changing a service, and the next run tries again', async () => {
      const before = structuredClone(scene.services);
      push('new');
      scene.simulation.digests.delete('web:1');
      const message =
        /no service was changed.*cannot pull web:1 from docker\.io: .*refused\s+fix: check that docker\.io/s;
      await expect(run.up(file(2), pull)).rejects.toThrow(message);
      await run.refresh();
      await expect(run.up(file(2), pull)).rejects.toThrow(message);
      expect(scene.services).toEqual(before);
      push('new');
      await run.up(file(2), pull);
      expect(images()).toEqual({ app_web: 'new', app_db: 'new' });
      expect(await run.up(file(2), pull)).toEqual([]);
    });

    it('stays as it is once `pull` is removed again', async () => {
      scene.simulation.digests.clear();
      await expect(run.up(file(2), pull)).rejects.toThrow(/db:1.*web:1.*remove `pull`/s);
      await run.up(file(2));
      expect(images()).toEqual({ app_web: 'old', app_db: 'old' });
    });

    it('doesn’t fail a first deployment, but the next `pull`', async () => {
      const other = new StackRun(scene, 'other');
      const compose = 'services: {web: {image: "registry.lan/web:1"}}';
      await other.up(compose, { pull: 'first' });
      await expect(other.up(compose, pull)).rejects.toThrow('cannot pull registry.lan/web:1 from registry.lan');
    });
  });

  it('is pulled beside images that are made by hand, built on the nodes or named by their digest', async () => {
    const others = { hand: 'tool:1', built: 'localhost:0/app-built:1', fixed: `lan:5000/a@sha256:${'0'.repeat(64)}` };
    const services = Object.entries({ web: 'web:1', ...others }).map(([name, image]) => `${name}: {image: "${image}"}`);
    const compose = `services: {${services.join(', ')}}`;
    await run.up(compose);
    push('new');
    await run.up(compose, { pull: 'now' });
    expect(images()).toMatchObject({ app_web: 'new' });
    expect(scene.warnings).toEqual([expect.stringMatching(/^`pull` skips tool:1, /)]);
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

  describe('after a failed release', () => {
    const shop = (web: object = {}, db: object = {}): string =>
      JSON.stringify({
        services: {
          web: { image: 'web:1', ...web },
          worker: { image: 'web:1' },
          cache: { image: 'cache:1' },
          db: { image: 'db:1', volumes: ['data:/data'], ...db },
        },
        volumes: { data: {} },
      });
    const pushAll = (content: string): void => {
      push(content);
      scene.simulation.digests.set('cache:1', `sha256:${content}`);
    };
    const fail = async (image: string, compose: string, more = {}): Promise<void> => {
      const { brokenImages } = scene.simulation.swarm.workload;
      brokenImages.add(image);
      await expect(run.up(compose, more)).rejects.toThrow('it does not start');
      brokenImages.clear();
      run.lines.length = 0;
    };
    beforeEach(async () => {
      pushAll('old');
      await run.up(shop());
      pushAll('new');
    });

    it('is looked up for the service that failed and for those with its tag, as the preview says', async () => {
      await fail('web:1@sha256:old', shop({ command: 'fail' }));
      await run.up(shop());
      expect(images()).toEqual({ app_web: 'new', app_worker: 'new', app_cache: 'old', app_db: 'old' });
      expect(run.lines.filter((line) => line.includes('looked up')).map((line) => line.split(':')[0])).toEqual([
        'services.web.image',
        'services.worker.image',
      ]);
      pushAll('newer');
      await run.up(shop({ command: 'serve' }));
      expect(images()).toMatchObject({ app_web: 'new' });
    });

    it('is not looked up for a failed service with data, until `pull` says so', async () => {
      await fail('db:1@sha256:old', shop({}, { command: 'fail' }));
      await run.up(shop());
      expect(Object.values(images())).toEqual(['old', 'old', 'old', 'old']);
      expect(run.lines).toContainEqual(
        expect.stringMatching(/^services\.db\.image: may have data, so .* change `pull`/),
      );
      await run.up(shop(), { pull: 'now' });
      expect(images()).toMatchObject({ app_db: 'new' });
      expect(run.lines).toContain('services.db.image: has data, and is upgraded if its tag has a newer image');
    });

    it('is still looked up for all services if the release was a `pull`', async () => {
      await fail('web:1@sha256:new', shop(), { pull: 'now' });
      await run.up(shop(), { pull: 'now' });
      expect(Object.values(images())).toEqual(['new', 'new', 'new', 'new']);
    });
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
