/** Fills in the environment's name on a command line that leaves it out. */
import type { Command } from 'commander';
import { usageError, withFix } from '../core/errors';
import { suggest } from '../core/text/suggest';
import { Project } from './project/project';
import { findStack } from './project/state/presence';
import { onlyEnvironment } from './target';

interface KnownEnvironments {
  /** The environments that have a file. */
  names: readonly string[];
  /** True if the backend has a Pulumi stack of this name. A program that uses the library may have no file for it. */
  hasState: (name: string) => boolean;
}

/**
 * Inserts the name of the only environment where further arguments follow it: `logs shop_web` becomes
 * `logs production shop_web`. Commander itself can only leave out the last arguments.
 *
 * The name counts as left out if exactly one argument is missing, and the first argument is no environment. `run`,
 * `exec`, `ssh` and `docker` end with a remote command of any length, so there only the arguments before `--` are
 * counted: `run -- reboot` gets the name, but `run stagin reboot` is an error, or that typo would run on production.
 * @param words all arguments of the command
 * @throws Failure (`usage`) if the name is left out, and there isn't exactly one environment
 */
export function withEnvironmentName(
  program: Command,
  words: readonly string[],
  findEnvironments: () => KnownEnvironments = environmentsOfProject,
): readonly string[] {
  const { command, path, rest } = findSubcommand(program, words);
  const [firstArgument, ...laterArguments] = command.registeredArguments;
  if (firstArgument?.name() !== 'environment' || !laterArguments.some(({ required }) => required)) return words;
  const { before, after, wantsHelp } = splitOperands(command, rest);
  const operands = [...before, ...after];
  const [word] = operands;
  const oneWordArguments = laterArguments.filter(({ variadic }) => !variadic);
  const takesCommand = oneWordArguments.length < laterArguments.length;
  const lacksOne = (takesCommand ? before : operands).length === oneWordArguments.length;
  if (word === undefined || wantsHelp) return words;
  if (!lacksOne && !takesCommand) return words;

  const { names, hasState } = findEnvironments();
  // An environment may have a state but no file. Asking the backend may take a second, so that is only done if the
  // command line is complete with `word` as the name.
  const isComplete = operands.length > laterArguments.filter(({ required }) => required).length;
  if (names.includes(word) || (isComplete && hasState(word))) return words;
  if (lacksOne) {
    const mayHaveNameAfterDashes = oneWordArguments.length === 0 && mayBeginWithEnvironment(command, operands, names);
    if (!mayHaveNameAfterDashes) return [...path, onlyEnvironment(names), ...rest];
  }
  // `word` is no environment, and may be a typo. With a single environment, the error shows the correct command line.
  if (names.length !== 1) return words;
  const usage = [...oneWordArguments.map((argument) => `<${argument.name()}>`), '-- <command>'].join(' ');
  const typed = path.join(' ');
  const message = withFix(
    `there is no environment '${word}' (no file Pulumi.${word}.yaml)`,
    `name the environment: ${typed} ${onlyEnvironment(names)} ${usage}`,
    ...(lacksOne ? [] : [`or put -- before the command: ${typed} ${usage}`]),
  );
  throw isComplete ? new Error(message) : usageError(message);
}

/**
 * The name may also follow `--`, as in `run -- staging uptime`. Returns true if the first word resembles an environment,
 * or if the node's shell would go on after failing to find that word, as in `run -- staging 'sync; reboot'`.
 */
function mayBeginWithEnvironment(command: Command, [word = '', ...rest]: string[], names: readonly string[]): boolean {
  const hasShellOperator = command.name() === 'run' && /[;&|<>(`\n]/.test(rest.join(' '));
  return word === '' || hasShellOperator || suggest(word, names) !== undefined;
}

function environmentsOfProject(): KnownEnvironments {
  const project = Project.find();
  return {
    names: project.environments,
    hasState: (name) => {
      // Pulumi also accepts `organization/project/stack`.
      const { exists, otherOrganizations } = findStack({ project, environment: name.replace(/.*\//, '') });
      return exists || otherOrganizations.length > 0;
    },
  };
}

/** @returns `path`: the words that name the subcommand, such as `secret set` */
function findSubcommand(
  program: Command,
  words: readonly string[],
): { command: Command; path: string[]; rest: string[] } {
  let command = program;
  for (let depth = 0; ; depth++) {
    const child = command.commands.find((one) => one.name() === words[depth]);
    if (!child) return { command, path: words.slice(0, depth), rest: words.slice(depth) };
    command = child;
  }
}

/** Lists the arguments before and after `--`, without the options and their values. */
function splitOperands(
  { options }: Command,
  words: readonly string[],
): { before: string[]; after: string[]; wantsHelp: boolean } {
  const before: string[] = [];
  const after = [...words];
  let wantsHelp = false;
  for (let word = after.shift(); word !== undefined && word !== '--'; word = after.shift()) {
    if (!/^-./.test(word)) before.push(word);
    else if (word === '--help' || word === '-h') wantsHelp = true;
    else if (options.some(({ long, short, required }) => required && [long, short].includes(word))) after.shift();
  }
  return { before, after, wantsHelp };
}
