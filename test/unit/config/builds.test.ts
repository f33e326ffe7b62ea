/** Services that have `build` in their compose file, and what an environment file makes of them. */
import * as path from 'node:path';
import { parse } from 'yaml';
import { type Environment, EnvironmentError } from '../../../config';
import { readEnvironment } from '../../../config/read';
import { boards, complaints, type Keys, nodes } from '../../support/complaints';
import { fileText, makeHome, PRIVATE_KEY, readYaml, removeHome } from '../../support/environment-file';
import { record } from '../../support/record';

const service = (name: string, ...lines: string[]): string =>
  [`  ${name}:`, ...lines.map((line) => `    ${line}`), ''].join('\n');
const services = (...all: string[]): string => `services:\n${all.join('')}`;

let home: string;
beforeAll(async () => {
  home = makeHome({
    key: `${PRIVATE_KEY}key`,
    known_hosts: '10.0.0.1 ssh-ed25519 AAAA\n',
    'web/Dockerfile': 'FROM scratch\n',
    'web/Dockerfile.small': 'FROM scratch\n',
    'web.yaml': services(service('web', 'image: web')),
    'short.yaml': services(service('web', 'build: web')),
    'long.yaml': services(
      service(
        'web',
        'image: registry.lan/shop/web:1.2',
        'build:',
        '  context: ./web',
        '  dockerfile: Dockerfile.small',
        '  args: [VERSION=1, EDITION]',
        '  target: final',
        '  network: host',
        '  extra_hosts: { db: 10.0.0.9 }',
        '  pull: true',
      ),
    ),
    'named.yaml': services(service('web', 'build: web', 'image: shop/web')),
    'variable.yaml': services(service('web', 'build: web', 'image: ${WEB}')),
    'two.yaml': services(service('web', 'build: web'), service('worker', 'build: { context: ./web }', 'command: work')),
    'secrets.yaml': services(service('web', 'build:', '  context: ./web', '  secrets: [token]')),
    'gone.yaml': services(service('web', 'image: web', 'build:', '  context: nowhere')),
    'remote.yaml': services(service('web', 'build: https://example.org/web.git')),
    'remote-image.yaml': services(
      service('web', 'image: web', 'build: { context: https://example.org/web.git, args: [A], secrets: [token] }'),
    ),
    'outside.yaml': services(service('web', 'build: { context: web, dockerfile: ../Dockerfile }')),
    'digest.yaml': services(service('web', 'build: web', `image: web@sha256:${'a'.repeat(64)}`)),
    'capital.yaml': services(service('Web', 'build: web')),
    'clash.yaml': services(
      service('web', 'build: web', 'image: web:1'),
      service('worker', 'build: { context: web, target: worker }', 'image: web:1'),
    ),
    'unknown.yaml': services(service('web', 'build: { contxt: web }')),
    'missing.yaml': services(service('web', 'build: { context: web, args: [VERSION] }')),
  });
  await record(() => undefined);
});
afterAll(() => {
  removeHome(home);
});

const BUILD = '{ registry: "127.0.0.1:5000", platforms: { linux/arm64: node1 } }';
const environment = (stacks: string, more: Keys = {}): string => boards({ build: BUILD, stacks, ...more });
const stack = (file: string, more = ''): string => `{ shop: { compose: HOME/${file}${more} } }`;
const read = (yaml: string): Environment => readYaml(yaml, home);

describe('a service with build', () => {
  it('runs an image that is built for it and named as by docker compose, by default', () => {
    const { images, stacks } = read(environment(stack('short.yaml')));
    expect(images).toEqual([
      {
        name: 'shop.web',
        context: path.join(home, 'web'),
        repository: '127.0.0.1:5000/shop-web',
        platforms: { 'linux/arm64': 'node1' },
        args: {},
        dependsOn: [],
      },
    ]);
    expect(stacks).toMatchObject([{ name: 'shop', serviceImages: { web: 'shop.web' }, overrides: { web: {} } }]);
  });

  it('is built with the settings of the long form, and named and tagged after its image', () => {
    const elsewhere = nodes('name: node1, role: manager, address: 192.168.1.1');
    const { images, warnings } = read(environment(stack('long.yaml', ', variables: { EDITION: full }'), elsewhere));
    expect(warnings.map((line) => line.replace(home, 'HOME'))).toEqual([
      'HOME/long.yaml:11: services.web.build.pull: an image is only built when its content changes, and runs by its digest',
    ]);
    expect(images).toMatchObject([
      {
        ...{ repository: 'registry.lan/shop/web', tag: '1.2', dockerfile: 'Dockerfile.small', target: 'final' },
        ...{ args: { VERSION: '1', EDITION: 'full' }, network: 'host', extraHosts: ['db:10.0.0.9'] },
      },
    ]);
  });

  it('is pushed to the environment’s registry, unless its image names another', () => {
    expect(read(environment(stack('named.yaml'))).images[0]).toMatchObject({ repository: '127.0.0.1:5000/shop/web' });
  });

  it('shares its image with services of any stack that have the same build', () => {
    const { images, stacks } = read(
      environment('{ shop: { compose: HOME/two.yaml }, other: { compose: HOME/short.yaml } }'),
    );
    expect(images.map(({ name }) => name)).toEqual(['shop.web']);
    expect(stacks.map(({ serviceImages }) => serviceImages)).toEqual([
      { web: 'shop.web' },
      { web: 'shop.web', worker: 'shop.web' },
    ]);
  });

  it('waits for the registry, and is refused if the registry waits for it', () => {
    const build = BUILD.replace(' }', '}, dependsOn: [registry] ').replace('}, dependsOn', ' }, dependsOn');
    const both = `{ registry: { compose: HOME/web.yaml }, shop: { compose: HOME/short.yaml } }`;
    const own = both.replace('web.yaml', 'named.yaml');
    expect(complaints(environment(own, { build }), home)).toEqual([
      'Pulumi.test.yaml: swarm:environment.stacks.registry.dependsOn: dependency cycle: stack registry → image ' +
        'registry.web → stack registry; remove one of these dependencies',
    ]);
    const alone = environment(stack('short.yaml'), { build });
    expect(complaints(alone, home)).toEqual([
      'Pulumi.test.yaml: swarm:environment.build.dependsOn[0]: there is no stack registry (available: shop)',
    ]);
  });

  it('is not built if the environment file gives it an image, by reference or by name', () => {
    for (const [image, given] of [
      ['"web:7"', { overrides: { web: { image: 'web:7' } }, serviceImages: {} }],
      ['httpd', { serviceImages: { web: 'httpd' } }],
    ] as const) {
      const httpd = '{ httpd: { context: HOME/web, repository: docker.io/me/web, platforms: { linux/arm64: node1 } } }';
      const stacks = stack('secrets.yaml', `, services: { web: { image: ${image} } }`);
      for (const yaml of [boards({ images: httpd, stacks }), environment(stacks, { images: httpd })]) {
        const result = read(yaml);
        expect(result.images.map(({ name }) => name)).toEqual(['httpd']);
        expect(result.stacks[0]).toMatchObject(given);
      }
    }
  });

  it('is not built twice if its image is a variable for an entry of images', () => {
    const images = '{ httpd: { context: HOME/web, repository: docker.io/me/web, platforms: { linux/arm64: node1 } } }';
    const stacks = stack('variable.yaml', ', images: { WEB: httpd }');
    for (const yaml of [boards({ images, stacks }), environment(stacks, { images })]) {
      const result = read(yaml);
      expect(result.images.map(({ name }) => name)).toEqual(['httpd']);
      expect(result.stacks[0]).toMatchObject({ images: { WEB: 'httpd' }, serviceImages: { web: 'httpd' } });
    }
  });
});

