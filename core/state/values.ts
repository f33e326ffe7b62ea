/** The properties of resources, as the provider gets them and as a state stores them. */

/**
 * Key that marks an object as an encoded value of a special type, such as a secret. Source: pulumi/sdk,
 * `resource.SigKey`.
 */
export const SIGNATURE_KEY = '4dabf18193072939515e22adb298388d';

/** A value that is unknown until the deployment (only in `check`, `diff` and `preview`). */
export const UNKNOWN: unique symbol = Symbol('unknown until the deployment');
export type Unknown = typeof UNKNOWN;

export type Value = null | boolean | number | string | Unknown | Value[] | PropertyMap;
export interface PropertyMap {
  [key: string]: Value | undefined;
}

/** Property path in Pulumi's syntax: `spec.autolock`, `managers[0].address`, `labels["a.b"]`. */
export type PropertyPath = string;

/** Appends an object key or an array index to a property path. */
export function childPath(parent: PropertyPath, key: string | number): PropertyPath {
  if (typeof key === 'number') return `${parent}[${String(key)}]`;
  if (!/^[A-Za-z_][\w-]*$/.test(key)) return `${parent}[${JSON.stringify(key)}]`;
  return parent === '' ? key : `${parent}.${key}`;
}

/** Splits a property path into its keys and indices: `nodes[0].labels["a.b"]` into nodes, 0, labels and a.b. */
export function pathSegments(path: PropertyPath): (string | number)[] {
  const matches = path.matchAll(/\[(\d+)\]|\[("(?:[^"\\]|\\.)*")\]|([^.[]+)/g);
  return [...matches].map(([, index, quoted, plain = '']) => {
    if (index !== undefined) return Number(index);
    return quoted === undefined ? plain : (JSON.parse(quoted) as string);
  });
}

/** Returns true if the value, or any value in it, is unknown. */
export function containsUnknown(value: unknown): boolean {
  if (value === UNKNOWN) return true;
  if (typeof value !== 'object' || value === null) return false;
  return Object.values(value).some(containsUnknown);
}

/**
 * Stores large properties in the state as fewer values, and restores them. The Pulumi engine processes, logs and
 * compares every value several times in a run, which would take most of the time.
 */
export interface StateEncoding {
  /** @param secretPaths paths whose values have to stay where they are */
  encode(properties: PropertyMap, secretPaths: ReadonlySet<PropertyPath>): PropertyMap;
  /** @param secretPaths receives the paths of the secrets that decoding adds, such as a login that wasn't stored */
  decode(encoded: PropertyMap, secretPaths?: Set<PropertyPath>): PropertyMap;
}
