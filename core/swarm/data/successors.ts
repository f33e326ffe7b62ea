/** Finds what succeeds a service that is renamed, or moves to another stack. */
import { normalImage } from '../../compose/image';
import { dataVolumeKey } from '../../compose/mounted';
import { STACK_LABEL } from '../../compose/objects';
import { type ServiceSpec } from '../../docker/types';
import { mapValues, ownValue } from '../../records';
import { serviceNamed, type SwarmSnapshot } from '../snapshot';
import { areNested, isScratch, isWithin } from './paths';
import { type DataEntry } from './record';
import type { DataRecord } from './record';
import { isFolder } from './volumes/local';
import { type MountOutline, type ServiceOutline, type StackOutline, type StackOutlines } from './volumes/outline';

/**
 * Lets volumes/switches.ts compare data that is in no volume of a compose file. A removed service gets its recorded
 * folders and image volumes. A new service gets its folders; with the same image, also what it would have at the recorded
 * paths. Such mounts have an empty key.
 */
export function withRecordedPlaces(
  before: StackOutlines,
  after: StackOutlines,
  records: readonly DataRecord[],
): [before: StackOutlines, after: StackOutlines] {
  const has = (stacks: StackOutlines, stack: string, service: string): boolean =>
    Object.hasOwn(ownValue(stacks, stack) ?? {}, service);
  const orphans = records.flatMap(({ stack, entries }) =>
    entries.flatMap(({ service: name, path, source, subpath, kind }) => {
      const service = name.slice(stack.length + 1);
      const { image, mounts } = ownValue(ownValue(before, stack) ?? {}, service) ?? {};
      if (!mounts || has(after, stack, service)) return [];
      if (subpath !== undefined) return [];
      if (kind === 'folder' && isScratch(path)) return [];
      return { stack, service, image, path, source, isDeclared: mounts.some(({ target }) => target === path) };
    }),
  );
  return [
    withMounts(before, (stack, service) =>
      orphans
        .filter((one) => one.stack === stack && one.service === service && !one.isDeclared)
        .map(({ path, source }) => undeclared(path, source)),
    ),
    withMounts(after, (stack, service, { image, mounts = [], data }) => {
      if (has(before, stack, service)) return [];
      const binds = data?.mounts.filter(({ Type }) => Type === 'bind') ?? [];
      const folders = binds.map(({ Target, Source }) => undeclared(Target, Source));
      const inherited = orphans
        .filter((one) => one.image === image && (image !== undefined || one.service === service))
        .flatMap(({ path, source }) => {
          const near = [...mounts, ...folders].filter(({ target }) => areNested(path, target));
          if (near.some(({ target, volume }) => target === path || volume === source)) return [];
          // A folder below the path may only hold settings.
          const mount =
            near.find(({ target }) => isWithin(path, target)) ??
            near.find(({ volume }) => !isFolder(volume) || isWithin(volume, source));
          return mount
            ? { ...mount, target: path }
            : undeclared(path, `${stack}_${dataVolumeKey(`${service}:${path}`)}`);
        });
      return [...folders, ...inherited];
    }),
  ];
}

function undeclared(target: string, volume: string): MountOutline {
  return { target, volume, key: '', hasDevice: false };
}

function withMounts(
  stacks: StackOutlines,
  more: (stack: string, service: string, outline: ServiceOutline) => MountOutline[],
): StackOutlines {
  return mapValues(
    stacks,
    (services, stack) =>
      services &&
      mapValues(services, (outline, service) => ({
        ...outline,
        mounts: outline.mounts?.concat(more(stack, service, outline)),
      })),
  );
}

/**
 * Returns the services of a declared stack that mount the data of `entries`, with as much of their specs as decides on
 * that data. An image that is still to be built is empty.
 */
export function heirsIn(
  stack: string,
  outline: StackOutline | null,
  entries: readonly DataEntry[],
  snapshot: SwarmSnapshot,
): ServiceSpec[] {
  return Object.entries(outline ?? {}).flatMap(([service, { data }]): ServiceSpec[] => {
    const inherited = entries.filter(({ source }) => data?.mounts.some(({ Source }) => Source === source));
    if (!data || inherited.length === 0) return [];
    const { image, mounts: Mounts, postgresFolder, replicas = 1 } = data;
    const tag = image === undefined ? '' : normalImage(image);
    // Under the same tag, a deployment keeps the image that has written the data.
    const Image = inherited.find((entry) => entry.image.startsWith(`${tag}@`))?.image ?? tag;
    // The variable may come from a file that the program hasn't read yet.
    const former = inherited.flatMap(
      (entry) => serviceNamed(entry.service, snapshot)?.Spec.TaskTemplate.ContainerSpec?.Env ?? [],
    );
    const Env = postgresFolder === undefined ? former : [`PGDATA=${postgresFolder}`];
    return [
      {
        Name: `${stack}_${service}`,
        Labels: { [STACK_LABEL]: stack },
        Mode: { Replicated: { Replicas: replicas } },
        TaskTemplate: { ContainerSpec: { Image, Mounts, Env } },
      },
    ];
  });
}
