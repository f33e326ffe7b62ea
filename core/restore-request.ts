/** Tells the program and the provider that a run restores backups. */

/**
 * Set by `restore`: name of the environment, when the restore began, the time until which backups count (may be empty), and
 * the digests as JSON, separated by spaces.
 */
const VARIABLE = 'SWARM_RESTORE';

export interface RestoreRequest {
  /** Identifies the restore: when it is continued, a machine leaves out what it has restored already. */
  id: string;
  /** Backups made after this time don't count. Default: all count. */
  before?: Date;
  /** The digests that the lost swarm ran, by `digestKey`, for backups that name no image. Default: none. */
  digests?: Record<string, string>;
}

/** Returns what this run has to restore in an environment; undefined in other runs. */
export function restoreRequest(environment: string): RestoreRequest | undefined {
  const [name, id, before, digests] = (process.env[VARIABLE] ?? '').split(' ');
  if (name !== environment || id === undefined) return undefined;
  return {
    id,
    ...(before && { before: new Date(before) }),
    ...(digests && { digests: JSON.parse(digests) as Record<string, string> }),
  };
}

/** Returns the environment variables for such a run. */
export function restoreVariables(
  environment: string,
  { id, before, digests = {} }: RestoreRequest,
): Record<string, string> {
  return { [VARIABLE]: [environment, id, before?.toISOString(), JSON.stringify(digests)].join(' ') };
}
