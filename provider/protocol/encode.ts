/**
 * Encodes properties for the Pulumi engine; values.ts decodes them. The two are separate so that the command, which
 * only decodes, starts without the library for protocol buffers.
 */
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
  const encodeValue = (item: Value, path: PropertyPath): unknown => {
    if (item === UNKNOWN) return UNKNOWN_SENTINEL;
    if (Array.isArray(item)) return item.map((element, index) => encodeAndMark(element, childPath(path, index)));
    if (typeof item !== 'object' || item === null) return item;
    const entries: [string, unknown][] = [];
    for (const [key, child] of Object.entries(item)) {
      if (child !== undefined) entries.push([key, encodeAndMark(child, childPath(path, key))]);
    }
    return Object.fromEntries(entries);
  };
  const encodeAndMark = (item: Value, path: PropertyPath): unknown =>
    secretPaths.has(path)
      ? { [SIGNATURE_KEY]: SECRET_SIGNATURE, value: encodeValue(item, path) }
      : encodeValue(item, path);
  return Struct.fromJavaScript(encodeValue(value, '') as PlainStruct);
}
