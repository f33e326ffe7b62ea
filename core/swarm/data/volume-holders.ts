/**
 * Keeps the volumes of a temporary guest apart from all others, as they are deleted with it. Such a guest holds the
 * volumes that it has created, which a label shows. It gets no other volume, and nobody else gets one of these.
 */
import type { ApiNode, ApiVolume, ServiceSpec } from '../../docker/types';
import { isHttpsStack } from '../../https/sites';
import { printable } from '../../text/printable';
import type { Cause } from '../cause';
import { CREATOR_LABEL, guestOf, type GuestRecord, stacksEverOf } from '../guests';
import type { SwarmSnapshot } from '../snapshot';
import { stackOf } from '../specs';
import { copiesOf, type Disks } from './places';
import { isFolder, mounts, volumeMounts } from './volumes/local';
import { nodesText } from './volumes/location';
import { liveLabel } from './volumes/marks';

/** True if a temporary guest's application has created a node's volume. */
export function isCreatedBy({ Name, Labels }: ApiVolume, record: GuestRecord): boolean {
  const stack = stackOf({ Labels });
  if (!record.isTemporary || stack === undefined || !stacksEverOf(record).includes(stack)) return false;
  // Docker labels a volume after the first service that mounts it. For `https_routes`, that may be a guest's service.
  if (!Name.startsWith(`${stack}_`)) return false;
  const creator = Labels?.[CREATOR_LABEL];
  return creator === undefined ? !record.labelsVolumes : creator === record.guest;
}

/** Returns the record of the temporary guest that a service belongs to; undefined for anybody else's service. */
function temporaryGuestOf(spec: ServiceSpec, guests: readonly GuestRecord[]): GuestRecord | undefined {
  const stack = stackOf(spec) ?? '';
  return guests.find(
    (record) => record.isTemporary && record.guest === guestOf(spec) && stacksEverOf(record).includes(stack),
  );
}

/** Lists the volumes of a service that its stack doesn't have yet, or that it had before it changed its holder. */
export function volumesToAcquire(spec: ServiceSpec, { services }: SwarmSnapshot): string[] {
  // The generated HTTPS stacks of all applications share the volumes of the proxies.
  if (isHttpsStack(stackOf(spec))) return [];
  const isOfSameHolder = (other: ServiceSpec): boolean =>
    stackOf(other) === stackOf(spec) &&
    guestOf(other) === guestOf(spec) &&
    other.Labels?.[CREATOR_LABEL] === spec.Labels?.[CREATOR_LABEL];
  const running = services.map(({ Spec }) => Spec).filter(isOfSameHolder);
  return volumeMounts(spec)
    .map(({ volume }) => volume)
    .filter((volume) => !isFolder(volume) && !running.some((other) => mounts(other, volume)));
}

interface Surroundings {
  swarm: SwarmSnapshot;
  guests: readonly GuestRecord[];
  /** Of all nodes that have answered. */
  disks: Disks;
}

/** Says why a service can't get a volume; undefined if it can. */
export function describeOtherHolder(volume: string, spec: ServiceSpec, around: Surroundings): Cause | undefined {
  const own = temporaryGuestOf(spec, around.guests);
  return own ? describeForeignVolume(volume, own, around) : describeTemporaryVolume(volume, around);
}

/** Describes a volume that a temporary guest wants, and that somebody else uses or has left. */
function describeForeignVolume(volume: string, own: GuestRecord, around: Surroundings): Cause | undefined {
  const { swarm, guests, disks } = around;
  const rule = `the temporary guest ${own.guest} only gets volumes that it creates itself`;
  const fix = 'give the stack or the volume another name';
  const user = swarm.services.find(({ Spec }) => mounts(Spec, volume) && temporaryGuestOf(Spec, guests) !== own);
  if (user) return { cause: `${user.Spec.Name} uses the volume ${volume}, and ${rule}`, fix };

  const hasOtherCopy = ({ ID, Spec }: ApiNode): boolean => {
    // For a node that doesn't answer, the label of the live copy tells. The service would be pinned to that node.
    if (!disks.has(ID)) return Spec.Labels?.[liveLabel(volume)] !== undefined;
    return copiesOf(volume, disks.get(ID)).some((copy) => !isCreatedBy(copy, own));
  };
  const nodes = swarm.nodes.filter(hasOtherCopy);
  if (nodes.length === 0) return undefined;
  return {
    cause: `the volume ${volume} exists already on ${nodesText(nodes)}, and ${rule}`,
    fix: `${fix}; or, if nobody needs its data, let the owner of the swarm delete it with \`volumes remove\``,
  };
}

/** Describes a volume that a temporary guest has created, or is about to. */
function describeTemporaryVolume(volume: string, { swarm, guests, disks }: Surroundings): Cause | undefined {
  const copies = [...disks.values()].flatMap((disk) => copiesOf(volume, disk));
  const users = swarm.services.filter(({ Spec }) => mounts(Spec, volume));
  const holder = guests.find(
    (record) =>
      copies.some((copy) => isCreatedBy(copy, record)) ||
      users.some(({ Spec }) => temporaryGuestOf(Spec, guests) === record),
  );
  if (!holder) return undefined;
  const guest = printable(holder.guest);
  return {
    cause: `the volume ${volume} belongs to the temporary guest ${guest}, and is deleted with it`,
    fix: `give the volume another name, or remove ${guest} first`,
  };
}
