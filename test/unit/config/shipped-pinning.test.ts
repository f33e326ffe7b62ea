/** Users copy these environments, so a database that they add has to stay with its data. */
import { readFileSync } from 'node:fs';
import * as path from 'node:path';
import { parse } from 'yaml';

const PINNED = { volumes: { default: 'pinned' } };
const PINNED_FILE = { config: { 'swarm:environment': PINNED } };

const read = (file: string): string => readFileSync(path.join(__dirname, '../../..', file), 'utf8');

it.each(['aws', 'containers', 'dev', 'odroid', 'production', 'virtualbox'])(
  'the environment %s pins its volumes',
  (name) => {
    expect(parse(read(`Pulumi.${name}.yaml`))).toMatchObject(PINNED_FILE);
  },
);

it.each([
  ['README.md', PINNED_FILE],
  ['docs/concepts.md', PINNED_FILE],
  ['docs/teams.md', PINNED],
])('the example of a whole environment in %s pins its volumes', (page, pinned) => {
  const blocks = [...read(page).matchAll(/```yaml\n([^]*?)```/g)].map(([, text = '']) => text);
  const examples = blocks.filter((text) => /^ *machines:/m.test(text));
  expect(examples.map((text): unknown => parse(text))).toMatchObject([pinned]);
});
