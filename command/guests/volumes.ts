/** In a guest, limits the subcommand `volumes` to the volumes of the guest's own stacks. */
import { commandLine } from '../../core/command-line';
import { usageError } from '../../core/errors';
import { isHttpsStack } from '../../core/https/sites';
import { isCreatedBy } from '../../core/swarm/data/volume-holders';
import { mounts } from '../../core/swarm/data/volumes/local';
import { guestOf, type GuestRecord, Holders, stacksEverOf } from '../../core/swarm/guests';
import { stackOf } from '../../core/swarm/specs';
import { readGuestRecords } from '../../operations/guests/records';
import type { VolumeSwarm } from '../../operations/volumes/swarm';
import type { RunningEnvironment } from '../open';
import { guestAmong } from '../stored';

/**
 * Returns a function that tells whether the environment may act on a volume. The swarm's owner may act on all. A guest
 * may act on the volumes that only its own services mount. It may also act on an unused volume such as `shop_data`, if
 * it has or had the stack `shop`, and nobody else has that stack today. A temporary guest must also have created it.
 */
export async function readOwnVolumes(
  swarm: VolumeSwarm,
  running: RunningEnvironment,
): Promise<(volume: string) => boolean> {
  const { guest, resources } = running;
  if (guest === undefined) return () => true;
  const [{ services, nodes }, records] = await Promise.all([swarm.snapshot(), readGuestRecords(running)]);
  const holders = new Holders(guestAmong(resources)?.owner ?? '', records, services);
  const own = records.filter((record) => record.guest === guest);
  const found = own.some(({ isTemporary }) => isTemporary) ? await swarm.volumesOn(nodes) : [];
  const wasLeftBy = (record: GuestRecord, volume: string): boolean => {
    const stacks = stacksEverOf(record).filter((stack) => holders.otherHolder('stacks', stack, [guest]) === undefined);
    if (!stacks.some((stack) => volume.startsWith(`${stack}_`))) return false;
    const copies = found.flatMap(({ volumes }) => volumes.filter(({ Name }) => Name === volume));
    return !record.isTemporary || copies.every((copy) => isCreatedBy(copy, record));
  };
  return (volume) => {
    const users = services.map(({ Spec }) => Spec).filter((spec) => mounts(spec, volume));
    if (users.length === 0) return own.some((record) => wasLeftBy(record, volume));
    // The guest's generated HTTPS stack mounts volumes of the owner's proxies.
    return users.every((spec) => guestOf(spec) === guest && !isHttpsStack(stackOf(spec)));
  };
}

/** @throws Failure (`usage`) for a guest that names somebody else's volume */
export async function requireOwnVolume(swarm: VolumeSwarm, running: RunningEnvironment, volume: string): Promise<void> {
  const isOwn = await readOwnVolumes(swarm, running);
  if (isOwn(volume)) return;
  throw usageError(
    `${volume} is no volume that only ${running.environment} uses; nothing was changed`,
    `to list its volumes: ${commandLine('volumes', running.environment)}`,
  );
}
