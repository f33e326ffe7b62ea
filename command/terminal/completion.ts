/**
 * The subcommand `completion`: prints a script with which bash, zsh or fish completes subcommands, options and names of
 * environments.
 */
import { Argument, type Command } from 'commander';

/** A subcommand, with what can follow it on the command line. */
interface Subcommand {
  name: string;
  description: string;
  options: string[];
  /** Its own subcommands, such as `set` of `secret`. */
  verbs: string[];
  takesEnvironment: boolean;
}

const SHELLS = { bash: forBash, zsh: forZsh, fish: forFish };

export function addCompletion(program: Command): void {
  program
    .command('completion')
    .description('print a script for shell completion')
    .addArgument(new Argument('<shell>').choices(Object.keys(SHELLS)))
    .addHelpText('after', setUpOf(program.name()))
    .action((shell: keyof typeof SHELLS) => {
      console.log(completionFor(program, shell));
    });
}

function setUpOf(name: string): string {
  return `
For bash, in ~/.bashrc:                   eval "$(npx ${name} completion bash)"
For zsh, in ~/.zshrc, after compinit:     eval "$(npx ${name} completion zsh)"
For fish, in ~/.config/fish/config.fish:  npx ${name} completion fish | source`;
}

/** Returns the completion script. It also defines the command without npx, as npm doesn't put it on PATH. */
export function completionFor(program: Command, shell: keyof typeof SHELLS): string {
  const visible = program.createHelp().visibleCommands(program);
  const subcommands = visible.map((command) => ({
    name: command.name(),
    description: command.description(),
    options: [
      ...new Set([command, ...command.commands].flatMap(({ options }) => options.flatMap(({ long }) => long ?? []))),
    ],
    verbs: command.commands.map((verb) => verb.name()),
    takesEnvironment: [command, ...command.commands].some(({ registeredArguments }) =>
      registeredArguments.some((argument) => argument.name() === 'environment'),
    ),
  }));
  return SHELLS[shell](program.name(), subcommands);
}

/** Lists the environments of the folder. Without a wildcard: zsh and fish reject one that matches no file. */
const ENVIRONMENTS = `find . -maxdepth 1 -name 'Pulumi.*.yaml' | sed 's/^.*Pulumi\\.//; s/\\.yaml$//' | sort`;

function withoutNpx(name: string): string {
  return `command -v ${name} >/dev/null || ${name}() { npx ${name} "$@"; }`;
}

function casesOf(subcommands: readonly Subcommand[]): string {
  const cases = subcommands.map(({ name, options, verbs, takesEnvironment }) => {
    const environments = takesEnvironment ? ['$environments'] : [];
    return `    ${name}) choices="${[...verbs, ...options, '--help', ...environments].join(' ')}" ;;`;
  });
  return cases.join('\n');
}

function subcommandNames(subcommands: readonly Subcommand[]): string {
  return subcommands.map(({ name }) => name).join(' ');
}

function forBash(name: string, subcommands: readonly Subcommand[]): string {
  return `${withoutNpx(name)}
_pulumi_swarm() {
  local choices="${subcommandNames(subcommands)} --help --version"
  local environments="$(${ENVIRONMENTS})"
  [ "$COMP_CWORD" = 1 ] || case \${COMP_WORDS[1]} in
${casesOf(subcommands)}
    *) choices='' ;;
  esac
  COMPREPLY=($(compgen -W "$choices" -- "\${COMP_WORDS[COMP_CWORD]}"))
}
complete -o default -F _pulumi_swarm ${name}`;
}

function forZsh(name: string, subcommands: readonly Subcommand[]): string {
  return `${withoutNpx(name)}
_pulumi_swarm() {
  local choices="${subcommandNames(subcommands)} --help --version"
  local environments="$(${ENVIRONMENTS})"
  [[ $CURRENT = 2 ]] || case $words[2] in
${casesOf(subcommands)}
    *) choices='' ;;
  esac
  compadd -- \${=choices}
}
compdef _pulumi_swarm ${name}`;
}

function forFish(name: string, subcommands: readonly Subcommand[]): string {
  const lines = subcommands.flatMap(({ name: subcommand, description, options, verbs, takesEnvironment }) => {
    const below = `complete -c ${name} -n '__fish_seen_subcommand_from ${subcommand}'`;
    return [
      `complete -c ${name} -f -n __fish_use_subcommand -a ${subcommand} -d ${quoteForFish(description)}`,
      ...verbs.map((verb) => `${below} -f -a ${verb}`),
      ...options.map((option) => `${below} -l ${option.replace('--', '')}`),
      ...(takesEnvironment ? [`${below} -f -a ${quoteForFish(`(${ENVIRONMENTS})`)}`] : []),
    ];
  });
  return [`type -q ${name}; or function ${name}; npx ${name} $argv; end`, ...lines].join('\n');
}

function quoteForFish(text: string): string {
  return `'${text.replaceAll('\\', '\\\\').replaceAll("'", "\\'")}'`;
}
