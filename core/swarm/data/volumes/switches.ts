/**
 * Finds volume switches: changes after which a service would mount another volume than the one with its data. Docker
 * creates a missing volume silently, so a database would start empty.
 *
 * For example, the stack `shop` is renamed to `store`, and its service `db` to `mysql`:
 *
 *             service       image   volume       target
 *     before  shop_db       mysql   shop_data    /data
 *             shop_cache    redis   shop_cache   /data
 *     after   store_mysql   mysql   store_data   /data
 *             store_cache   redis   store_cache  /data
 *
 * 1. Two mounts are removed and two are added, which makes four pairs.
 * 2. `isSuccessor` keeps the pairs that seem to be meant for the same data. All four have the same target, but only two
 *    have the same image: shop_data → store_data, and shop_cache → store_cache.
 * 3. If pairs competed for a volume, the higher `matchScore` would win. Here, both pairs are switches.
 *
 * With `name: shop_data` on the volume of store_mysql, that service keeps its volume, and only the cache is reported.
 */
import { ownValue } from '../../../records';
import { isUnnamed } from '../unnamed';
import { namingLine, policyLine, sourceLine } from './advice';
import { isFolder, policyOf, type VolumePolicies } from './local';
import { type MountOutline, type StackOutlines, volumesIn } from './outline';

/** A named volume as one service mounts it. */
export interface ServiceMount extends MountOutline {
  stack: string;
  /** The service's name in the compose file. */
  service: string;
  image?: string;
}

export interface VolumeSwitch {
  from: ServiceMount;
  to: ServiceMount;
}

/**
 * Returns the switches, at most one for each new volume. The caller checks whether the volumes contain data.
 * @param after all declared stacks; a stack that is only in `before` is being removed
 */
export function findSwitches(before: StackOutlines, after: StackOutlines, policies?: VolumePolicies): VolumeSwitch[] {
  const [old, next] = [usesIn(before), usesIn(after)];
  const isWorthKeeping = ({ volume }: ServiceMount): boolean => policyOf(volume, policies) !== 'disposable';
  const removed = old.filter(
    (use) => isWorthKeeping(use) && !isUnknownIn(after, use) && !next.some(isSameMountAs(use)),
  );
  const added = next.filter((use) => isWorthKeeping(use) && !isUnknownIn(before, use) && !old.some(isSameMountAs(use)));
  const hasMountAtTarget = (uses: readonly ServiceMount[], use: ServiceMount): boolean =>
    uses.some((other) => isSameService(other, use) && other.target === use.target);
  const isStillMounted = (from: ServiceMount): boolean =>
    next.some(({ volume, target }) => volume === from.volume && target === from.target);
  const isSuccessor = (from: ServiceMount, to: ServiceMount): boolean => {
    if (isSameService(from, to) && from.target === to.target) return true;
    // If a service has a mount at the same target before and after, those two mounts are the pair.
    if (hasMountAtTarget(next, from) || hasMountAtTarget(old, to)) return false;
    if (isSameService(from, to)) {
      const keepsOldVolume = next.some((use) => isSameService(use, from) && use.volume === from.volume);
      return isMovedMount(from, to) && !keepsOldVolume;
    }
    return !isStillMounted(from) && isRenamedService(from, to) && !areDifferentApplications(from, to, before, after);
  };
  const candidates = removed
    .flatMap((from) => added.map((to) => ({ from, to })))
    .filter(({ from, to }) => from.volume !== to.volume && isSuccessor(from, to))
    .sort((one, other) => matchScore(other) - matchScore(one));
  const switches: VolumeSwitch[] = [];
  for (const { from, to } of candidates) {
    // A new volume gets one predecessor. An old volume gets further successors only in services that mounted it.
    const isTaken = switches.some(
      (other) => other.to.volume === to.volume || (other.from.volume === from.volume && !isSameService(from, to)),
    );
    if (!isTaken) switches.push({ from, to });
  }
  // A new volume with a device, as for NFS, is no switch: it finds its data by its options, whatever its name is.
  return switches.filter(({ to }) => !to.hasDevice);
}

/**
 * Returns the switches to volumes that no service mounted before. Without access to the machines, only these volumes
 * can be assumed to be empty.
 */
export function switchesToNewVolumes(
  before: StackOutlines,
  after: StackOutlines,
  policies?: VolumePolicies,
): VolumeSwitch[] {
  const known = Object.values(before).flatMap(volumesIn);
  return findSwitches(before, after, policies).filter(({ to }) => !known.includes(to.volume));
}

export function serviceNameOf({ stack, service }: ServiceMount): string {
  return `${stack}_${service}`;
}

export function describeSwitch({ from, to }: VolumeSwitch): string {
  const whose = isSameService(from, to) ? 'its data' : `the data of ${serviceNameOf(from)}`;
  const onEmptyMount = `on an empty ${isFolder(to.volume) ? 'folder' : 'volume'}, ${to.volume}`;
  // A volume that the compose file doesn't declare has an empty key. The message names its path instead.
  const isUndeclaredVolume = to.key === '' && !isFolder(to.volume);
  const start = isUndeclaredVolume ? `empty at ${to.target}` : onEmptyMount;
  return `${serviceNameOf(to)} would start ${start}, while ${whose} is in ${from.volume}`;
}

