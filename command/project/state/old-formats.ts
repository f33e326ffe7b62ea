/** What the command has to know of the run records and states of earlier releases. */
import type { StoredResource } from '../../../core/state/exported';
import type { PowerRecord } from '../../../operations/power/record';

/**
 * Up to 0.3.0, the file had one line or none in place of JSON, and `off` showed only in that its own record was newer.
 * @param since when the file was written
 * @param power the record of `off`, if that isn't older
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

/** True for a state of format 2, whose nodes store no managers. The provider finds them only in a folder or a bucket. */
export function isBoundToBackend(resources: readonly StoredResource[]): boolean {
  return resources.some(({ type, inputs = {} }) => type === 'swarm:index:Node' && !('managers' in inputs));
}
