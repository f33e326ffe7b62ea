/** The copies of the records of data in the state. They take the place of records that the swarm has lost. */
import { dataVolumeKey } from '../../compose/mounted';
import type { ServiceSpec } from '../../docker/types';
import type { StackInputs } from '../../settings/values';
import type { SwarmSnapshot } from '../snapshot';
import { stackOf } from '../specs';
import { mountedData } from './inventory';
import type { DataRecord } from './record';
import type { VolumePolicies } from './volumes/local';
import { disposableOf, pinOf } from './volumes/marks';

/** Returns the state's copy of a stack's record; undefined if the state has none. A call may have to decrypt the state. */
export type RecordCopies = (stack: string) => DataRecord | undefined;

/** Returns the copies of the records that running stacks need, and that are missing from the swarm. */
export function lostRecords(
  { services }: Pick<SwarmSnapshot, 'services'>,
  records: ReadonlyMap<string, DataRecord>,
  copyOf: RecordCopies,
): DataRecord[] {
  const withData = services.map(({ Spec }) => Spec).filter(mayHaveData);
  const stacks = new Set(withData.flatMap((spec) => stackOf(spec) ?? []));
  return [...stacks]
    .filter((stack) => !records.has(stack))
    .flatMap((stack) => copyOf(stack) ?? [])
    .filter(({ entries }) => entries.length > 0);
}

function mayHaveData(spec: ServiceSpec): boolean {
  const disposable = disposableOf(spec);
  return pinOf(spec) !== undefined || mountedData({ spec }).some(({ source }) => !disposable.includes(source));
}

/** Returns the policies of volumes, in which an image's `VOLUME` that `mounts` calls `source` is disposable. */
export function policiesOf({
  name,
  volumes,
  mounts = {},
}: Pick<StackInputs, 'name' | 'volumes' | 'mounts'>): VolumePolicies {
  const sources = Object.keys(mounts).filter((path) => mounts[path] === 'source' && path.includes(':'));
  return { ...volumes, ...Object.fromEntries(sources.map((path) => [`${name}_${dataVolumeKey(path)}`, 'disposable'])) };
}
