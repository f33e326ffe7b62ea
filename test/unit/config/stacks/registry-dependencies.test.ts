/** Stacks whose images come from a registry that is another stack. */
import { complaints, lab } from '../../../support/complaints';
import { makeHome, readYaml, removeHome } from '../../../support/environment-file';

let home: string;
beforeAll(() => {
  home = makeHome({
    'registry.yaml': 'services: { registry: { image: "${IMAGE:-registry:3}", ports: ["5000:5000"] } }',
    'shop.yaml': 'services: { web: { image: "${IMAGE}" }, db: { image: db } }',
    'web/Dockerfile': 'FROM scratch\n',
  });
});
afterAll(() => {
  removeHome(home);
});

const stacks = (image: string, registry = ''): string =>
  `{ shop: { compose: HOME/shop.yaml, variables: { IMAGE: "${image}" } }, registry: { compose: HOME/registry.yaml${registry} } }`;

const dependencies = (image: string): Record<string, readonly string[]> =>
  Object.fromEntries(
    readYaml(lab({ stacks: stacks(image) }), home).stacks.map(({ name, dependsOn }) => [name, dependsOn]),
  );

it.each(['127.0.0.1:5000/shop:1', 'localhost:5000/shop', '10.77.0.11:5000/shop', 'node1:5000/team/shop:1'])(
  'stacks with images from a registry stack wait for it: %s',
  (image) => {
    expect(dependencies(image)).toEqual({ registry: [], shop: ['registry'] });
  },
);

it.each(['shop:1', 'registry.lan:5000/shop', '127.0.0.1:5001/shop', '127.0.0.1/shop', '10.77.0.99:5000/shop'])(
  'stacks don’t wait for a registry stack if their image comes from elsewhere: %s',
  (image) => {
    expect(dependencies(image)).toEqual({ registry: [], shop: [] });
  },
);

it('images that are pushed to a registry stack wait for it, as do the stacks that run them', () => {
  const image = "{ context: HOME/web, repository: '127.0.0.1:5000/web', platforms: { linux/amd64: node1 } }";
  const own =
    '{ shop: { compose: HOME/shop.yaml, images: { IMAGE: web } }, registry: { compose: HOME/registry.yaml } }';
  const environment = readYaml(lab({ stacks: own, images: `{ web: ${image} }` }), home);
  expect(environment.images).toMatchObject([{ name: 'web', dependsOn: ['registry'] }]);
  expect(environment.stacks).toMatchObject([{ name: 'registry' }, { name: 'shop', dependsOn: ['registry'] }]);
});

it('a registry stack that would wait for itself is reported', () => {
  const complain = (more: string): string[] => complaints(lab({ stacks: stacks('127.0.0.1:5000/shop:1', more) }), home);
  expect(complain(', dependsOn: [shop]')).toEqual([
    'Pulumi.test.yaml: swarm:environment.stacks.shop.dependsOn: dependency cycle: stack shop → stack registry → ' +
      'stack shop; take 127.0.0.1:5000/shop:1 from another registry, or remove one of these dependencies',
  ]);
  expect(complain(', variables: { IMAGE: "127.0.0.1:5000/registry:3" }')).toEqual([
    'Pulumi.test.yaml: swarm:environment.stacks.registry.dependsOn: dependency cycle: stack registry → stack registry; ' +
      'take 127.0.0.1:5000/registry:3 from another registry, or remove one of these dependencies',
  ]);
});
