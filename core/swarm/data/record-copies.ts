/**
 * The swarm has a record of data for each stack, and Pulumi's state has a copy of it. This file finds the copies to use
 * for records that the swarm has lost, and works out the policies of volumes that a record stores.
 */
import { dataVolumeKey } from '../../compose/mounted';
import type { ServiceSpec } from '../../docker/types';
import type { StackInputs } from '../../settings/values';
import type { SwarmSnapshot } from '../snapshot';
import { stackOf } from '../specs';
import { mountedData } from './inventory';
import type { DataRecord } from './record';
import type { VolumePolicies } from './volumes/local';
import { disposableOf, pinOf } from './volumes/marks';

/**
 * Returns the state's copy of a stack's record; undefined if the state has none. A call may have to decrypt the state.
 */
export type RecordCopies = (stack: string) => DataRecord | undefined;

/** Returns the copies of the records that running stacks need, and that are missing from the swarm. */
export function lostRecords(
  { services }: Pick<SwarmSnapshot, 'services'>,
  records: ReadonlyMap<string, DataRecord>,
  copyOf: RecordCopies,
): DataRecord[] {
  const withData = services.map(({ Spec }) => Spec).filter(mayHaveData);
  const stacks = new Set(withData.map((spec) => stackOf(spec)).filter((stack) => stack !== undefined));
  return [...stacks]
    .filter((stack) => !records.has(stack))
    .flatMap((stack) => copyOf(stack) ?? [])
    .filter(({ entries }) => entries.length > 0);
}

function mayHaveData(spec: ServiceSpec): boolean {
  const disposable = disposableOf(spec);
  return pinOf(spec) !== undefined || mountedData({ spec }).some(({ source }) => !disposable.includes(source));
}

/**
 * Returns the policy of each volume of a stack: the setting `volumes`, and the opt-outs in the setting `mounts`. For
 * example, `mounts: { 'cache:/data': source }` says that each task of `cache` starts with the image's files at /data.
 * The volume that would keep that path then gets the policy `disposable`.
 */
export function policiesOf({
  name,
  volumes,
  mounts = {},
}: Pick<StackInputs, 'name' | 'volumes' | 'mounts'>): VolumePolicies {
  // Only a key with a colon names a path of a service. Any other names a path of the project, such as `./uploads`.
  const optOuts = Object.keys(mounts).filter((key) => mounts[key] === 'source' && key.includes(':'));
  return { ...volumes, ...Object.fromEntries(optOuts.map((key) => [`${name}_${dataVolumeKey(key)}`, 'disposable'])) };
}
