/** The one way to let a service that had data start without it. */
import { agreedNames, hasAgreed, withAgreement } from '../../agreements';
import { commandLine } from '../../command-line';

/** True if the user gives up any data of the environment. */
export function allowsEmptyVolumes(environment: string): boolean {
  return hasAgreed('SWARM_ALLOW_EMPTY_VOLUMES', environment);
}

/** True if services may start without the data of this volume or folder. */
export function allowsStartWithout(source: string, environment: string): boolean {
  return allowsEmptyVolumes(environment) || agreedNames('SWARM_ALLOW_EMPTY_VOLUMES', environment).includes(source);
}

/** Returns a command line with the agreement. @param sources the volumes and folders to give up. Default: all */
export function allowingEmptyVolumes(environment: string, command: string, sources?: readonly string[]): string {
  return withAgreement('SWARM_ALLOW_EMPTY_VOLUMES', environment, command, sources);
}

/** Tells the provider the stacks of `up --only`. */
const ONLY_VARIABLE = 'SWARM_ONLY_STACKS';

export function noteOnly(stacks: readonly string[] = []): void {
  process.env[ONLY_VARIABLE] = stacks.join(' ');
}

/** Returns the command that repeats this `up`. Without its `--only`, the agreement would hold for further stacks. */
export function upCommand(environment: string): string {
  const stacks = process.env[ONLY_VARIABLE]?.match(/\S+/g);
  if (!stacks) return commandLine('up', environment);
  return commandLine('up', environment, stacks.map((stack) => `--only ${stack}`).join(' '));
}
