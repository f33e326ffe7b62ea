/** Renders the section of docs/command.md with all subcommands, from their definitions and in the groups of `--help`. */
import type { Argument, Command, Option } from 'commander';
import { createProgram } from '../../command/main';
import { grouped } from '../../core/records';

const SECTION = /^## Subcommands\n[^]*?(?=^## )/m;

/** Arguments that the page explains once for all subcommands, or that need no explanation. */
const COMMON = ['environment', 'pulumi-options', 'service', 'node', 'volume', 'name'];

/** Options that mean the same for all subcommands. The page explains them once, and lists them in each usage. */
const SHARED: Readonly<Record<string, string>> = {
  '--yes': 'agree beforehand, as a script has to; short: `-y`',
  '--json': 'print JSON; for `preview`, in Pulumi’s format',
  '--verbose': 'show Pulumi’s own screen',
  '--no-tty': 'use pipes, even in a terminal',
  '--literal': 'pass each word as one argument, which the node’s shell neither splits nor expands',
};

/** Returns the page with a current section. */
export function withSubcommands(page: string): string {
  const groups = [...grouped(createProgram().commands, (command) => command.helpGroup())].map(([group, commands]) => {
    const [, title, guide] = /^(.*) \((.*)\):$/.exec(group) ?? [];
    const heading = guide === 'command.md' ? title : `[${title}](${guide})`;
    return `### ${heading}\n\n${commands.flatMap((command) => linesOf(command)).join('\n')}`;
  });
  const note = 'Generated from the command’s own help. Manual changes will be overwritten.';
  const shared = Object.entries(SHARED).map(([flag, meaning]) => `- \`${flag}\`: ${meaning}`);
  const parts = ['## Subcommands', `${note} Several subcommands take these options:`, shared.join('\n'), ...groups, ''];
  return page.replace(SECTION, () => parts.join('\n\n'));
}

function linesOf(command: Command, parents: readonly string[] = []): string[] {
  const { commands, options, registeredArguments } = command;
  const names = [...parents, command.name()];
  const shared = options.filter(isShared).map(({ long = '' }) => `[${long}]`);
  const usage = [...names, ...shared, ...registeredArguments.map(usageOf)].join(' ');
  const explained = registeredArguments.filter((one) => one.description !== '' && !COMMON.includes(one.name()));
  const own = [
    `- **\`${usage}\`**: ${plain(command.description())}`,
    ...explained.map((argument) => `  - \`${usageOf(argument)}\`: ${plain(argument.description)}`),
    ...options.filter((option) => !isShared(option)).map(optionLine),
  ];
  const isOnlyAGroup = commands.length > 0 && registeredArguments.length === 0;
  return [...(isOnlyAGroup ? [] : own), ...commands.flatMap((child) => linesOf(child, names))];
}

function isShared({ long = '' }: Option): boolean {
  return long in SHARED;
}

function usageOf(argument: Argument): string {
  const name = `${argument.name()}${argument.variadic ? '...' : ''}`;
  return argument.required ? `<${name}>` : `[${name}]`;
}

function optionLine({ flags, description, argChoices }: Option): string {
  const choices = argChoices ? ` (${argChoices.join(', ')})` : '';
  return `  - \`${flags}\`: ${plain(description)}${choices}`;
}

/** Keeps Markdown from reading `<name>` as HTML, and `$(` or `[user@]` as anything else. */
function plain(text: string): string {
  return text.replace(/eval ".*"|\[user@\]\S+\]/, '`$&`').replaceAll('<', '\\<');
}
