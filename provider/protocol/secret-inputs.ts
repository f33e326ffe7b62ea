/**
 * Inputs that are always secret. The classes of this project mark them as such, but programs in other languages may
 * pass them as plain text.
 */
import { type PropertyPath, type Value, childPath } from '../../core/state/values';
import { type Decoded } from './values';

/** Paths of the texts that are always secret, such as `connection.privateKey`. */
const SECRET_TEXTS: readonly RegExp[] = [
  /(^|\.)(connection|proxy|login)\.(privateKey|privateKeyPassword|password|sudoPassword)$/,
  // Backup
  /^(repository|password|privateKey|onFailure|onSuccess)$/,
  /^credentials[.[]/,
  /^sshKeys\[\d+\]\.privateKey$/,
  /^registries[.[].*\.password$/,
  // The provider's configuration: generated SDKs send its objects as JSON.
  /^login$/,
];
/** Inputs of a stack that are secret as a whole. */
const SECRET_MAPS: ReadonlySet<PropertyPath> = new Set(['secrets', 'envFiles']);

/** Returns the paths of secrets that are not marked as such, neither themselves nor as part of another value. */
export function unmarkedSecrets({ value, secretPaths }: Decoded): PropertyPath[] {
  const walk = (item: Value | undefined, path: PropertyPath): PropertyPath[] => {
    if (secretPaths.has(path)) return [];
    if (typeof item === 'string') return SECRET_TEXTS.some((text) => text.test(path)) ? [path] : [];
    if (typeof item !== 'object' || item === null) return [];
    // A map is marked as a whole, unless the program has marked values in it, as it may if only some are known.
    const isSecretMap = SECRET_MAPS.has(path) && Object.keys(item).length > 0;
    if (isSecretMap && !hasMarked(path)) return [path];
    const entries = Array.isArray(item) ? [...item.entries()] : Object.entries(item);
    return entries.flatMap(([key, child]) => walk(child, childPath(path, key)));
  };
  const hasMarked = (path: PropertyPath): boolean => [...secretPaths].some((marked) => marked.startsWith(path));
  return walk(value, '');
}

/** Returns the properties with these secrets marked, so that the engine encrypts them in the state. */
export function withSecretsMarked({ value, secretPaths }: Decoded): Decoded {
  return { value, secretPaths: new Set([...secretPaths, ...unmarkedSecrets({ value, secretPaths })]) };
}
