/**
 * Property values as the Pulumi engine and a provider exchange them.
 * Source of the constants: pulumi/sdk, `rpc.UnknownStringValue`, `resource.SigKey` and `resource.SecretSig`.
 */
import type { JavaScriptValue, Struct } from 'google-protobuf/google/protobuf/struct_pb';
import { mapValues } from '../../core/records';
import {
  SIGNATURE_KEY,
  UNKNOWN,
  type Value,
  type PropertyMap,
  type PropertyPath,
  childPath,
  pathSegments,
} from '../../core/state/values';

/** Replaces {@link UNKNOWN} in encoded properties. */
export const UNKNOWN_SENTINEL = '04da6b54-80e4-46f7-96ec-b56ff0331ba9';
export const SECRET_SIGNATURE = '1b47061264138c4ac30d75fd1eb44270';

/** Encoded properties as JSON, as in a state. */
export type PlainStruct = Record<string, JavaScriptValue>;

/** Encoded properties: of a message, which may lack them, or as JSON. */
export type Encoded = Struct | PlainStruct | undefined;

/** Decoded properties, with the paths of the secrets among them. */
export interface Decoded {
  value: PropertyMap;
  secretPaths: ReadonlySet<PropertyPath>;
}

/**
 * Texts that are never masked for being inside a secret: SDKs mark a connection as secret as a whole, but messages have
 * to name the host and user.
 */
const PLAIN_IN_SECRETS = /^connection\.(proxy\.)?(host|user)$/;

/**
 * Returns the texts to mask in messages: those that are marked as secret, and those inside a marked object or list.
 * @param derived names of the properties that are computed from others. In these, a text only counts if it is marked
 * itself
 */
export function secretTexts({ value, secretPaths }: Decoded, derived: readonly string[] = []): string[] {
  const walk = (item: Value | undefined, path: PropertyPath, isInsideSecret: boolean): string[] => {
    const isSecret = secretPaths.has(path);
    if (typeof item === 'string') {
      const isPartOfSecret = isInsideSecret && !PLAIN_IN_SECRETS.test(path);
      return isSecret || isPartOfSecret ? [item] : [];
    }
    if (typeof item !== 'object' || item === null) return [];
    const isSecretAsWhole = isSecret && !derived.includes(String(pathSegments(path)[0]));
    const entries = Array.isArray(item) ? [...item.entries()] : Object.entries(item);
    return entries.flatMap(([key, child]) => walk(child, childPath(path, key), isInsideSecret || isSecretAsWhole));
  };
  return walk(value, '', false);
}

/** Decodes properties: unknowns become {@link UNKNOWN}, secrets become plain values whose paths are recorded. */
export function decode(struct: Encoded): Decoded {
  const secretPaths = new Set<PropertyPath>();
  const walk = (raw: unknown, path: PropertyPath): Value => {
    if (raw === UNKNOWN_SENTINEL) return UNKNOWN;
    if (Array.isArray(raw)) return raw.map((item, index) => walk(item, childPath(path, index)));
    if (typeof raw !== 'object' || raw === null) return raw as Value;
    const entries = raw as Record<string, unknown>;
    const signature = entries[SIGNATURE_KEY];
    if (signature === SECRET_SIGNATURE) {
      secretPaths.add(path);
      return walk(entries.value, path);
    }
    if (signature !== undefined) {
      throw new Error(`${path}: assets, archives and resource references are not supported here; pass plain values`);
    }
    return mapValues(entries, (item, key) => walk(item, childPath(path, key)));
  };
  return { value: walk(isMessage(struct) ? struct.toJavaScript() : (struct ?? {}), '') as PropertyMap, secretPaths };
}

/** Doesn't use `instanceof`: the SDK may have its own copy of google-protobuf. */
function isMessage(struct: Encoded): struct is Struct {
  return typeof struct?.toJavaScript === 'function';
}
