/** Services that have `build` in their compose file, and what an environment file makes of them. */
import * as path from 'node:path';
import { parse } from 'yaml';
import { EnvironmentError, type ParsedEnvironment } from '../../../../config';
import { readEnvironment } from '../../../../config/read';
import { boards, complaints, type Keys, nodes } from '../../../support/complaints';
import { fileText, makeHome, PRIVATE_KEY, readYaml, removeHome } from '../../../support/environment-file';
import { record } from '../../../support/record';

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
    'external.yaml': `${services(service('web', 'build: { context: web, secrets: [token] }'))}secrets: { token: { external: true } }`,
    'tokens.yaml':
      services(service('web', 'build: { context: web, secrets: [token, { source: file, target: npm }] }')) +
      'secrets: { token: {}, file: { file: known_hosts } }',
    'platform.yaml': services(service('web', 'build: web', 'platform: linux/amd64'), service('any', 'build: web')),
    'shared.yaml': services(
      service('web', 'build: web', 'image: app'),
      service('worker', 'image: app:latest'),
      service('db', 'image: db'),
    ),
    'private/Dockerfile': 'FROM registry.lan/base\n',
    'private.yaml': services(service('web', 'build: private')),
    'gone.yaml': services(service('web', 'image: web', 'build:', '  context: nowhere')),
    'remote.yaml': services(service('web', 'build: https://example.org/web.git')),
    'remote-image.yaml': services(
      service('web', 'image: web', 'build: { context: https://example.org/web.git, args: [A], secrets: [token] }'),
    ),
    'outside.yaml': services(service('web', 'build: { context: web, dockerfile: ../Dockerfile }')),
    'child/Dockerfile': 'FROM docker.io/acme/base\nCOPY --from=shop-tools / /\n',
    'loop/Dockerfile': 'FROM shop-child\n',
    'beside.yaml': services(service('web', 'build: { context: private, dockerfile: ../web/Dockerfile }')),
    'from.yaml': services(
      service('child', 'build: child'),
      service('base', 'build: { context: web, args: { A: "${A:-}" } }', 'image: acme/base:latest'),
      service('tools', 'build: private'),
    ),
    'own.yaml': services(service('child', 'build: child', 'image: acme/base')),
    'loop.yaml': services(service('child', 'build: child'), service('base', 'build: loop', 'image: acme/base')),
    'twice.yaml': services(
      service('child', 'build: child'),
      service('one', 'build: web', 'image: acme/base'),
      service('two', 'build: private', 'image: acme/base'),
    ),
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
const read = (yaml: string): ParsedEnvironment => readYaml(yaml, home);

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
      'HOME/long.yaml:11: services.web.build.pull: has no effect on an image that is pushed to a registry',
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

describe('a service with build and no registry', () => {
  const without = (stacks: string, more: Keys = {}): ParsedEnvironment => read(boards({ stacks, ...more }));

  it('needs no setting, whatever its name', () => {
    const { images, stacks } = without(stack('capital.yaml'));
    expect(images).toMatchObject([{ name: 'shop.Web', repository: 'localhost:0/shop-web', platforms: {} }]);
    expect(stacks).toMatchObject([{ serviceImages: { Web: 'shop.Web' } }]);
  });

  it('is built beside an image, also for other services that name this image', () => {
    const { images, stacks } = without(stack('shared.yaml'));
    expect(images).toMatchObject([{ repository: 'localhost:0/shop-web' }]);
    expect(stacks[0]?.serviceImages).toEqual({ web: 'shop.web', worker: 'shop.web' });
  });

  it('gets the settings of build, as do the entries of images, whose own come first', () => {
    const build = '{ platforms: { linux/arm64: node1 }, rebuild: May, cacheGigabytes: 1 }';
    const { images } = without(stack('short.yaml'), { build, images: '{ own: { context: HOME/web, rebuild: June } }' });
    const shared = { platforms: { 'linux/arm64': 'node1' }, cacheGigabytes: 1 };
    expect(images).toMatchObject([
      { ...shared, rebuild: 'June' },
      { ...shared, rebuild: 'May' },
    ]);
  });

  it('gets the secrets of its own stack, from the environment file and from files', () => {
    const entry = (token: string): string => `{ compose: HOME/tokens.yaml, secrets: { token: ${token} } }`;
    const npm = '10.0.0.1 ssh-ed25519 AAAA\n';
    const { images } = without(`{ one: ${entry('first')}, two: ${entry('second')} }`);
    expect(images.map(({ secrets }) => secrets)).toEqual([
      { token: 'first', npm },
      { token: 'second', npm },
    ]);
  });

  it('has an image of its own for its platform', () => {
    const { images } = without(stack('platform.yaml'));
    expect(images.map(({ name, platform }) => [name, platform])).toEqual([
      ['shop.any', undefined],
      ['shop.web', 'linux/amd64'],
    ]);
  });

  it('uses the login of its base image’s registry', () => {
    const registries = '{ registry.lan: { username: me, password: word } }';
    expect(without(stack('private.yaml'), { registries }).warnings.join()).not.toContain('has no effect');
    expect(without(stack('short.yaml'), { registries }).warnings.join()).toContain('this login has no effect');
  });
});

