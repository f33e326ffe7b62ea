/**
 * `run`, `exec`, `ssh` and `docker` end with a remote command, which runs on a node or in a container. This file finds
 * where it begins, before Commander parses the arguments, and later joins its words into a line for the node's shell.
 */
import { quote } from '../../core/ssh/shell';

/** Options of `run` that may follow the command. A mistyped --nodes must be an error, or the command runs everywhere. */
const OWN_OPTION = /^(--json|--literal|--?nodes?(=.*)?)$/;

/** The subcommands whose options end where their command begins, with the number of arguments before it. */
const OPERANDS = new Map([
  ['exec', 2],
  ['ssh', 2],
  ['docker', 1],
]);

/** The options of those subcommands: first those whose value is the next word, then those that are one word. */
const TAKES_VALUE = /^--(node|replica|user)$/;
const STANDS_ALONE = /^(--(node|replica|user)=.*|--no-tty|--help)$/;

/**
 * Puts `--` before the remote command, so that Commander doesn't parse its options, such as `-h` or `--version`:
 * `exec production shop_web ls -h` becomes `exec production shop_web -- ls -h`.
 * @param words all arguments; those of other subcommands are returned unchanged
 */
export function separateRemoteCommand(words: readonly string[]): string[] {
  if (words[0] === 'run') return separateCommandOfRun(words);
  let missingOperands = OPERANDS.get(words[0] ?? '');
  if (missingOperands === undefined) return [...words];
  for (let at = 1; at < words.length && words[at] !== '--'; at++) {
    const word = words[at] ?? '';
    if (TAKES_VALUE.test(word)) {
      at++;
      continue;
    }
    // No remote command begins with a dash, but the arguments of docker may. There only known options count as ours.
    const mayBeForDocker = words[0] === 'docker' && missingOperands === 0;
    const isOption = mayBeForDocker ? STANDS_ALONE.test(word) : word.startsWith('-');
    if (isOption) continue;
    if (missingOperands === 0) return [...words.slice(0, at), '--', ...words.slice(at)];
    missingOperands--;
  }
  return [...words];
}

/**
 * The options of `run` may also follow the remote command, so they are moved to the front:
 * `run production df -h --nodes node2` becomes `run --nodes node2 -- production df -h`.
 */
function separateCommandOfRun(words: readonly string[]): string[] {
  const options: string[] = [];
  /** The environment, then the command. */
  const operands: string[] = [];
  const rest = words.slice(1);
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const isOption = operands.length < 2 ? word.startsWith('-') : OWN_OPTION.test(word);
    if (word === '--') {
      // After an option of the command, `--` belongs to the command too, as in `run production rm -f -- file`.
      if (operands.some((operand) => /^-./.test(operand))) operands.push(word);
      operands.push(...rest.splice(0));
    } else if (!isOption) operands.push(word);
    else if (word !== '--nodes') options.push(word);
    // `--nodes` lacks its value, which Commander then reports.
    else if (rest.length === 0) return ['run', word];
    else options.push(word, ...rest.splice(0, 1));
  }
  return ['run', ...options, '--', ...operands];
}

export const SPLIT_WARNING = "warning: the node's shell splits words with spaces; --literal keeps them whole";

/**
 * Joins words with spaces, as ssh does, so that `'|'` and `'*.log'` work on the node. The script of `sh -c` stays whole.
 * @param isLiteral true to keep every word whole and unexpanded
 * @returns `splitsWords`: true if the node's shell will split an argument
 */
export function remoteCommand(words: readonly string[], isLiteral = false): { command: string; splitsWords: boolean } {
  const script = words.findIndex((word, at) => hasBareSpace(word) && followsShell(words.slice(0, at)));
  const passed = words.map((word, at) => (isLiteral || at === script ? quote(word) : word));
  return { command: passed.join(' '), splitsWords: passed.slice(1).some(hasBareSpace) };
}

/** Returns true if the words end like `sh -c` or `/bin/bash -e -c`, outside of quotes that an earlier word has opened. */
function followsShell(before: readonly string[]): boolean {
  const line = withoutQuoted(before.join(' '));
  return !/['"]/.test(line) && /(^|[ /])(ba|da|a|k|z)?sh( -\S+| pipefail)* -[a-z]*c$/.test(line);
}

/** True if a word has a space that no quote or backslash protects from the node's shell. */
function hasBareSpace(word: string): boolean {
  return /^[^'"]*\s/.test(withoutQuoted(word));
}

/** Replaces each escaped character, and each text in single or double quotes, by `_`: `a 'b c'` becomes `a _`. */
function withoutQuoted(text: string): string {
  return text.replaceAll(/\\.|'[^']*'|"(\\.|[^"\\])*"/gs, '_');
}
