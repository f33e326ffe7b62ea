/** Reads the run records and recognises the states that earlier versions of this package have written. */
import type { StoredResource } from '../../../core/state/exported';
import type { PowerRecord } from '../../../operations/power/record';

/**
 * Converts the record of an unfinished run (unfinished-record.ts) from version 0.3.0 or earlier. That file had no JSON:
 * it was empty, or had the line `failed release`. The subcommand `off` only showed in its own record, which was then at
 * least as new as this file.
 * @param since when the file was written
 * @param power the record that `off` keeps; undefined if there is none, or it is older than the file
 */
export function upgradeUnfinishedRun(
  text: string,
  since: number,
  power: PowerRecord | undefined,
): { kind: 'begun' | 'failed release' | 'off'; since: number } {
  if (text === 'failed release\n') return { kind: 'failed release', since };
  const isOff = power?.unfinished === 'off' || (power?.switchedOff ?? []).length > 0;
  return { kind: isOff ? 'off' : 'begun', since };
}

/**
 * True for a state of format 2, which must be updated before `state move`. Its nodes store no managers, so the provider
 * looks them up in the state itself, which only works in a folder or a bucket.
 */
export function isBoundToBackend(resources: readonly StoredResource[]): boolean {
  return resources.some(({ type, inputs = {} }) => type === 'swarm:index:Node' && !('managers' in inputs));
}
