/** Every command line that a message or a page of the manual shows is accepted by the command's parser. */
import { readFileSync } from 'node:fs';
import * as path from 'node:path';
import type { Command } from 'commander';
import { createProgram } from '../../../command/main';
import { withEnvironmentName } from '../../../command/target-name';
import { separateRemoteCommand } from '../../../command/terminal/remote-command';
import { projectRoot } from '../../support/plugin';
import { commandLinesIn, textsIn } from '../../support/command/printed-commands';
import { filesIn } from '../../support/project-files';

const SOURCES = ['command', 'components', 'config', 'core', 'environment', 'operations', 'provider'];

/** The names in messages and examples. */
const ENVIRONMENTS = {
  names: ['production'],
  hasState: (name: string) => ['x', 'home', 'staging', 'dev'].includes(name),
};

/** Returns the paths and texts of the files with this ending. */
function filesOf(ending: string, ...folders: string[]): [string, string][] {
  const files = filesIn(...folders).filter((file) => file.endsWith(ending));
  return files.map((file) => [file, readFileSync(path.join(projectRoot, file), 'utf8')]);
}

/** Returns the parser's objection; undefined if it would run the command. */
function objection(words: readonly string[], mayBeIncomplete: boolean): string | undefined {
  const program = createProgram();
  const silence = (command: Command): void => {
    command.configureOutput({ writeOut: () => undefined, writeErr: () => undefined });
    if (command.commands.length === 0 || command.registeredArguments.length > 0) command.action(() => undefined);
    command.commands.forEach(silence);
  };
  silence(program);
  try {
    program.parse(separateRemoteCommand(withEnvironmentName(program, words, () => ENVIRONMENTS)), { from: 'user' });
    return undefined;
  } catch (error) {
    const { code, exitCode, message } = error as Error & { code?: string; exitCode?: number };
    const isIncomplete = /missingArgument|MissingArgument|missingMandatory|\.help$/.test(code ?? '');
    return exitCode === 0 || (mayBeIncomplete && isIncomplete) ? undefined : message;
  }
}

function refused(file: string, text: string): string[] {
  return commandLinesIn(text).flatMap(({ words, isName }) => {
    // `x` stands for any value that a message fills in, also for a time.
    const filled = words.map((word, index) => (word === 'x' && words[index - 1] === '--before' ? '2026-12-20' : word));
    const message = objection(filled, isName);
    return message === undefined ? [] : [`${file}: ${words.join(' ')}: ${message}`];
  });
}

it('the parser accepts the command lines in all messages', () => {
  // Workflows are scripts, which test/matrix/ci/workflows.test.ts runs.
  const sources = filesOf('.ts', ...SOURCES).filter(([file]) => !file.startsWith('command/project/init/workflows/'));
  // That file builds each line from its parameters; its callers count.
  const texts = textsIn(sources).filter(({ file }) => file !== 'core/command-line.ts');
  const lines = texts.flatMap(({ text }) => commandLinesIn(text).map(({ words }) => words.join(' ')));
  expect(lines).toEqual(
    expect.arrayContaining(['run x docker swarm leave --force', 'restore x --volume x --node x', 'secret set x x']),
  );
  expect(texts.flatMap(({ file, text }) => refused(file, text))).toEqual([]);
});

it('the parser accepts the command lines in the manual', () => {
  expect(filesOf('.md', '.').flatMap(([file, text]) => refused(file, text))).toEqual([]);
});

it.each(['up home --force', 'secret set production', 'exec shop_db psql', 'volume move home data'])(
  'the check refuses %s',
  (line) => {
    expect(refused('message', `fix: npx pulumi-swarm ${line}`)).toHaveLength(1);
  },
);
