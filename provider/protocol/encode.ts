/** Separate from values.ts, so that the command, which only decodes, starts without the library for protocol buffers. */
import { Struct } from 'google-protobuf/google/protobuf/struct_pb';
import {
  childPath,
  type PropertyMap,
  type PropertyPath,
  SIGNATURE_KEY,
  UNKNOWN,
  type Value,
} from '../../core/state/values';
import { type PlainStruct, SECRET_SIGNATURE, UNKNOWN_SENTINEL } from './values';

/**
 * Encodes properties.
 * @param secretPaths values at these paths, with everything in them, are marked as secret, so that the engine encrypts
 * them
 */
export function encode(value: PropertyMap, secretPaths: ReadonlySet<PropertyPath> = new Set()): Struct {
  const plain = (item: Value, path: PropertyPath): unknown => {
    if (item === UNKNOWN) return UNKNOWN_SENTINEL;
    if (Array.isArray(item)) return item.map((element, index) => walk(element, childPath(path, index)));
    if (typeof item !== 'object' || item === null) return item;
    return Object.fromEntries(
      Object.entries(item).flatMap(([key, child]) =>
        child === undefined ? [] : [[key, walk(child, childPath(path, key))]],
      ),
    );
  };
  const walk = (item: Value, path: PropertyPath): unknown =>
    secretPaths.has(path) ? { [SIGNATURE_KEY]: SECRET_SIGNATURE, value: plain(item, path) } : plain(item, path);
  return Struct.fromJavaScript(plain(value, '') as PlainStruct);
}
