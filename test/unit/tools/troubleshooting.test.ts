/** docs/troubleshooting.md lists messages by their most distinctive words: each has to stand in the program as it is. */
import { readFileSync } from 'node:fs';
import * as path from 'node:path';
import { projectRoot } from '../../support/plugin';
import { filesIn } from '../../support/project-files';

const SOURCES = [
  'command',
  'components',
  'config',
  'core',
  'environment',
  'lab',
  'operations',
  'provider',
  'setup',
  'tools',
];
/** Messages of Pulumi itself. */
const NOT_OURS = '## Pulumi\n';

const plain = (text: string): string => text.replaceAll("\\'", "'").replaceAll('’', "'").replaceAll(/\s+/g, ' ');

function sourceText(): string {
  const code = filesIn(...SOURCES).filter((file) => !/\.(md|json|mod|sum)$/.test(file));
  const texts = code.map((file) => readFileSync(path.join(projectRoot, file), 'utf8'));
  // A long message is written as the sum of two texts.
  return plain(texts.join('\n').replaceAll(/['`"] \+\s*['`"]/g, ''));
}

it('the messages that the page explains are those of the program', () => {
  const page = readFileSync(path.join(projectRoot, 'docs/troubleshooting.md'), 'utf8');
  const [ours = ''] = page.split(NOT_OURS);
  const quoted = [...ours.matchAll(/^- `([^`]+)`/gm)].flatMap(([, quote = '']) => quote.split('…'));
  const source = sourceText();
  expect(quoted.length).toBeGreaterThan(30);
  expect(quoted.filter((words) => !source.includes(plain(words.trim())))).toEqual([]);
});
