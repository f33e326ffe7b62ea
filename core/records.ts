/** Helpers for plain objects from other sources, such as parsed files. */

/** Returns the record's own value of a key, and undefined for inherited ones such as `constructor`. */
export function ownValue<Value>(record: Readonly<Record<string, Value>>, key: string | number): Value | undefined {
  return Object.hasOwn(record, key) ? record[key] : undefined;
}

/** Returns true for an object that isn't a list. */
export function isRecord(value: unknown): value is Record<string, unknown> {
  return isRecordOrList(value) && !Array.isArray(value);
}

/** Returns true for an object or a list. */
export function isRecordOrList(value: unknown): value is Record<string | number, unknown> {
  return typeof value === 'object' && value !== null;
}

/** Returns a record with the same keys and mapped values. */
export function mapValues<Key extends string, From, To>(
  record: Readonly<Record<Key, From>>,
  map: (value: From, key: Key) => To,
): Record<Key, To> {
  const entries = Object.entries(record) as [Key, From][];
  return Object.fromEntries(entries.map(([key, value]) => [key, map(value, key)])) as Record<Key, To>;
}

/** Groups values by a key, keeping their order. */
export function grouped<T>(values: readonly T[], key: (value: T) => string): Map<string, [T, ...T[]]> {
  return Map.groupBy(values, key) as Map<string, [T, ...T[]]>;
}
