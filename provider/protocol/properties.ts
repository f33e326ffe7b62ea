/**
 * Converts the properties of a resource from and to the Pulumi engine's format. This includes the resource's
 * `stateEncoding`, which stores some values in another form, such as a connection as one text.
 */
import { type Struct } from 'google-protobuf/google/protobuf/struct_pb';
import { type PropertyMap, type PropertyPath } from '../../core/state/values';
import { encode } from './encode';
import { type AnyResource } from './resource';
import { decode, type Decoded, type Encoded } from './values';

export function readProperties({ stateEncoding }: AnyResource, properties: Encoded): Decoded {
  const { value, secretPaths: paths } = decode(properties);
  const secretPaths = new Set(paths);
  return { value: stateEncoding?.decode(value, secretPaths) ?? value, secretPaths };
}

export function writeInputs(resource: AnyResource, { value, secretPaths }: Decoded): Struct {
  return write(resource, value, secretPaths);
}

/** Encodes outputs. They are secret at the paths of the secret inputs, unless the resource has `secretOutputs`. */
export function writeOutputs(
  resource: AnyResource,
  { secretPaths }: Pick<Decoded, 'secretPaths'>,
  outputs: PropertyMap,
): Struct {
  return write(resource, outputs, resource.secretOutputs?.(secretPaths, outputs) ?? secretPaths);
}

function write({ stateEncoding }: AnyResource, value: PropertyMap, secretPaths: ReadonlySet<PropertyPath>): Struct {
  return encode(stateEncoding?.encode(value, secretPaths) ?? value, secretPaths);
}
