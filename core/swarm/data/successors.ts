/** Lets ../volumes/switches.ts recognise a renamed service whose old or new compose file has no mount for its data. */
import { dataVolumeKey } from '../../compose/mounted';
import { mapValues, ownValue } from '../../records';
import { type MountOutline, type StackOutlines } from '../volumes/outline';
import { isWithin } from './paths';
import type { DataRecord } from './record';

/**
 * Adds the recorded image volumes to the services that are removed. A new service with the same image, and no mount at a
 * recorded path, gets the volume that a deployment would at most give it. Such a mount has an empty key.
 */
export function withImageVolumes(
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
      if (kind === 'folder' || subpath !== undefined || !mounts || has(after, stack, service)) return [];
      return { stack, service, image, path, source, isDeclared: mounts.some(({ target }) => target === path) };
    }),
  );
  return [
    withMounts(before, (stack, service) =>
      orphans
        .filter((one) => one.stack === stack && one.service === service && !one.isDeclared)
        .map(({ path, source }) => [path, source]),
    ),
    withMounts(after, (stack, service, { image, mounts }) =>
      orphans
        .filter(
          (one) =>
            !has(before, stack, service) && one.image === image && (image !== undefined || one.service === service),
        )
        .filter(({ path }) => !mounts.some(({ target }) => isWithin(path, target) || isWithin(target, path)))
        .map(({ path }) => [path, `${stack}_${dataVolumeKey(`${service}:${path}`)}`]),
    ),
  ];
}

type MoreMounts = (
  stack: string,
  service: string,
  outline: { image?: string; mounts: MountOutline[] },
) => [target: string, volume: string][];

function withMounts(stacks: StackOutlines, more: MoreMounts): StackOutlines {
  return mapValues(
    stacks,
    (services, stack) =>
      services &&
      mapValues(services, ({ image, mounts }, service) => {
        const added = mounts ? more(stack, service, { image, mounts }) : [];
        return {
          image,
          mounts: mounts?.concat(added.map(([target, volume]) => ({ target, volume, key: '', hasDevice: false }))),
        };
      }),
  );
}
