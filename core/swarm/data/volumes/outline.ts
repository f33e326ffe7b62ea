/**
 * Reduces each service to its image and volumes. switches.ts compares these outlines to recognise a renamed service. An
 * outline is also made in a preview and from the state, where any value of the compose file may be unknown or
 * encrypted. Whatever can't be read is left out.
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
  /**
   * For judging whether a renamed service finds its data. Absent for a running service, and without known volumes or
   * folders.
   */
  data?: DataOutline;
}

/** By the services' names in the compose file. */
export type StackOutline = Record<string, ServiceOutline>;

/** By name of the stack; null if its services are unknown. */
export type StackOutlines = Readonly<Record<string, StackOutline | null>>;

/**
 * Returns the outline of a declared stack, or null if its services are unknown.
 * @param model the stack's compose file as a model, in which any value may be unknown or encrypted
 * @param unknownPaths paths in the model that have only a placeholder for an unknown value, such as `['services', 'db',
 * 'image']`
 */
export function outlineOf(
  stack: string,
  model: unknown,
  unknownPaths: readonly (readonly string[])[] = [],
): StackOutline | null {
  if (!isRecord(model) || !isRecord(model.services)) return null;
  const areServicesUnknown = unknownPaths.some((path) => path.length <= 1 && overlap(path, ['services']));
  if (areServicesUnknown) return null;
  const declared: DeclaredStack = {
    stack,
    volumes: isRecord(model.volumes) ? model.volumes : {},
    isUnknownAt: (...path) => unknownPaths.some((unknownPath) => overlap(unknownPath, path)),
  };
  return mapValues(model.services, (service, name) => serviceOutline(name, isRecord(service) ? service : {}, declared));
}

/** What the services of a model have in common. */
interface DeclaredStack {
  stack: string;
  volumes: Record<string, unknown>;
  isUnknownAt: (...path: string[]) => boolean;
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
  // With an unknown PGDATA the image is left out too, as the image's own value would point to the wrong folder.
  const isDataFolderKnown = !isUnknownAt('services', name, 'environment', 'PGDATA');
  const data: DataOutline = {
    ...(hasImage && isDataFolderKnown && { image }),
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
  const byStack = [...grouped(inStacks, (spec) => stackOf(spec) ?? '')];
  return Object.fromEntries(byStack.map(([stack, stackSpecs]) => [stack, runningOutline(stack, stackSpecs)]));
}

function runningOutline(stack: string, specs: readonly ServiceSpec[]): StackOutline {
  const withoutPrefix = (name: string): string => (name.startsWith(`${stack}_`) ? name.slice(stack.length + 1) : name);
  const services = specs.map(({ Name, TaskTemplate: { ContainerSpec } }): [string, ServiceOutline] => {
    const mounts = (ContainerSpec?.Mounts ?? []).flatMap((mount) =>
      mountOutline(mount, withoutPrefix(mount.Source ?? '')),
    );
    return [withoutPrefix(Name), { ...imageOutline(stack, ContainerSpec?.Image ?? ''), mounts }];
  });
  return Object.fromEntries(services);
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
  // Drops the tag and the digest, but not a registry's port: `nas:5000/web:1` becomes `nas:5000/web`.
  const repository = normalImage(reference).replace(/(:[^:/@]*)?(@.*)?$/, '');
  // In a registry, a built image is called <stack>-<service>.
  const isBuilt = isBuiltOnNodes(reference) || repository.includes(`/${stack}-`);
  return isBuilt ? {} : { image: repository };
}
