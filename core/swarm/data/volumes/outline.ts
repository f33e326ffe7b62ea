/**
 * Reduces each service to its image and volumes. switches.ts compares these outlines to recognise a renamed service.
 */
import { normalImage } from '../../../compose/image';
import type { MountModel, VolumeModel } from '../../../compose/model';
import { normalPath } from '../../../compose/mounted';
import { mountsOf } from '../../../compose/swarm-spec/mounts';
import { overlap } from '../../../compose/yaml/paths';
import type { ApiMount, ServiceSpec } from '../../../docker/types';
import { grouped, isRecord, mapValues } from '../../../records';
import { isBuiltOnNodes } from '../../../registries';
import { stackOf } from '../../specs';
import { isOfSystem } from '../paths';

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

type DataMount = Pick<ApiMount, 'Type' | 'Target' | 'ReadOnly'> & {
  Source: string;
  VolumeOptions?: { Subpath: string };
};

/** What decides where a declared service looks for its data. */
interface DataOutline {
  /** With its tag. Absent if it is unknown. */
  image?: string;
  /** Its named volumes and its folders, without the options of drivers, which may hold passwords. */
  mounts: DataMount[];
  /** The value of `PGDATA`. */
  postgresFolder?: string;
  replicas?: number;
}

export interface ServiceOutline {
  /**
   * The image without its tag. Absent if it is unknown, or if it is built for the stack, as its name may then change
   * with the stack's.
   */
  image?: string;
  /** For finding renames. Absent if the mounts are unknown. */
  mounts?: MountOutline[];
  /** For judging whether a renamed service finds its data. Absent for a running service, and without known volumes or folders. */
  data?: DataOutline;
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
  const areServicesUnknown = unknownPlaces.some((place) => place.length <= 1 && overlap(place, ['services']));
  if (areServicesUnknown) return null;
  const declared: DeclaredStack = {
    stack,
    volumes: isRecord(model.volumes) ? model.volumes : {},
    isUnknownAt: (...place) => unknownPlaces.some((one) => overlap(one, place)),
  };
  return mapValues(model.services, (service, name) => serviceOutline(name, isRecord(service) ? service : {}, declared));
}

/** What the services of a model have in common. */
interface DeclaredStack {
  stack: string;
  volumes: Record<string, unknown>;
  isUnknownAt: (...place: string[]) => boolean;
}

function serviceOutline(name: string, service: Record<string, unknown>, declared: DeclaredStack): ServiceOutline {
  const { stack, volumes, isUnknownAt } = declared;
  const { image, volumes: mounts, environment, deploy } = service;
  const hasImage = typeof image === 'string' && !isUnknownAt('services', name, 'image');
  const outline = hasImage ? imageOutline(stack, image) : {};
  if (!Array.isArray(mounts) || isUnknownAt('services', name, 'volumes')) return outline;
  if (!mounts.every((mount) => isKnownMount(mount, declared))) return outline;

  const onSwarm = (mount: MountModel): ApiMount[] =>
    mountsOf([mount], { stack, volumes: volumes as Record<string, VolumeModel> });
  const postgresFolder = isRecord(environment) ? environment.PGDATA : undefined;
  const replicas = isRecord(deploy) ? deploy.replicas : undefined;
  const data: DataOutline = {
    // With an unknown PGDATA, the image's own value would point to the wrong folder.
    ...(hasImage && !isUnknownAt('services', name, 'environment', 'PGDATA') && { image }),
    mounts: mounts.flatMap(onSwarm).flatMap(dataMount),
    ...(typeof postgresFolder === 'string' && { postgresFolder }),
    ...(typeof replicas === 'number' && { replicas }),
  };
  return {
    ...outline,
    mounts: mounts.flatMap((mount) => onSwarm(mount).flatMap((one) => mountOutline(one, mount.source ?? ''))),
    ...(data.mounts.length > 0 && { data }),
  };
}

/** True unless the mount's type, or the name of its volume on the swarm, is unknown or encrypted. */
function isKnownMount(mount: unknown, { volumes, isUnknownAt }: DeclaredStack): mount is MountModel {
  if (!isRecord(mount) || typeof mount.type !== 'string') return false;
  if (mount.type !== 'volume' || mount.source === undefined) return true;
  if (typeof mount.source !== 'string' || typeof mount.target !== 'string') return false;
  const volume = volumes[mount.source];
  if (!isRecord(volume) || typeof volume.external !== 'boolean') return false;
  return typeof (volume.name ?? '') === 'string' && !isUnknownAt('volumes', mount.source, 'name');
}

/** Returns nothing for an unnamed volume, a tmpfs, or a folder of the system such as Docker's socket. */
function dataMount({ Type, Source, Target, ReadOnly, VolumeOptions: { Subpath } = {} }: ApiMount): DataMount[] {
  if (typeof Source !== 'string' || typeof Target !== 'string') return [];
  const mount = { Type, Source, Target: normalPath(Target), ...(ReadOnly === true && { ReadOnly }) };
  if (Type === 'bind') return isOfSystem(normalPath(Source)) ? [] : [{ ...mount, Source: normalPath(Source) }];
  if (Type !== 'volume' || Source === '') return [];
  return Subpath ? [{ ...mount, VolumeOptions: { Subpath } }] : [mount];
}

/** Returns the stacks that run in a swarm. */
export function runningOutlines(specs: readonly ServiceSpec[]): Record<string, StackOutline> {
  const inStacks = specs.filter((spec) => stackOf(spec) !== undefined && spec.Name.startsWith(`${stackOf(spec)}_`));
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

/** Lists the volumes and the folders that the services of a declared stack mount. */
export function sourcesIn(outline: StackOutline | null | undefined): string[] {
  return Object.values(outline ?? {}).flatMap(({ data }) => data?.mounts.map(({ Source }) => Source) ?? []);
}

function mountOutline({ Type, Source, Target, VolumeOptions }: ApiMount, key: string): MountOutline[] {
  if (Type !== 'volume' || !Source) return [];
  const hasDevice = VolumeOptions?.DriverConfig?.Options?.device !== undefined;
  return [{ target: Target.replace(/(?<=.)\/+$/, ''), volume: Source, key, hasDevice }];
}

function imageOutline(stack: string, reference: string): Pick<ServiceOutline, 'image'> {
  const repository = normalImage(reference).replace(/(:[^:/@]*)?(@.*)?$/, '');
  // In a registry, a built image is called <stack>-<service>.
  const isBuilt = isBuiltOnNodes(reference) || repository.includes(`/${stack}-`);
  return isBuilt ? {} : { image: repository };
}
