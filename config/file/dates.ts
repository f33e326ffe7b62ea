/**
 * Restores unquoted dates in an environment file. Pulumi's YAML parser turns `2026-11-21` into
 * `2026-11-21 00:00:00 +0000 UTC`, and the program needs the text that the user wrote. The exception are the keys in
 * {@link TRIGGERS}, which always get Pulumi's form.
 */
import { isRecord, mapValues, ownValue } from '../../core/records';

const PULUMI_DATE = /^\d{4,}-\d\d-\d\d \d\d:\d\d:\d\d(\.\d+)? [+-]\d{4} /;
const WRITTEN_DATE = /^\d{4}-\d\d?-\d\d?([Tt ]|$)/;

/**
 * Keys whose value triggers an action when it changes, as `pull: 2026-11-21` pulls new images. Their dates keep
 * Pulumi's form, as another text for the same date would repeat the action.
 */
const TRIGGERS = ['pull', 'rebalance', 'rotateJoinTokens', 'rotateUnlockKey'];

/**
 * Matches `2026-11-21`, `2026-11-21T08:30:00+01:00` and `2026-11-21 08:30:00.5`: a time after T needs a zone, and one
 * after a space has none. Source: `allowedTimestampFormats` of go-yaml v3.
 */
const TIMESTAMP =
  /^(\d{4})-(\d\d?)-(\d\d?)(?:(?:[Tt](?=.*(?:Z|[+-]\d\d:\d\d)$)| (?=[\d:.]+$))(\d\d?):(\d\d?):(\d\d?)(\.\d+)?(?:Z|([+-]\d\d:\d\d))?)?$/;

/**
 * Converts the unquoted date of a trigger to Pulumi's form; undefined for any other key or text. Shared files don't
 * pass through Pulumi's parser, so without this, moving a trigger to a shared file would repeat its action.
 */
export function asTrigger(key: string, written: string): string | undefined {
  const match = TRIGGERS.includes(key) ? TIMESTAMP.exec(written) : null;
  if (!match) return undefined;
  const [, year, month, day, hours, minutes, seconds, fraction = '', offset = '+00:00'] = match;
  const padded = (...parts: (string | undefined)[]): string[] => parts.map((part = '') => part.padStart(2, '0'));
  const time = padded(hours, minutes, seconds).join(':') + fraction.replace(/\.?0*$/, '');
  const zone = offset.replace(':', '');
  return `${padded(year, month, day).join('-')} ${time} ${zone} ${zone === '+0000' ? 'UTC' : zone}`;
}

/**
 * Returns the value with dates as they are written in the file, except for those of triggers.
 * @param written the same value as it stands in the file
 */
export function withDatesAsWritten(value: unknown, written: unknown): unknown {
  if (typeof value === 'string' && typeof written === 'string') {
    return PULUMI_DATE.test(value) && WRITTEN_DATE.test(written) ? written : value;
  }
  if (Array.isArray(value) && Array.isArray(written)) {
    return value.map((item, index) => withDatesAsWritten(item, written[index]));
  }
  if (!isRecord(value) || !isRecord(written)) return value;
  return mapValues(value, (item, key) =>
    TRIGGERS.includes(key) && typeof item === 'string' ? item : withDatesAsWritten(item, ownValue(written, key)),
  );
}
