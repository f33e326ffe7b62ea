/** The examples of the guides to stacks. */
import * as fs from 'node:fs';
import * as path from 'node:path';
import { parse } from 'yaml';
import { changedAt } from '../../../../config/file/edit';
import { readEnvironment } from '../../../../config/read';
import type { ParsedEnvironment } from '../../../../config';
import { liveInHome } from '../../../support/environment-file';
import { record } from '../../../support/record';

// For the lab's key.
liveInHome({});

/** The first example below a heading. */
const exampleOf = (heading: string, file = 'stacks.md'): object => {
  const guide = fs.readFileSync(path.resolve(__dirname, '../../../../docs', file), 'utf8');
  return parse(/```yaml\n([^]*?)```/.exec(guide.slice(guide.indexOf(heading)))?.[1] ?? '') as object;
};

const BOARDS = { machines: { kind: 'existing' }, ssh: { agentSocketPath: '/run/agent.socket' } };

async function environmentOf(example: object, names = ['node1', 'node2']): Promise<ParsedEnvironment> {
  const { result } = await record(() =>
    readEnvironment({
      ...{ name: 'test', file: 'Pulumi.test.yaml', fileText: '' },
      value: {
        machines: { kind: 'uml' },
        nodes: names.map((name, index) => {
          return { name, role: index === 0 ? 'manager' : 'worker', address: `10.77.0.${11 + index}` };
        }),
        ...example,
      },
    }),
  );
  return result;
}

it('the example of settings in stacks.md is a valid environment with its overrides and port', async () => {
  const { stacks, nodes } = await environmentOf(exampleOf('## Settings of a stack'));
  expect(stacks).toMatchObject([
    { name: 'web', compose: 'stacks/web', overrides: { web: { replicas: 5 } }, serviceImages: {} },
  ]);
  expect(nodes[0]?.machine).toMatchObject({ ports: [80] });
});

it('the example of stacks/README.md is a valid environment with three stacks', async () => {
  const { stacks, nodes } = await environmentOf(exampleOf('## On the lab', '../stacks/README.md'));
  expect(stacks.map(({ name }) => name)).toEqual(['dataapp', 'infinite', 'redis']);
  expect(nodes[0]?.machine).toMatchObject({ ports: [4000] });
});

it('the example of pull in stacks.md is a valid environment', async () => {
  const { stacks } = await environmentOf(exampleOf('## Update images', 'stacks.md'));
  expect(stacks).toMatchObject([{ name: 'dataapp', pull: '2026-11-21' }]);
});

it('the example of wordpress.md is a valid environment with two images and two stacks', async () => {
  const example = changedAt(exampleOf('## With the data on NFS', 'wordpress.md'), ['stacks', 'wordpress', 'secrets'], {
    'db-password': 'x',
  });
  const { images, stacks } = await environmentOf({ ...BOARDS, ...(example as object) }, ['c2-swarm-00', 'c2-swarm-01']);
  expect(images.map(({ name, context }) => [name, context])).toEqual([
    ['wordpress', 'stacks/wordpress/wordpress'],
    ['wordpress-db', 'stacks/wordpress/db'],
  ]);
  expect(stacks.map(({ name }) => name)).toEqual(['registry', 'wordpress']);
});
