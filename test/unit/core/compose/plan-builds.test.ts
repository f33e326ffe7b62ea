/** Which images are built for services of several stacks, whatever they say. */
import * as fc from 'fast-check';
import { planBuilds, type BuildPlan, type StackBuild } from '../../../../core/compose/plan-builds';
import { Cursor } from '../../../../core/compose/yaml/cursor';
import { Source } from '../../../../core/compose/yaml/source';

interface Said {
  stack: string;
  service: string;
  context: string;
  image: string;
}

function buildOf({ stack, service, context, image }: Said): StackBuild {
  const at = new Cursor(
    new Source('compose.yaml', { variables: {}, origins: new Map(), folder: '' }),
    ['services', service, 'build'],
    context,
  );
  return {
    stack,
    service,
    at,
    image,
    file: `stacks/${stack}/compose.yaml`,
    build: { context, args: {}, extra_hosts: [] },
  };
}

const plan = (said: readonly Said[]): BuildPlan => planBuilds(said.map(buildOf), 'registry.lan:5000/swarm');

it.each([
  ['', 'registry.lan:5000/swarm/shop-web', undefined],
  ['web', 'registry.lan:5000/swarm/web', undefined],
  ['me/web:1.2', 'registry.lan:5000/swarm/me/web', '1.2'],
  ['docker.io/me/web', 'docker.io/me/web', undefined],
  ['localhost/web:1', 'localhost/web', '1'],
  ['other.lan:5000/web', 'other.lan:5000/web', undefined],
  ['other.lan:5000/web:2', 'other.lan:5000/web', '2'],
])('the image name %j of a build becomes the repository %s with the tag %s', (image, repository, tag) => {
  const { images, problems } = plan([{ stack: 'shop', service: 'web', context: '.', image }]);
  expect({ problems, tag: images[0]?.tag, repository: images[0]?.repository }).toEqual({
    problems: [],
    tag,
    repository,
  });
});

it.each([
  ['./web', 'stacks/shop/web'],
  ['web/', 'stacks/shop/web'],
  ['/', '/'],
  ['../shared', 'stacks/shared'],
  ['.', 'stacks/shop'],
  ['/srv/web', '/srv/web'],
])('the build context %s is resolved from the compose file’s folder: %s', (context, expected) => {
  const [image] = plan([{ stack: 'shop', service: 'web', context, image: '' }]).images;
  expect(image?.build.context).toBe(expected);
});

it('a service without an image name shares the image of another service with the same build', () => {
  const { images, runs } = plan([
    { stack: 'a', service: 'one', context: '/web', image: '' },
    { stack: 'b', service: 'two', context: '/web', image: 'named:1' },
    { stack: 'b', service: 'three', context: '/web', image: 'other' },
  ]);
  expect(images.map(({ name }) => name)).toEqual(['b.two', 'b.three']);
  expect(runs).toEqual({ a: { one: 'b.two' }, b: { two: 'b.two', three: 'b.three' } });
});

it('one tag for two different builds is refused; without a tag, each gets that of its content', () => {
  const two = (image: string): BuildPlan =>
    plan([
      { stack: 'a', service: 'one', context: '/web', image },
      { stack: 'a', service: 'two', context: '/api', image },
    ]);
  expect(two('app:1').problems).toMatchObject([
    { path: 'services.two.build', message: expect.stringContaining('a_one') as string },
  ]);
  expect(two('app').problems).toEqual([]);
  expect(two('app').images.map(({ repository }) => repository)).toEqual(Array(2).fill('registry.lan:5000/swarm/app'));
});

describe('in the build plan of random services', () => {
  const one = fc.record({
    stack: fc.constantFrom('a', 'b'),
    service: fc.constantFrom('x', 'y', 'z'),
    context: fc.constantFrom('/web', '/api', '.'),
    image: fc.constantFrom('', '', 'app', 'app:1', 'docker.io/me/app'),
  });
  const any = fc.uniqueArray(one, { selector: ({ stack, service }) => `${stack}.${service}` });
  const contextOf = ({ stack, context }: Said): string => (context === '.' ? `stacks/${stack}` : context);

  it('each service runs an image built from its own context, or gets a problem', async () => {
    await fc.assert(
      fc.property(any, (said) => {
        const { images, runs, problems } = plan(said);
        const wrong = said.filter((each) => {
          const image = images.find(({ name }) => name === runs[each.stack]?.[each.service]);
          return image?.build.context !== contextOf(each);
        });
        expect(wrong.filter(({ image }) => image !== 'app:1')).toEqual([]);
        expect(problems).toHaveLength(wrong.length);
      }),
    );
  });

  it('no image is planned twice, and none that no service runs', async () => {
    await fc.assert(
      fc.property(any, (said) => {
        const { images, runs } = plan(said);
        const keys = images.map(({ repository, tag, build }) => `${repository}:${tag ?? ''} ${build.context}`);
        expect(new Set(keys).size).toBe(keys.length);
        const run = new Set(Object.values(runs).flatMap((services) => Object.values(services)));
        expect(new Set(images.map(({ name }) => name))).toEqual(run);
        const unnamed = said.filter(({ image }) => image === '').map(contextOf);
        for (const context of unnamed) {
          const own = images.filter(({ build, repository }) => build.context === context && /-[xyz]$/.test(repository));
          expect(own.length).toBeLessThanOrEqual(1);
        }
      }),
    );
  });
});
