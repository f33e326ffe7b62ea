/** What a program with `build.from` registers, beside what staging's program does. */
import { writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { parse } from 'yaml';
import { SwarmMocks } from '../../../../environment/testing/mocks';
import { Environment } from '../../../../environment/environment';
import { boards, complaints, type Keys } from '../../../support/complaints';
import { fileText, makeHome, PRIVATE_KEY, removeHome } from '../../../support/environment-file';

const STACKS = '{ shop: { compose: HOME/compose.yaml } }';
const FROM = '{ from: staging }';
let home: string;

beforeAll(() => {
  home = makeHome({
    key: `${PRIVATE_KEY}key`,
    known_hosts: '10.0.0.1 ssh-ed25519 AAAA\n',
    'base/Dockerfile': 'FROM scratch\n',
    'web/Dockerfile': 'FROM shop-base\n',
    'compose.yaml': 'services: { base: { build: base }, web: { build: { context: web, args: { A: one } } } }',
    'shared.yaml': `build: ${FROM}`,
  });
});
beforeEach(() => {
  jest.spyOn(process, 'cwd').mockReturnValue(home);
  // The plugin docker needn't be installed.
  jest.replaceProperty(process, 'env', { ...process.env, PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: 'false' });
});
afterAll(() => {
  removeHome(home);
});

/** Writes the file of an environment. @returns its text */
function write(name: string, keys: Keys): string {
  const text = fileText(boards({ stacks: STACKS, ...keys }), home);
  writeFileSync(path.join(home, `Pulumi.${name}.yaml`), text);
  return text;
}

async function run(stack: string, keys: Keys): Promise<SwarmMocks> {
  const { config } = parse(write(stack, keys)) as { config: Record<string, object> };
  const mocks = new SwarmMocks();
  const settings = JSON.stringify(config['swarm:environment']);
  await mocks.run(() => new Environment(), { stack, config: { 'swarm:environment': settings } });
  return mocks;
}

const webOf = (mocks: SwarmMocks): string => mocks.services('shop').web?.image ?? '';
const imagesOf = (mocks: SwarmMocks): string[] =>
  mocks.resources
    .flatMap(({ type, name }) => (type.endsWith('Image') ? `${type.replace(/.*:/, '')} ${name}` : []))
    .sort();

const PROMOTED = ['PromotedImage shop.base', 'PromotedImage shop.web'];
const COPIED = ['NodeImage node1/shop.base', 'NodeImage node1/shop.web', ...PROMOTED];

it('runs staging’s tag, with staging’s `rebuild` and bases', async () => {
  const staging = await run('staging', { build: '{ rebuild: December }' });
  const production = await run('production', {
    build: '{ from: staging, rebuild: May, platforms: { linux/arm64: gone } }',
  });
  expect([webOf(production), imagesOf(production)]).toEqual([`${webOf(staging)}-from-staging`, COPIED]);
  const copies = production.resources.filter(({ type }) => type === 'swarm:index:NodeImage');
  expect(copies.map(({ inputs }) => inputs.from)).toEqual(['staging', 'staging']);
});

it('runs the digest in staging’s registry, and pushes nothing', async () => {
  const staging = await run('staging', { build: '{ registry: registry.lan, platforms: { linux/amd64: node1 } }' });
  const production = await run('production', { build: FROM });
  expect([webOf(production), imagesOf(production)]).toEqual([webOf(staging).replace('@', '-from-staging@'), PROMOTED]);
});

it('gets a copy if staging’s registry has a loopback address', async () => {
  const staging = await run('staging', { build: '{ registry: "127.0.0.1:5000", platforms: { linux/amd64: node1 } }' });
  const production = await run('production', { build: FROM });
  const tag = /:(\w+)@/.exec(webOf(staging))?.[1];
  expect([webOf(production), imagesOf(production)]).toEqual([`localhost:0/shop-web:${tag}-from-staging`, COPIED]);
});

it('takes the settings of the environment that builds, through one that promotes', async () => {
  const dev = await run('dev', { build: '{ rebuild: December }' });
  write('staging', { build: '{ from: dev }' });
  expect(webOf(await run('production', { build: FROM }))).toBe(`${webOf(dev)}-from-staging`);
});

it('leaves out an image that no stack runs', async () => {
  write('staging', {});
  expect(imagesOf(await run('production', { build: FROM, images: '{ tool: { context: HOME/base } }' }))).toEqual(
    COPIED,
  );
});

describe('is refused before any resource', () => {
  const problemsOf = (build: string): string[] => complaints(boards({ stacks: STACKS, build }), home);

  it('for an unknown environment', () => {
    write('staging', {});
    expect(problemsOf('{ from: stagin }')).toEqual([
      expect.stringMatching(/build\.from: there is no environment stagin \(.*"staging"/),
    ]);
  });

  it('for a cycle', () => {
    write('staging', { build: '{ from: test }' });
    write('test', { build: FROM });
    expect(problemsOf(FROM)).toEqual([expect.stringContaining('builds the images: staging from test from staging;')]);
  });

  it('if staging inherits the key', () => {
    write('staging', { extends: 'shared.yaml' });
    expect(problemsOf(FROM)).toEqual([expect.stringMatching(/staging from staging; .*without: \[build\.from\]/)]);
  });
});
