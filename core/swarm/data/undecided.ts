/**
 * Finds the `VOLUME`s of images on which the user has to decide before a deployment: those whose kept mount would hide
 * the files of a new image. The user decides in the stack's setting `mounts`: `data` keeps the files, and `source`
 * starts each task with the files of the image.
 */
import type { ApiMount, ApiService, ServiceSpec } from '../../docker/types';
import type { Cause } from '../cause';
import { imageOf } from '../specs';
import { mountsKey, ownVolume } from './image-volumes';
import type { DataPlan } from './plan';
import { keptMounts } from './volumes/kept-mounts';
import { mountOfReplica } from './volumes/replicas';

/** A `VOLUME` whose files a service takes along to another image. */
export interface InheritedVolume {
  running: ApiService;
  next: ServiceSpec;
  path: string;
}

/** Lists the kept `VOLUME`s that would hide the files of a new image, if that has any there. */
export function inheritedVolumes({ specs, ending }: DataPlan): InheritedVolume[] {
  const inherited: InheritedVolume[] = [];
  for (const { service: running, carries } of ending) {
    const next = specs.find(({ Name }) => Name === running.Spec.Name);
    if (!next || imageOf(next) === imageOf(running.Spec)) continue;
    const filled = [...keptMounts(running.Spec), ...carries.map(({ mount }) => mount)].map(firstVolumeOf);
    for (const mount of keptMounts(next)) {
      const [volume, path] = [firstVolumeOf(mount), mount.Target];
      // A kept subfolder of a declared mount doesn't count: with that mount, the user has chosen to hide the files.
      const isSeparateVolume = volume === ownVolume(next, path);
      if (isSeparateVolume && filled.includes(volume)) inherited.push({ running, next, path });
    }
  }
  return inherited;
}

function firstVolumeOf(mount: ApiMount): string | undefined {
  return mountOfReplica(mount).Source;
}

export function describeHiddenFiles({ next, path }: InheritedVolume, stack: string): Cause {
  return {
    cause: `the new image of ${next.Name} has other files in its VOLUME ${path}, which the kept volume would hide`,
    fix: `under stacks.${stack}.mounts, start each task with the image’s files by ${mountLine(next, path, 'source')}, or keep the present files by ${mountLine(next, path, 'data')}`,
  };
}

/** Returns an entry for `mounts` of a stack, such as `'web:/data': source`. */
function mountLine(spec: ServiceSpec, path: string, kind: 'data' | 'source'): string {
  return `\`'${mountsKey(spec, path)}': ${kind}\``;
}