it('a service runs its image, whatever its build says, if the environment builds nothing', () => {
  for (const file of ['named.yaml', 'gone.yaml', 'remote-image.yaml'])
    expect(complaints(boards({ stacks: stack(file) }), home)).toEqual([]);
  expect(read(boards({ stacks: stack('named.yaml') })).images).toEqual([]);
});

describe('a service that can’t be built is reported with file and line', () => {
  it('if the environment names neither builder nor registry', () => {
    const nobody =
      'this environment builds no images: set build, with registry and platforms, in the environment file, or ' +
      'set the image under services of the stack there';
    expect(complaints(boards({ stacks: stack('short.yaml') }), home)).toEqual([
      `HOME/short.yaml:3: services.web.build: ${nobody}`,
    ]);
  });

  it('if a secret would end up in its image', () => {
    const yaml = environment(stack('long.yaml', ', variables: { EDITION: { secure: v1:abc } }'));
    const value = parse(yaml.replaceAll('HOME', home).replace('{ secure: v1:abc }', 'hunter2')) as unknown;
    const source = { name: 'test', file: 'Pulumi.test.yaml', fileText: fileText(yaml, home), value };
    const shown =
      `${home}/long.yaml:4: services.web.build: contains an encrypted variable or an output, which could be read from ` +
      'the image; pass it to the container as a secret instead';
    expect(() => readEnvironment(source)).toThrow(new EnvironmentError([shown]));
  });

  it.each([
    [
      'secrets.yaml',
      '5: services.web.build.secrets: build secrets are not supported; read the secret when the container runs',
    ],
    ['gone.yaml', '4: services.web.build: HOME/nowhere/Dockerfile: no such file'],
    ['remote.yaml', '3: services.web.build: "https://example.org/web.git" is not a folder; copy its files into one'],
    ['outside.yaml', '3: services.web.build.dockerfile: must be inside the context'],
    ['digest.yaml', '3: services.web.build: an image that is built has no fixed digest'],
    ['capital.yaml', '3: services.Web.build: 127.0.0.1:5000/shop-Web is not a valid image name; set one with image'],
    ['clash.yaml', '6: services.worker.build: 127.0.0.1:5000/web:1 is already built from other settings for shop_web'],
    ['unknown.yaml', '3: services.web.build.contxt: unknown key; did you mean context?'],
    ['missing.yaml', '3: services.web.build.args[0]: VERSION has no value; add one, or set a variable'],
  ])('%s', (file, message) => {
    const lines = complaints(environment(stack(file)), home);
    expect(lines).toHaveLength(1);
    expect(lines[0]?.replaceAll("'", '’')).toContain(`HOME/${file}:${message}`);
  });
});

describe('build of an environment file', () => {
  it.each([
    ['{ registry: swarm, platforms: { linux/arm64: node1 } }', 'registry: must be a registry, as in 127.0.0.1:5000'],
    ['{ registry: "127.0.0.1:5000", platforms: {} }', 'platforms: must not be empty'],
    ['{ registry: "127.0.0.1:5000", platforms: { linux/arm64: node7 } }', 'platforms.linux/arm64: there is no node'],
    ['{ platforms: { linux/arm64: node1 } }', 'registry: missing'],
  ])('is refused where it can’t be used: %s', (build, message) => {
    const lines = complaints(boards({ build, stacks: '{}' }), home);
    expect(lines).toHaveLength(1);
    expect(lines[0]).toContain(`Pulumi.test.yaml: swarm:environment.build.${message}`);
  });
});
