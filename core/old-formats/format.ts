/**
 * The number of the format in which this version stores properties in the state, backups and run records. Releases up
 * to 0.5.0, which is format 7, stored no number. test/released has what each of them wrote.
 */
import { Failure } from '../errors';

export const FORMAT = 9;

/**
 * True if stored data has an earlier format than this version's, or no number at all.
 * @param subject such as `the backup 3f2a90c1`
 * @param format the number that was stored with it, if any
 * @throws Error for a later format, which this version might misread
 */
export function isOldFormat(subject: string, format: unknown): boolean {
  assertKnownFormat(subject, format);
  return format !== FORMAT;
}

export function assertKnownFormat(subject: string, format: unknown): void {
  if (typeof format !== 'number' || format <= FORMAT) return;
  throw new Failure({
    cause: `${subject} was stored by a later version of pulumi-swarm (format ${format}; this one knows ${FORMAT})`,
    fix: 'install the version that your team uses, then run this again',
  });
}
