/** The one way to let a service that had data start without it. */

/** Set to the name of the environment, so that it can't apply to another one by accident. */
const VARIABLE = 'SWARM_ALLOW_EMPTY_VOLUMES';

export function allowsEmptyVolumes(environment: string): boolean {
  return process.env[VARIABLE] === environment;
}

/** Returns a command line with the agreement. */
export function allowingEmptyVolumes(environment: string, command: string): string {
  return `${VARIABLE}=${environment} ${command}`;
}
