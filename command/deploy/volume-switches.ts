/**
 * Finds the services that would get a new, empty volume instead of the one with their data, as when the stack `shop` is
 * renamed to `store`, and `shop_data` becomes `store_data`. It only compares the inputs of the Stack resources, for the
 * warnings in the question of `up` and in `review`.
 */
import { isRecord } from '../../core/records';
import { secretPathsInModel, stackEncoding } from '../../core/state/stack-encoding';
import type { PropertyMap, PropertyPath } from '../../core/state/values';
import type { VolumePolicies } from '../../core/swarm/data/volumes/local';
import { outlineOf, type StackOutlines } from '../../core/swarm/data/volumes/outline';
import { switchesToNewVolumes, type VolumeSwitch } from '../../core/swarm/data/volumes/switches';

interface PlannedStack {
  inputs: PropertyMap;
  /** Paths of the inputs that must not be shown. Default: secrets are hidden already. */
  secretPaths?: ReadonlySet<PropertyPath>;
}

/** @param after the stacks after the change. If two have the same name, the later one counts. */
export function switchesBetween(before: readonly PlannedStack[], after: readonly PlannedStack[]): VolumeSwitch[] {
  // The input `volumes` has the policies of volumes. They are taken from the last stack that has any.
  const policies = after.map(({ inputs }) => inputs.volumes).findLast(isRecord) as VolumePolicies | undefined;
  return switchesToNewVolumes(outlinesOf(before), outlinesOf(after), policies);
}

function outlinesOf(stacks: readonly PlannedStack[]): StackOutlines {
  return Object.fromEntries(
    stacks.flatMap(({ inputs, secretPaths = new Set<PropertyPath>() }) => {
      const { name, model } = stackEncoding.decode(inputs);
      return typeof name === 'string' ? [[name, outlineOf(name, model, secretPathsInModel(secretPaths))]] : [];
    }),
  );
}
