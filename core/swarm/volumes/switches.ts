/** Finds the services that get another volume in place of the one with their data, also under a new name. */
import { ownValue } from '../../records';
import { policyOf, type VolumePolicies } from './local';
import { type MountOutline, type StackOutlines, volumesIn } from './outline';

/** A volume in a service. */
export interface Use extends MountOutline {
  stack: string;
  /** The service's name in the compose file. */
  service: string;
  image?: string;
}

export interface VolumeSwitch {
  from: Use;
  to: Use;
}

/**
 * Returns each pair of volumes once. Whether they have data is up to the caller.
 * @param after all declared stacks; one of `before` that is missing here is removed
 */
export function findSwitches(before: StackOutlines, after: StackOutlines, policies?: VolumePolicies): VolumeSwitch[] {
  const [old, next] = [usesIn(before), usesIn(after)];
  const matters = ({ volume }: Use): boolean => policyOf(volume, policies) !== 'disposable';
  const ending = old.filter((use) => matters(use) && !isUnknownIn(after, use) && !next.some(isLike(use)));
  const beginning = next.filter((use) => matters(use) && !isUnknownIn(before, use) && !old.some(isLike(use)));
  const hasPlace = (uses: readonly Use[], use: Use): boolean =>
    uses.some((other) => isSameService(other, use) && other.target === use.target);
  const isKept = (from: Use): boolean =>
    next.some(({ volume, target }) => volume === from.volume && target === from.target);
  const continues = (from: Use, to: Use): boolean => {
    if (isSameService(from, to) && from.target === to.target) return true;
    if (hasPlace(next, from) || hasPlace(old, to)) return false;
    if (isSameService(from, to))
      return isMoved(from, to) && !next.some((use) => isSameService(use, from) && use.volume === from.volume);
    return !isKept(from) && resembles(from, to) && !areUnrelated(from, to, before, after);
  };
  const candidates = ending
    .flatMap((from) => beginning.map((to) => ({ from, to })))
    .filter(({ from, to }) => from.volume !== to.volume && continues(from, to))
    .sort((one, other) => likeness(other) - likeness(one));
  const switches: VolumeSwitch[] = [];
  for (const { from, to } of candidates) {
    const isTaken = switches.some(
      (other) => other.to.volume === to.volume || (other.from.volume === from.volume && !isSameService(from, to)),
    );
    if (!isTaken) switches.push({ from, to });
  }
  return switches.filter(({ to }) => !to.hasDevice);
}

/** Returns the switches to volumes that no service has had so far, which is all that is known without the machines. */
export function switchesToNewVolumes(
  before: StackOutlines,
  after: StackOutlines,
  policies?: VolumePolicies,
): VolumeSwitch[] {
  const known = Object.values(before).flatMap(volumesIn);
  return findSwitches(before, after, policies).filter(({ to }) => !known.includes(to.volume));
}

export function serviceNameOf({ stack, service }: Use): string {
  return `${stack}_${service}`;
}

export function describeSwitch({ from, to }: VolumeSwitch): string {
  const whose = isSameService(from, to) ? 'its data' : `the data of ${serviceNameOf(from)}`;
  return `${serviceNameOf(to)} would start on an empty volume, ${to.volume}, while ${whose} is in ${from.volume}`;
}

/** Returns the change of the compose file that keeps the data. */
export function keepingLine({ from, to }: VolumeSwitch): string {
  const options = from.hasDevice ? ' and its former `driver_opts`' : '';
  return `set \`name: ${from.volume}\`${options} under volumes.${to.key} in the compose file of ${to.stack}`;
}

function usesIn(stacks: StackOutlines): Use[] {
  return Object.entries(stacks).flatMap(([stack, outline]) =>
    Object.entries(outline ?? {}).flatMap(([service, { image, mounts = [] }]) =>
      mounts.map((mount) => ({ ...mount, stack, service, image })),
    ),
  );
}

function isUnknownIn(stacks: StackOutlines, { stack, service }: Use): boolean {
  const outline = ownValue(stacks, stack);
  if (outline === null) return true;
  const found = outline && ownValue(outline, service);
  return found !== undefined && found.mounts === undefined;
}

function isSameService(one: Use, other: Use): boolean {
  return one.stack === other.stack && one.service === other.service;
}

function isLike(one: Use): (other: Use) => boolean {
  return (other) => isSameService(one, other) && one.target === other.target && one.volume === other.volume;
}

/** True if a service's volume is mounted a level higher or lower, as PostgreSQL 18 needs it, or has kept its key. */
function isMoved(from: Use, to: Use): boolean {
  const contains = (outer: Use, inner: Use): boolean => inner.target.startsWith(`${outer.target}/`);
  return contains(from, to) || contains(to, from) || from.key === to.key;
}

/** True if two services look like one under two names. */
function resembles(from: Use, to: Use): boolean {
  if (from.target !== to.target) return false;
  const isSameName = from.service === to.service;
  if (from.image === undefined || to.image === undefined) {
    if (isSameName || from.key === to.key || from.image === to.image) return true;
  } else if (from.image === to.image) return true;
  // Unlike /data, such a folder names the kind of data, whichever image serves it.
  return from.target.startsWith('/var/lib/') && (isSameName || from.stack === to.stack);
}

/** True if the other services show two different applications, such as a blog and a wiki that each have a database. */
function areUnrelated(from: Use, to: Use, before: StackOutlines, after: StackOutlines): boolean {
  // If either stack goes on, the service may have moved between them.
  if (Object.hasOwn(after, from.stack) || Object.hasOwn(before, to.stack)) return false;
  const othersOf = (stacks: StackOutlines, { stack, service }: Use): (string | undefined)[] =>
    Object.entries(stacks[stack] ?? {}).flatMap(([name, { image }]) => (name === service ? [] : [image]));
  const [old, next] = [othersOf(before, from), othersOf(after, to)];
  const areKnown = [old, next].every((images) => images.length > 0 && !images.includes(undefined));
  return areKnown && !old.some((image) => next.includes(image));
}

/** Decides between several services that resemble each other. */
function likeness({ from, to }: VolumeSwitch): number {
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
