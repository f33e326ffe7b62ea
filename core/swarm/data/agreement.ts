/** The one way to let a service that had data start without it. */
import { hasAgreed, withAgreement } from '../../agreements';
import { commandLine, subcommandLine } from '../../command-line';

export function allowsEmptyVolumes(environment: string): boolean {
  return hasAgreed('SWARM_ALLOW_EMPTY_VOLUMES', environment);
}

/** Returns a command line with the agreement. */
export function allowingEmptyVolumes(environment: string, command: string): string {
  return withAgreement('SWARM_ALLOW_EMPTY_VOLUMES', environment, command);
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
  return subcommandLine('up', environment, stacks.map((stack) => `--only ${stack}`).join(' '));
}
