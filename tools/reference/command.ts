/** Renders the section of docs/command.md with all subcommands, from their definitions and in the groups of `--help`. */
import type { Argument, Command, Option } from 'commander';
import { createProgram } from '../../command/main';
import { grouped } from '../../core/records';

const SECTION = /^## Subcommands\n[^]*?(?=^## )/m;

/** Arguments that the page explains once for all subcommands, or that need no explanation. */
const COMMON = ['environment', 'pulumi-options', 'service', 'node', 'volume', 'name'];

/** Returns the page with a current section. */
export function withSubcommands(page: string): string {
  const groups = [...grouped(createProgram().commands, (command) => command.helpGroup())].map(([group, commands]) => {
    const [, title, guide] = /^(.*) \((.*)\):$/.exec(group) ?? [];
    const link = guide === 'command.md' ? '' : `See [${guide}](${guide}).\n\n`;
    return `### ${title}\n\n${link}${commands.flatMap((command) => linesOf(command)).join('\n')}`;
  });
  const note = 'Generated from the command’s own help. Manual changes will be overwritten.';
  return page.replace(SECTION, () => ['## Subcommands', note, ...groups, ''].join('\n\n'));
}

function linesOf(command: Command, parents: readonly string[] = []): string[] {
  const { commands, options, registeredArguments } = command;
  const names = [...parents, command.name()];
  const usage = [...names, ...registeredArguments.map(usageOf)].join(' ');
  const explained = registeredArguments.filter((one) => one.description !== '' && !COMMON.includes(one.name()));
  const own = [
    `- **\`${usage}\`**: ${plain(command.description())}`,
    ...explained.map((argument) => `  - \`${usageOf(argument)}\`: ${plain(argument.description)}`),
    ...options.map(optionLine),
  ];
  const isOnlyAGroup = commands.length > 0 && registeredArguments.length === 0;
  return [...(isOnlyAGroup ? [] : own), ...commands.flatMap((child) => linesOf(child, names))];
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