/** Returns the change of the compose file that keeps the data. */
export function keepingLine({ from, to }: VolumeSwitch): string {
  if (isUnnamed(from.volume)) return `first restart ${serviceNameOf(from)}, which moves its data to a named volume`;
  if (isFolder(from.volume)) return `give ${serviceNameOf(to)} the folder ${from.volume} at ${to.target}`;
  if (to.key === '') return `give ${serviceNameOf(to)} a volume with \`name: ${from.volume}\` at ${to.target}`;
  return namingLine(from, to);
}

/** Returns a further fix if the new volume is one that no compose file names; else an empty text. */
export function switchOptOut({ from, to }: VolumeSwitch): string {
  if (to.key !== '' || isFolder(to.volume)) return '';
  // Within one stack, its setting `mounts` gives the data up. Between two stacks that takes a policy, as the old stack
  // is checked for the switch too, and doesn't know the `mounts` of the new one.
  const line =
    from.stack === to.stack ? sourceLine(to.stack, `${to.service}:${to.target}`) : policyLine(to.volume, 'disposable');
  return `; if it needs no volume, set ${line}`;
}

function usesIn(stacks: StackOutlines): ServiceMount[] {
  return Object.entries(stacks).flatMap(([stack, outline]) =>
    Object.entries(outline ?? {}).flatMap(([service, { image, mounts = [] }]) =>
      mounts.map((mount) => ({ ...mount, stack, service, image })),
    ),
  );
}

/** True if these outlines don't tell what the service mounts, as its stack's services or its own mounts are unknown. */
function isUnknownIn(stacks: StackOutlines, { stack, service }: ServiceMount): boolean {
  const outline = ownValue(stacks, stack);
  if (outline === null) return true;
  const serviceOutline = outline && ownValue(outline, service);
  return serviceOutline !== undefined && serviceOutline.mounts === undefined;
}

export function isSameService(one: ServiceMount, other: ServiceMount): boolean {
  return one.stack === other.stack && one.service === other.service;
}

function isSameMountAs(one: ServiceMount): (other: ServiceMount) => boolean {
  return (other) => isSameService(one, other) && one.target === other.target && one.volume === other.volume;
}

/**
 * True if two mounts of one service seem to be the same mount at a new path: the volume's key is unchanged, or one path
 * contains the other. PostgreSQL 18, for example, moves its mount from /var/lib/postgresql/data to /var/lib/postgresql.
 */
function isMovedMount(from: ServiceMount, to: ServiceMount): boolean {
  const contains = (outer: ServiceMount, inner: ServiceMount): boolean => inner.target.startsWith(`${outer.target}/`);
  return contains(from, to) || contains(to, from) || from.key === to.key;
}

/**
 * True if two services seem to be one service before and after a rename. They need the same target, and one more sign:
 * - They have the same image, or the images of both are built or unknown.
 * - One image is built or unknown, and the service's name or the volume's key is unchanged.
 * - The target is below /var/lib, and the service's name or the stack is unchanged, as when mariadb replaces mysql.
 */
function isRenamedService(from: ServiceMount, to: ServiceMount): boolean {
  if (from.target !== to.target) return false;
  const isSameName = from.service === to.service;
  if (from.image === undefined || to.image === undefined) {
    if (isSameName || from.key === to.key || from.image === to.image) return true;
  } else if (from.image === to.image) return true;
  // Unlike /data, a folder such as /var/lib/mysql identifies the kind of data, whichever image uses it.
  return from.target.startsWith('/var/lib/') && (isSameName || from.stack === to.stack);
}

/**
 * True if a removed stack and a new stack are different applications, because their other services have no image in
 * common. For example, a blog is removed and a wiki is added, and each has its own MySQL.
 */
function areDifferentApplications(
  from: ServiceMount,
  to: ServiceMount,
  before: StackOutlines,
  after: StackOutlines,
): boolean {
  // If either stack exists both before and after, the service may have moved from one stack to the other.
  if (Object.hasOwn(after, from.stack) || Object.hasOwn(before, to.stack)) return false;
  const othersOf = (stacks: StackOutlines, { stack, service }: ServiceMount): (string | undefined)[] =>
    Object.entries(stacks[stack] ?? {}).flatMap(([name, { image }]) => (name === service ? [] : [image]));
  const [old, next] = [othersOf(before, from), othersOf(after, to)];
  const areKnown = [old, next].every((images) => images.length > 0 && !images.includes(undefined));
  return areKnown && !old.some((image) => next.includes(image));
}

/** Ranks pairs that compete for a volume. Each sign outweighs all later signs together. */
function matchScore({ from, to }: VolumeSwitch): number {
  const signs = [
    isSameService(from, to),
    from.target === to.target,
    from.service === to.service,
    from.key === to.key,
    from.stack === to.stack,
    from.image === to.image,
  ];
  return signs.reduce((sum, sign) => 2 * sum + Number(sign), 0);
}
