/** The programs that the manual shows are those of examples/, which other tests run. */
import { readFileSync, statSync } from 'node:fs';
import * as path from 'node:path';
import { providerScript } from '../../command/project/init/project-files';
import { filesIn } from '../support/project-files';

const read = (file: string): string => readFileSync(path.join(__dirname, '../..', file), 'utf8');

const FILES = [
  'aws-typescript/pulumi-resource-swarm',
  'aws-typescript/index.ts',
  'aws-typescript/visit-counter.ts',
  'aws-typescript/index.test.ts',
  'hetzner/index.ts',
  'parts/index.ts',
  'yaml/Pulumi.yaml',
  'python/Pulumi.yaml',
  'python/requirements.txt',
  'python/__main__.py',
];

it.each(FILES)('the manual shows examples/%s as it is', (file) => {
  const blocks = (read('docs/library.md') + read('docs/languages.md')).split(/^```\w*\n/m);
  expect(blocks).toContain(read(`examples/${file}`));
});

it.each(filesIn('examples').filter((file) => file.endsWith('/Pulumi.yaml')))(
  '%s finds the provider as a project from init does',
  (file) => {
    const script = path.join(file, '../pulumi-resource-swarm');
    expect(read(file)).toContain('path: .\n');
    expect(read(script)).toBe(providerScript('./node_modules/pulumi-swarm'));
    expect(statSync(path.join(__dirname, '../..', script)).mode & 0o100).toBe(0o100);
  },
);

it('workflows name each action by its commit, as a tag can be moved', () => {
  const workflows = filesIn('.github', 'examples', 'test/golden/ci').filter((file) => file.endsWith('.yml'));
  const actions = workflows.flatMap((file) => read(file).match(/(?<=uses: )\S+/g) ?? []);
  expect(actions).toContainEqual(expect.stringMatching(/^pulumi\/actions@/));
  expect(actions.filter((action) => !/@[0-9a-f]{40}$/.test(action))).toEqual([]);
});
