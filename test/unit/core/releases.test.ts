import * as fc from 'fast-check';
import type { ApiListedContainer, ApiListedImage, ServiceSpec } from '../../../core/docker/types';
import {
  currentRelease,
  type History,
  historyOf,
  KEPT_RELEASES,
  releaseConfig,
  withRelease,
} from '../../../core/swarm/releases/history';
import { type ImageUse, unusedOn } from '../../../core/swarm/releases/unused';

const deployed = (version: number) => ({
  time: '2026-12-27T00:00:00Z',
  waves: [['app_web']],
  services: [
    { Name: 'app_web', Mode: {}, TaskTemplate: { ContainerSpec: { Image: `app:${version}` } } } as ServiceSpec,
  ],
});

describe('a history', () => {
  it('always has the release that ran before the newest, whatever was deployed and rolled back', async () => {
    const step = fc.record({ isRollback: fc.boolean(), choice: fc.nat(20) });
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 40, size: 'max' }), (steps) => {
        let history: History = { releases: withRelease({ releases: [] }, deployed(0)) };
        for (const { isRollback, choice } of steps) {
          const before = currentRelease(history);
          if (isRollback) {
            history = { ...history, rolledBackTo: history.releases[choice % history.releases.length]?.number };
            continue;
          }
          history = { releases: withRelease(history, deployed(choice)) };
          const numbers = history.releases.map(({ number }) => number);
          expect(currentRelease(history)?.services).toEqual(deployed(choice).services);
          expect(numbers).toEqual([...new Set(numbers)].sort((one, other) => other - one).slice(0, KEPT_RELEASES));
          if (JSON.stringify(before?.services) !== JSON.stringify(deployed(choice).services))
            expect(history.releases.find(({ number }) => number === history.releases[0]?.previous)).toBe(before);
        }
      }),
      { seed: 1, numRuns: 50 },
    );
  });

  it('is read back from its configs, whose names swarm accepts', () => {
    const release = { ...deployed(1), number: 123456789 };
    const [one, other] = ['a', 'b'].map((last) => releaseConfig(`${'s'.repeat(60)}${last}`, release));
    expect(one?.name).toMatch(/^[\w.-]{1,64}$/);
    expect(one?.name).not.toBe(other?.name);
    const Spec = { Name: '', Labels: one?.labels, Data: one?.data.toString('base64') };
    expect(historyOf([{ ID: '', Version: { Index: 1 }, CreatedAt: '', Spec }])).toEqual({ releases: [release] });
  });
});

describe('a node loses', () => {
  const built = (...tags: number[]): ApiListedImage => ({
    Id: `built${tags[0]}`,
    RepoTags: tags.map((tag) => `localhost:0/app:${tag}`),
  });
  const pulled = (digest: string, ...RepoTags: string[]): ApiListedImage => ({
    Id: digest,
    RepoTags,
    RepoDigests: [`db@${digest}`],
  });
  const container = (
    Id: string,
    ImageID: string,
    more: Partial<ApiListedContainer> = {},
    stack = 'shop',
  ): ApiListedContainer => ({
    Id,
    Names: [],
    Image: ImageID,
    ImageID,
    State: 'exited',
    Created: 0,
    Labels: {
      'com.docker.stack.namespace': stack,
      'com.docker.swarm.service.name': `${stack}_web`,
      'com.docker.swarm.task.name': `${stack}_web.1.${Id}`,
    },
    ...more,
  });
  const unused = (images: ApiListedImage[], containers: ApiListedContainer[], use: Partial<ImageUse>): object =>
    unusedOn({ images, containers }, { stack: 'shop', former: [], needed: [], built: [], scheduled: [], ...use });
  const NOTHING = { containers: [], images: [] };

  it('the builds that no release has, with their ended tasks', () => {
    const images = [built(1), built(2), built(3), built(4, 5), { Id: 'other', RepoTags: ['localhost:0/other:1'] }];
    const use = { needed: ['localhost:0/app:2', 'localhost:0/app:4'], built: ['localhost:0/app:3'] };
    expect(unused(images, [container('a', 'built1'), container('b', 'built4')], use)).toEqual({
      containers: ['a'],
      images: ['localhost:0/app:1', 'localhost:0/app:5'],
    });
  });

  it('the pulled images of dropped and of failed releases, although their tag is still in use', () => {
    const images = [pulled('sha256:1'), pulled('sha256:2', '<none>:<none>'), pulled('sha256:3')];
    const use = { former: ['db:1@sha256:1'], needed: ['db:1@sha256:3'] };
    expect(unused(images, [container('a', 'sha256:2', { Image: 'db:1@sha256:2' })], use)).toEqual({
      containers: ['a'],
      images: ['db@sha256:1', 'db@sha256:2'],
    });
  });

  it.each<[string, ApiListedImage, ApiListedContainer[], Partial<ImageUse>]>([
    ['that the stack never had', pulled('sha256:2'), [], {}],
    ['with a name of the user', pulled('sha256:1', 'mine:1'), [], {}],
    ['that another service has by its digest', pulled('sha256:1'), [], { needed: ['db:2@sha256:1'] }],
    ['that another service has by its tag', pulled('sha256:1', 'db:1'), [], { needed: ['db:1'] }],
    ['with a stopped container of the user', pulled('sha256:1'), [container('a', 'sha256:1', { Labels: {} })], {}],
    ['with an ended task of another stack', pulled('sha256:1'), [container('a', 'sha256:1', {}, 'blog')], {}],
    ['with a task that still runs', pulled('sha256:1'), [container('a', 'sha256:1', { State: 'running' })], {}],
    ['that was loaded by hand', { Id: 'a', RepoTags: ['own:1'] }, [], { former: ['own:1'] }],
  ])('no image %s', (_what, image, containers, use) => {
    expect(unused([image], containers, { former: ['db:1@sha256:1'], ...use })).toEqual(NOTHING);
  });

  it('all but two ended containers of a replica, unless it is a scheduled job', () => {
    const containers = [1, 2, 3, 4].map((Created) => container(`c${Created}`, 'image', { Created }));
    expect(unused([], containers, {})).toEqual({ containers: ['c2', 'c1'], images: [] });
    expect(unused([], containers, { scheduled: ['shop_web'] })).toEqual(NOTHING);
    expect(unused([], containers, { stack: 'blog' })).toEqual(NOTHING);
  });
});
