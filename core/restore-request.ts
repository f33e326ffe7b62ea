/**
 * Tells the program and the provider that a run restores backups. The command `restore` sets an environment variable
 * for Pulumi, and both read it.
 */

/**
 * Its value has four fields, separated by spaces: the name of the environment, and `id`, `before` (may be empty) and
 * `digests` (as JSON) of the {@link RestoreRequest}.
 */
const VARIABLE = 'SWARM_RESTORE';

export interface RestoreRequest {
  /** The time when the restore began. A continued restore has the same id, so a machine skips what it has restored. */
  id: string;
  /** Backups made after this time don't count. Default: all count. */
  before?: Date;
  /**
   * The digests of the images that the lost swarm ran, by `digestKey`, for backups that name no image. Default: none.
   */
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

/** Returns the environment variables that make a run restore backups. */
export function restoreVariables(
  environment: string,
  { id, before, digests = {} }: RestoreRequest,
): Record<string, string> {
  return { [VARIABLE]: [environment, id, before?.toISOString(), JSON.stringify(digests)].join(' ') };
}
