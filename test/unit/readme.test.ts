/** Runs the examples of the README. test/provider/package.test.ts checks the types of its program. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { compileFunction } from 'node:vm';
import * as pulumi from '@pulumi/pulumi';
import { transformSync } from '@swc/core';
import { renderComment } from '../../command/review/comment';
import { planBetween } from '../../command/review/compare';
import { type Resources } from '../../command/review/plan';
import * as testing from '../../environment/testing/exports';
import { environmentIn, parseEnvironmentFile } from '../../config/file/environment-file';
import * as library from '../../environment';
import { liveInHome, PRIVATE_KEY } from '../support/environment-file';
import { declaredBy } from '../support/pulumi/declared';
import { readmeBlock } from '../support/readme';

const COMPOSE = `
services:
  web: { image: 'shop:1', deploy: { replicas: 2 } }
  worker: { image: 'acme/worker:1.4' }
  db: { image: 'postgres:17', volumes: ['data:/var/lib/postgresql/data'] }
volumes: { data: {} }
`;

liveInHome({ '.ssh/id_ed25519': PRIVATE_KEY, 'shop/compose.yaml': COMPOSE });

const composeFile = (): string => path.join(process.env.HOME ?? '', 'shop/compose.yaml');
const example = (start: string): string => readmeBlock(start).replace('shop/compose.yaml', composeFile());
const settingsIn = (file: string): unknown => environmentIn(parseEnvironmentFile(file));
const resourcesOf = (file: string): Promise<Resources> => declaredBy(settingsIn(file), { namePrefix: '' });

/** Runs a block of TypeScript. @param modules load what the block imports */
function run(start: string, modules: Record<string, () => unknown>): void {
  runText(example(start), modules);
}

/** @returns its exports */
function runText(text: string, modules: Record<string, () => unknown>): Record<string, unknown> {
  const options = {
    jsc: { target: 'es2024', parser: { syntax: 'typescript' } },
    module: { type: 'commonjs' },
  } as const;
  const { code } = transformSync(text, options);
  const scope = { require: (name: string) => modules[name]?.(), exports: {}, test, expect };
  Reflect.apply(compileFunction(code, Object.keys(scope)), undefined, Object.values(scope));
  return scope.exports;
}

it('the environment file is valid, and gets no warning', async () => {
  const warn = jest.spyOn(pulumi.log, 'warn').mockResolvedValue();
  const resources = await resourcesOf(example('# Pulumi.production.yaml'));
  const stacks = [...resources.values()].filter(({ type }) => type === 'swarm:index:Stack');
  expect(stacks.map(({ inputs }) => inputs.name).sort()).toEqual(['https', 'shop']);
  expect(warn).not.toHaveBeenCalled();
});

it('the program has the settings of the environment file', () => {
  const Environment = jest.fn();
  run('// index.ts', { 'pulumi-swarm': () => ({ Environment }) });
  expect(Environment.mock.calls).toEqual([['production', settingsIn(example('# Pulumi.production.yaml'))]]);
});

it('the guide to programs opens with the same program', () => {
  expect(readmeBlock('// index.ts', 'docs/library.md')).toBe(readmeBlock('// index.ts'));
});

it('the preview is the one that a review prints', async () => {
  const file = example('# Pulumi.production.yaml');
  const before = await resourcesOf(file);
  writeFileSync(composeFile(), COMPOSE.replace('replicas: 2', 'replicas: 4').replace('1.4', '1.5'));
  const after = await resourcesOf(file.replace('role: manager', 'role: manager, labels: { disk: ssd }'));
  const comment = renderComment([{ environment: 'production', ...planBetween(before, after) }]);
  expect(comment.split(/^```\w*\n/m)).toContain(readmeBlock('! '));
});

it('the owner and its guest are those of examples/guests, and deploy the site', async () => {
  const folder = path.join(__dirname, '../../examples/guests');
  const modules = { 'pulumi-swarm': () => library, '@pulumi/pulumi': () => pulumi };
  const program = (name: string) => () => {
    const text = readFileSync(path.join(folder, name, 'index.ts'), 'utf8');
    expect(readmeBlock('// infra/index.ts')).toContain(text.slice(text.indexOf('export')));
    return runText(text.replace('compose.yaml', path.join(folder, name, 'compose.yaml')), modules);
  };
  const mocks = new testing.SwarmMocks();
  const owner = await mocks.run(program('infra'));
  const target = (await mocks.resolve(owner.target)) as testing.RunOptions['target'];
  const { endpoints } = await mocks.run(program('shop'), { target });
  expect(await mocks.resolve(endpoints)).toEqual({ shop: { web: ['https://shop.example.org/'] } });
});

it('the visualizer’s README adds it to a program, with its receiver', async () => {
  const block = readmeBlock('const folder', 'stacks/visualizer/visualizer/README.md');
  const args = JSON.stringify(settingsIn(example('# Pulumi.production.yaml')));
  const imports = `import * as pulumi from '@pulumi/pulumi'; import { Environment } from 'pulumi-swarm';`;
  const text = `${imports} const args = ${args}; ${block.replace('node_modules/pulumi-swarm', path.join(__dirname, '../..'))}`;
  const mocks = new testing.SwarmMocks();
  const modules = { 'pulumi-swarm': () => library, '@pulumi/pulumi': () => pulumi };
  await mocks.run(() => runText(text, modules), { config: { ntfyUrl: 'https://ntfy.example.org/swarm' } });
  expect(mocks.services('visualizer').visualizer?.secrets).toMatchObject([{ source: 'ntfy-url' }]);
  expect(mocks.warnings()).toEqual([]);
});

describe('the test with mocks, on a computer without an SSH key:', () => {
  const keyFile = (): string => path.join(process.env.HOME ?? '', '.ssh/id_ed25519');
  beforeEach(() => {
    rmSync(keyFile());
  });
  afterEach(() => {
    writeFileSync(keyFile(), PRIVATE_KEY);
  });

  run('// index.test.ts', {
    'pulumi-swarm/testing': () => testing,
    './index': () => {
      run('// index.ts', { 'pulumi-swarm': () => library });
    },
  });
});
