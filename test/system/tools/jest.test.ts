/** The project's additions to Jest (test/support/jest), in a run of their own on small test files. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { countPart } from '../../../tools/test-report';
import { projectRoot } from '../../support/plugin';

const support = (file: string): string => path.join(projectRoot, 'test/support', file);

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'jest-'));
});
afterEach(() => {
  rmSync(folder, { recursive: true });
});

/** Runs Jest on a file with this text. @param environment a file in test/support/jest */
function run(environment: string, text: string, ...options: string[]): ReturnType<typeof countPart> {
  writeFileSync(path.join(folder, 'small.test.js'), text);
  const config = {
    rootDir: folder,
    testRunner: support('jest/runner.js'),
    testEnvironment: support(`jest/${environment}`),
    transform: { '\\.ts$': path.join(projectRoot, 'node_modules/@swc/jest') },
  };
  const jest = path.join(projectRoot, 'node_modules/.bin/jest');
  const { status, stdout } = spawnSync(jest, ['--json', '--config', JSON.stringify(config), ...options], {
    cwd: folder,
    encoding: 'utf8',
  });
  return countPart({ name: 'small', kind: 'jest', status: status ?? 1, seconds: 0, results: stdout });
}

describe('a file that needs a program', () => {
  const needing = (program: string): string => `require('${support('needs.ts')}').needs('linux', '${program}');
    it('runs', () => {});`;

  it('runs if the program is installed', () => {
    expect(run('steps.js', needing('sh'))).toMatchObject({ passed: 1, failed: 0, skips: [] });
  });

  it('is skipped with its reason otherwise', () => {
    const skips = [{ reason: 'needs the program not-installed' }];
    expect(run('steps.js', needing('not-installed'))).toMatchObject({ passed: 0, failed: 0, skips });
  });
});

it('a file that throws another error while it loads fails', () => {
  expect(run('steps.js', "throw new Error('needs repair');")).toMatchObject({ failed: 1, skips: [] });
});

describe('the tests of a file with @steps', () => {
  const STEPS = `/** @steps */
    const step = (name) => it(name, () => require('fs').appendFileSync('log', name));
    describe('first', () => ['a', 'b', 'c'].forEach(step));
    describe('second', () => ['d', 'e', 'f'].forEach(step));`;
  const log = (): string => readFileSync(path.join(folder, 'log'), 'utf8');

  it('run up to the one that -t chooses', () => {
    run('steps.js', STEPS, '-t', 'second d');
    expect(log()).toBe('abcd');
  });

  it('keep their order with --randomize', () => {
    run('steps.js', STEPS, '--randomize', '--seed=1');
    expect(log()).toBe('abcdef');
  });
});

it('a unit test may start Node.js, but fails for another program, even if it ignores the error', () => {
  const starting = (program: string): string =>
    `it('starts', () => { try { require('child_process').spawn(${program}, ['--version']); } catch {} });`;
  expect(run('node-only.js', starting('process.execPath'))).toMatchObject({ passed: 1, failed: 0 });
  expect(run('node-only.js', starting("'git'"))).toMatchObject({ failed: 1 });
});