it('a service whose Dockerfile is missing is told the setting that pulls its image, whatever its build says', () => {
  expect(complaints(boards({ stacks: stack('gone.yaml') }), home)).toEqual([
    expect.stringMatching(/no such file; to pull its image instead, set stacks.shop.services.web.image$/),
  ]);
  for (const file of ['named.yaml', 'gone.yaml', 'remote-image.yaml']) {
    const stacks = `{ shop: { compose: HOME/${file}, services: { web: { image: 'acme/web:1' } } } }`;
    expect([complaints(boards({ stacks }), home), read(boards({ stacks })).images]).toEqual([[], []]);
  }
});

describe('a service that can’t be built is reported with file and line', () => {
  it.each([
    ['secrets.yaml', '3: services.web.build: token is not declared under secrets'],
    ['external.yaml', "3: services.web.build: the secret token is external, and swarm doesn't hand out its content"],
    ['unknown.yaml', '3: services.web.build.contxt: unknown key; did you mean context?'],
  ])('once, also without settings: %s', (file, message) => {
    expect(complaints(boards({ stacks: stack(file) }), home)).toEqual([
      expect.stringContaining(`HOME/${file}:${message}`),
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
    ['secrets.yaml', '3: services.web.build: the plugin that pushes images to a registry has no build secrets'],
    ['platform.yaml', '3: services.web.build: no node builds for linux/amd64; add one to build.platforms'],
    ['gone.yaml', '4: services.web.build: HOME/nowhere/Dockerfile: no such file'],
    ['remote.yaml', '3: services.web.build: "https://example.org/web.git" is not a folder; copy its files into one'],
    ['outside.yaml', '3: services.web.build: HOME/Dockerfile: no such file'],
    ['loop.yaml', '5: services.base.build: its Dockerfile uses the image of shop_child, which is built on this one'],
    ['twice.yaml', '3: services.child.build: its Dockerfile uses docker.io/acme/base, which shop_one and shop_two'],
    ['digest.yaml', '3: services.web.build: an image that is built has no fixed digest'],
    ['capital.yaml', '3: services.Web.build: 127.0.0.1:5000/shop-Web is not a valid image name; set one with image'],
    ['clash.yaml', '6: services.worker.build: 127.0.0.1:5000/web:1 is already built from other settings for shop_web'],
    ['unknown.yaml', '3: services.web.build.contxt: unknown key; did you mean context?'],
    ['missing.yaml', '3: services.web.build.args[0]: VERSION has no value; add one, or set a variable'],
  ])('%s', (file, message) => {
    const lines = complaints(environment(stack(file)), home).filter((line) => !line.startsWith('  fix: '));
    expect(lines).toHaveLength(1);
    expect(lines[0]?.replaceAll("'", '’')).toContain(`HOME/${file}:${message}`);
  });
});

describe('a Dockerfile', () => {
  const basesIn = (stacks: string): object =>
    Object.fromEntries(read(environment(stacks, { build: '{}' })).images.map(({ name, builtOn }) => [name, builtOn]));

  it('may lie outside its context', () => {
    expect(read(environment(stack('beside.yaml'))).images).toMatchObject([{ dockerfile: '../web/Dockerfile' }]);
  });

  it('is built on the images of other services, first on those of its own stack', () => {
    expect(
      basesIn('{ shop: { compose: HOME/from.yaml }, test: { compose: HOME/from.yaml, variables: { A: b } } }'),
    ).toEqual({
      'shop.child': { 'docker.io/acme/base': 'shop.base', 'shop-tools': 'shop.tools' },
      'test.child': { 'docker.io/acme/base': 'test.base', 'shop-tools': 'shop.tools' },
    });
  });

  it('takes its own image from the registry', () => {
    expect(basesIn(stack('own.yaml'))).toStrictEqual({ 'shop.child': undefined });
  });
});

describe('build of an environment file', () => {
  it.each([
    ['{ registry: swarm, platforms: { linux/arm64: node1 } }', 'registry: must be a registry, as in 127.0.0.1:5000'],
    ['{ registry: "127.0.0.1:5000", platforms: {} }', 'platforms: must not be empty'],
    ['{ registry: "127.0.0.1:5000", platforms: { linux/arm64: node7 } }', 'platforms.linux/arm64: there is no node'],
    ['{ registry: "127.0.0.1:5000" }', 'platforms: must not be empty'],
    ['{ platforms: { linux/arm64: node7 } }', 'platforms.linux/arm64: there is no node'],
  ])('is refused where it can’t be used: %s', (build, message) => {
    const lines = complaints(boards({ build, stacks: '{}' }), home);
    expect(lines).toHaveLength(1);
    expect(lines[0]).toContain(`Pulumi.test.yaml: swarm:environment.build.${message}`);
  });
});
