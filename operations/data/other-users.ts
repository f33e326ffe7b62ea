/**
 * Asks the swarm and the nodes who else uses the volumes and folders of services that are about to start: other writers
 * (core/swarm/data/other-writers.ts), and other holders (core/swarm/data/volume-holders.ts).
 */
import type { ServiceSpec } from '../../core/docker/types';
import { changeRefusal, type Step } from '../../core/errors';
import { type Cause, joinCauses } from '../../core/swarm/cause';
import { describeWriters, findWriters, type Writer, writtenPlaces } from '../../core/swarm/data/other-writers';
import type { DataRecord } from '../../core/swarm/data/record';
import { describeOtherHolder, volumesToAcquire } from '../../core/swarm/data/volume-holders';
import { policyOf, type VolumePolicies } from '../../core/swarm/data/volumes/local';
import { FRESH_LABEL } from '../../core/swarm/exec/fresh';
import { GUEST_RECORD_LABEL, guestOf, guestRecordsAmong } from '../../core/swarm/guests';
import type { Start } from '../../core/swarm/releases/starts';
import type { SwarmSnapshot } from '../../core/swarm/snapshot';
import { stackOf } from '../../core/swarm/specs';
import type { StepContext } from '../context';
import { type DataAccess, NodeReader } from './reader';
import { ownRecord } from './record';

type Access = Pick<DataAccess, 'onManager'> & { reader: NodeReader };

interface Starting {
  starts: readonly Pick<Start, 'spec' | 'nodes'>[];
  /** The whole swarm. */
  swarm: SwarmSnapshot;
  /** The record of the stack that is released, with the policies of this run. Default: the swarm's records count. */
  record?: DataRecord;
  /** Policies of this run that no record has yet. Default: none. */
  policies?: VolumePolicies;
  /** The stacks of this run, which may have had no release yet. Default: none. */
  declaredStacks?: readonly string[];
}

/** Describes the containers that write to the services' files, unless the user's files share these on purpose. */
export async function findOtherWriters(starting: Starting, { onManager, reader }: Access): Promise<Cause | undefined> {
  const { starts, swarm, record, policies, declaredStacks = [] } = starting;
  const reads = starts.map(async ({ spec, nodes }) => {
    const places = writtenPlaces(spec);
    if (places.length === 0) return;
    // Any node can write to a network share.
    await reader.readDisks(places.some(({ isRemote }) => isRemote) ? swarm.nodes : nodes, places);
  });
  await Promise.all(reads);
  const writers = starts.flatMap((start) => findWriters(start, swarm, reader.disks));
  if (writers.length === 0) return undefined;

  const configs = await onManager(({ api }) => api.configs({}, { signal: reader.signal }));
  const recordOf = (stack: string | undefined): DataRecord | undefined => {
    if (stack === undefined) return undefined;
    return stack === record?.stack ? record : ownRecord(stack, swarm, configs);
  };
  const isUnintended = ({ spec, place, container, service, isStray }: Writer): boolean => {
    const own = recordOf(stackOf(spec));
    // No file says what a service that was deployed by hand is meant to share.
    if (!own) return false;
    if (isStray) return true;
    if ([own.policies, policies].some((some) => policyOf(place.source, some) === 'shared')) return false;
    // The container of `exec --fresh` is the user's own copy of a service.
    if (container.Labels?.[FRESH_LABEL] !== undefined) return false;
    if (service && guestOf(service.Spec) !== guestOf(spec)) return true;
    const stack = stackOf(container);
    return !declaredStacks.includes(stack ?? '') && recordOf(stack) === undefined;
  };
  const others = writers.filter(isUnintended);
  return others.length > 0 ? describeWriters(others, 'would start on') : undefined;
}

/** Guards tasks that start outside a release. @throws StepError (`refused`) if their files have another writer */
export async function assertNoOtherWriters(
  starting: Starting,
  work: Step,
  { onManager, machineOf }: DataAccess,
  { signal }: StepContext,
): Promise<void> {
  const writers = await findOtherWriters(starting, { onManager, reader: new NodeReader(machineOf, signal) });
  if (writers) throw changeRefusal({ ...work, ...writers });
}

/** Describes the volumes that these services would newly get, and that have another holder. */
export async function findOtherHolders(
  specs: readonly ServiceSpec[],
  swarm: SwarmSnapshot,
  { onManager, reader }: Access,
): Promise<Cause | undefined> {
  const wanted = new Map(specs.flatMap((spec) => volumesToAcquire(spec, swarm).map((volume) => [volume, spec])));
  if (wanted.size === 0) return undefined;
  const { signal } = reader;
  const guests = guestRecordsAmong(
    await onManager(({ api }) => api.configs({ label: [GUEST_RECORD_LABEL] }, { signal })),
  );
  if (!guests.some(({ isTemporary }) => isTemporary)) return undefined;
  await reader.readDisks(swarm.nodes, []);
  const around = { swarm, guests, disks: reader.disks };
  const causes = [...wanted].flatMap(([volume, spec]) => describeOtherHolder(volume, spec, around) ?? []);
  return causes.length > 0 ? joinCauses(causes) : undefined;
}
