/** Subcommands for an environment. They take its name first, which is optional if the project has only one. */
import type { Command } from 'commander';
import { Agreements } from '../core/agreements';
import { commandLine } from '../core/command-line';
import { usageError } from '../core/errors';
import { Project } from './project/project';
import { refuseConfigOption } from './project/pulumi/config-option';

export interface NamedEnvironment {
  project: Project;
  /** Name of the environment. */
  environment: string;
}

/** What the arguments of a subcommand name. */
export interface CommandTarget extends NamedEnvironment {
  /** Additional options for Pulumi. */
  options: string[];
}

export const ENVIRONMENT_HELP = 'name of the environment, as in Pulumi.<name>.yaml; optional if there is only one';

/** Adds a subcommand for an environment. The name is optional if there is only one environment. */
export function environmentCommand(program: Command, name: string, description: string): Command {
  return program.command(name).description(description).argument('[environment]', ENVIRONMENT_HELP);
}

/** Passes unknown options of a subcommand on to Pulumi. */
export function withPulumiOptions(command: Command): Command {
  return command.argument('[pulumi-options...]', 'additional options for pulumi, after --');
}

/** Parses an option that may be repeated. */
export function collect(value: string, earlier: string[] = []): string[] {
  return [...earlier, value];
}

/**
 * Parses the arguments of a subcommand for an environment.
 * @param first the environment's name; or, if the name is left out, the first option for Pulumi
 * @throws Failure (`usage`) if the name is missing and there isn't exactly one environment, or if an option would wipe
 * the environment file
 */
export function targetOf(first: string | undefined, rest: readonly string[] = []): CommandTarget {
  const project = Project.find();
  const isName = first !== undefined && !first.startsWith('-');
  const environment = isName ? first : onlyEnvironment(project.environments);
  const options = first === undefined || isName ? rest : [first, ...rest];
  refuseConfigOption(project.folder, options);
  return { project, environment, options: [...options] };
}

/** Returns the risks that the user has agreed to by environment variables, such as `SWARM_ALLOW_VOLUME_LOSS`. */
export function agreementsOf({ environment }: Pick<NamedEnvironment, 'environment'>): Agreements {
  return new Agreements(environment, process.env);
}

/** @throws Failure (`usage`) unless there is exactly one name */
export function onlyEnvironment([only, ...others]: readonly string[]): string {
  if (only !== undefined && others.length === 0) return only;
  if (only === undefined) throw usageError('there is no environment yet', `create one: ${commandLine('init')}`);
  throw usageError('no environment is given', `name one of them: ${[only, ...others].join(', ')}`);
}
