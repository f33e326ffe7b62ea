/**
 * Reduces each service to its image and volumes. switches.ts compares these outlines to recognise a renamed service.
 */
import { normalImage } from '../../compose/image';
import type { MountModel, VolumeModel } from '../../compose/model';
import { mountsOf } from '../../compose/swarm-spec/mounts';
import { overlap } from '../../compose/yaml/paths';
import type { ApiMount, ServiceSpec } from '../../docker/types';
import { grouped, isRecord, mapValues } from '../../records';
import { isBuiltOnNodes } from '../../registries';
import { stackOf } from '../services/refusals';

/** A named volume in a container. */
export interface MountOutline {
  target: string;
  /** Its name on the swarm. */
  volume: string;
  /** Its name in the compose file. For a running service, the name on the swarm without the stack's prefix. */
  key: string;
  /** True if its options say where the data is, as for NFS, so that its name doesn't matter. */
  hasDevice: boolean;
}

interface ServiceOutline {
  /**
   * The image without its tag. Absent if it is unknown, or if it is built for the stack, as its name may then change
   * with the stack's.
   */
  image?: string;
  /** Absent if the mounts are unknown. */
  mounts?: MountOutline[];
}

/** By the services' names in the compose file. */
export type StackOutline = Record<string, ServiceOutline>;

/** By name of the stack; null if its services are unknown. */
export type StackOutlines = Readonly<Record<string, StackOutline | null>>;

/**
 * Returns the outline of a declared stack, or null if its services are unknown.
 * @param model the stack's model, in which any part may be unknown or encrypted
 * @param unknownPlaces paths in the model that hold only a placeholder for an unknown value, such as `['services',
 * 'db', 'image']`
 */
export function outlineOf(
  stack: string,
  model: unknown,
  unknownPlaces: readonly (readonly string[])[] = [],
): StackOutline | null {
  if (!isRecord(model) || !isRecord(model.services)) return null;
  if (unknownPlaces.some(([section = 'services', service]) => section === 'services' && service === undefined))
    return null;
  const isUnknownAt = (...place: string[]): boolean => unknownPlaces.some((one) => overlap(one, place));
  const volumes = isRecord(model.volumes) ? model.volumes : {};
  const isKnown = (mount: unknown): mount is MountModel => {
    if (!isRecord(mount) || typeof mount.type !== 'string') return false;
    if (mount.type !== 'volume' || mount.source === undefined) return true;
    if (typeof mount.source !== 'string' || typeof mount.target !== 'string') return false;
    const volume = volumes[mount.source];
    const isNamed = isRecord(volume) && typeof volume.external === 'boolean' && typeof (volume.name ?? '') === 'string';
    return isNamed && !isUnknownAt('volumes', mount.source, 'name');
  };
  const outlineMount = (mount: MountModel): MountOutline[] =>
    mountsOf([mount], { stack, volumes: volumes as Record<string, VolumeModel> }).flatMap((one) =>
      mountOutline(one, mount.source ?? ''),
    );
  return mapValues(model.services, (service, name): ServiceOutline => {
    const { image, volumes: mounts } = isRecord(service) ? service : {};
    const hasImage = typeof image === 'string' && !isUnknownAt('services', name, 'image');
    const hasMounts = Array.isArray(mounts) && mounts.every(isKnown) && !isUnknownAt('services', name, 'volumes');
    return { ...(hasImage && imageOutline(stack, image)), ...(hasMounts && { mounts: mounts.flatMap(outlineMount) }) };
  });
}

/** Returns the stacks that run in a swarm. */
export function runningOutlines(specs: readonly ServiceSpec[]): Record<string, StackOutline> {
  const inStacks = specs.filter((spec) => spec.Name.startsWith(`${stackOf(spec) ?? '/'}_`));
  const stacks = [...grouped(inStacks, (spec) => stackOf(spec) ?? '')].map(([stack, own]): [string, StackOutline] => {
    const short = (name: string): string => (name.startsWith(`${stack}_`) ? name.slice(stack.length + 1) : name);
    const services = own.map(({ Name, TaskTemplate: { ContainerSpec } }): [string, ServiceOutline] => {
      const mounts = (ContainerSpec?.Mounts ?? []).flatMap((mount) => mountOutline(mount, short(mount.Source ?? '')));
      return [short(Name), { ...imageOutline(stack, ContainerSpec?.Image ?? ''), mounts }];
    });
    return [stack, Object.fromEntries(services)];
  });
  return Object.fromEntries(stacks);
}

/** Lists the volumes that the services of a stack mount. */
export function volumesIn(outline: StackOutline | null | undefined): string[] {
  return Object.values(outline ?? {}).flatMap(({ mounts = [] }) => mounts.map(({ volume }) => volume));
}

function mountOutline({ Type, Source, Target, VolumeOptions }: ApiMount, key: string): MountOutline[] {
  if (Type !== 'volume' || !Source) return [];
  const hasDevice = VolumeOptions?.DriverConfig?.Options?.device !== undefined;
  return [{ target: Target.replace(/(?<=.)\/+$/, ''), volume: Source, key, hasDevice }];
}

function imageOutline(stack: string, reference: string): Pick<ServiceOutline, 'image'> {
  const image = normalImage(reference).replace(/(:[^:/@]*)?(@.*)?$/, '');
  return isBuiltOnNodes(reference) || image.includes(`/${stack}-`) ? {} : { image };
}
