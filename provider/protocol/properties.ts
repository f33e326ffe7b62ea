/** Decodes and encodes the properties of a resource, with its own state encoding. */
import { Struct } from 'google-protobuf/google/protobuf/struct_pb';
import { type AnyResource } from './resource';
import { type PlainStruct } from './struct';
import { decode, encodePlain, type Decoded, type Encoded, type PropertyMap, type PropertyPath } from './values';

export function readProperties({ stateEncoding }: AnyResource, properties: Encoded): Decoded {
  const { value, secretPaths: paths } = decode(properties);
  const secretPaths = new Set(paths);
  return { value: stateEncoding?.decode(value, secretPaths) ?? value, secretPaths };
}

export function writeInputs(resource: AnyResource, inputs: Decoded): Struct {
  return Struct.fromJavaScript(storedInputs(resource, inputs));
}

export function storedInputs(resource: AnyResource, { value, secretPaths }: Decoded): PlainStruct {
  const unstored = resource.unstored?.(value) ?? [];
  const stored = Object.entries(value).filter(([name]) => !unstored.includes(name));
  return write(resource, Object.fromEntries(stored), secretPaths);
}

/** @param inputs the inputs that belong to the outputs */
export function writeOutputs(
  resource: AnyResource,
  { secretPaths }: Pick<Decoded, 'secretPaths'>,
  outputs: PropertyMap,
): Struct {
  return Struct.fromJavaScript(write(resource, outputs, resource.secretOutputs?.(secretPaths, outputs) ?? secretPaths));
}

function write(
  { stateEncoding }: AnyResource,
  value: PropertyMap,
  secretPaths: ReadonlySet<PropertyPath>,
): PlainStruct {
  return encodePlain(stateEncoding?.encode(value, secretPaths) ?? value, secretPaths);
}
