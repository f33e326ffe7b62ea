/** Commands and pages named in messages. They differ between a clone and a project that uses the npm package. */
import { existsSync } from 'node:fs';
import * as path from 'node:path';

export type Action = 'up' | 'down' | 'run' | 'update' | 'off' | 'on' | 'backup' | 'restore';

/** Name of the npm package, and of its command. */
export const PACKAGE = 'pulumi-swarm';

/** True if this code runs from the npm package, which has no bundler. In a bundle, this file is in dist/. */
export function isPackaged(): boolean {
  return !existsSync(path.join(home, 'setup/bundles/bundle.js'));
}

/**
 * Returns the command that a person can type: `make up ENV=home ARGS=--refresh` in a clone,
 * `npx pulumi-swarm up home --refresh` with the package.
 * @param option of Pulumi
 */
export function commandLine(action: Action, environment?: string, option?: string): string {
  const words = isPackaged()
    ? ['npx', PACKAGE, action, environment, option]
    : ['make', action, environment && `ENV=${environment}`, option && `ARGS=${option}`];
  return words.filter(Boolean).join(' ');
}

/** Returns the command that shows the tasks or the log of a service, for messages. */
export function inspectCommand(action: 'tasks' | 'logs', environment: string, service: string): string {
  return isPackaged()
    ? `npx ${PACKAGE} ${action} ${environment} ${service}`
    : `make ${action} ENV=${environment} SERVICE=${service}`;
}

/** Returns the command that keeps printing the log of a service. */
export function followCommand(environment: string, service: string): string {
  return `${inspectCommand('logs', environment, service)} ${isPackaged() ? '--follow' : 'FOLLOW=1'}`;
}

/** Returns the command that runs a scheduled job now, or with `stop`, ends its run. */
export function jobCommand(environment: string, job: string, { stop = false } = {}): string {
  return isPackaged()
    ? `npx ${PACKAGE} job ${environment} ${job}${stop ? ' --stop' : ''}`
    : `make job ENV=${environment} SERVICE=${job}${stop ? ' STOP=1' : ''}`;
}

/** Returns the command that runs docker on a manager. @param args must need no quotes */
export function dockerCommand(environment: string, args: string): string {
  return isPackaged()
    ? `npx ${PACKAGE} docker ${environment} -- ${args}`
    : `make docker ENV=${environment} CMD='${args}'`;
}

/** Returns the command line of a subcommand for which a clone has no target of make, or whose words make can't take. */
export function subcommandLine(...words: string[]): string {
  return [isPackaged() ? `npx ${PACKAGE}` : 'setup/command', ...words].join(' ');
}

/** Returns where a page of docs/ is, from the project's folder. */
export function page(name: string): string {
  return isPackaged() ? `node_modules/${PACKAGE}/docs/${name}` : `docs/${name}`;
}

/** Returns how an option with a value is given: `--node` with the package, `NODE=` in a clone. */
export function optionName(name: string): string {
  return isPackaged() ? `--${name}` : `${name.toUpperCase()}=`;
}

/** Folder of the npm package, or of the clone. In a bundle, this file is in dist/. */
export const home = path.dirname(__dirname);
