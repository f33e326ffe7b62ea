/**
 * Finds the `VOLUME`s of images on which the user has to decide before a deployment. A release normally gives a
 * `VOLUME` a kept mount. That may be wrong for several replicas, which would share its files, and for a new image,
 * whose own files it would hide. The user decides in the stack's setting `mounts`: `data` keeps the files, and `source`
 * starts each task with the files of the image.
 */
import type { ApiService, ServiceSpec } from '../../docker/types';
import type { Cause } from '../cause';
import { serviceNamed } from '../snapshot';
import { imageOf } from '../specs';
import { isDatabaseAt, mountsKey, ownVolume, unnamedPaths, useOf } from './image-volumes';
import { homesOf, type Inventory, rescuePlace, unnamedOf, workloadOf } from './inventory';
import { contentOf } from './places';
import type { DataPlan } from './plan';
import { isUp } from './unnamed';
import { keptMounts } from './volumes/kept-mounts';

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
    const filled = [...keptMounts(running.Spec), ...carries.map(({ mount }) => mount)].map(({ Source }) => Source);
    for (const { Source, Target: path } of keptMounts(next)) {
      // A kept subfolder of a declared mount doesn't count: with that mount, the user has chosen to hide the files.
      const isSeparateVolume = Source === ownVolume(next, path);
      if (isSeparateVolume && filled.includes(Source)) inherited.push({ running, next, path });
    }
  }
  return inherited;
}

export function describeHiddenFiles({ next, path }: InheritedVolume, stack: string): Cause {
  return {
    cause: `the new image of ${next.Name} has other files in its VOLUME ${path}, which the kept volume would hide`,
    fix: `under stacks.${stack}.mounts, start each task with the image’s files by ${mountLine(next, path, 'source')}, or keep the present files by ${mountLine(next, path, 'data')}`,
  };
}

/** Describes each `VOLUME` in which a service has files that its several replicas won't get. */
export function describeUnsharedFiles(next: ServiceSpec, inventory: Inventory): Cause[] {
  const running = serviceNamed(next.Name, inventory);
  const workload = workloadOf(next, inventory);
  const { stack, policies } = inventory.record;
  return unnamedPaths(workload)
    .filter((path) => useOf(workload, path, policies) === 'unclear' && running && hasFilesAt(path, running, inventory))
    .map((path) => {
      const keeping = isDatabaseAt(workload, path)
        ? 'to keep them, set `replicas: 1`, or give each replica its own volume'
        : `to share one volume on one node, set ${mountLine(next, path, 'data')} there`;
      return {
        cause: `${next.Name} has files in its VOLUME ${path}, and with several replicas each new task starts without them`,
        fix: `to give them up, set ${mountLine(next, path, 'source')} under stacks.${stack}.mounts; ${keeping}`,
      };
    });
}

/**
 * True if a service has files at a path: in the volume of its kept mount, or else in the unnamed volume of a running
 * task. Ended tasks don't count, as a cache such as Redis writes a file whenever it stops.
 */
function hasFilesAt(path: string, service: ApiService, inventory: Inventory): boolean {
  const isKept = keptMounts(service.Spec).some(({ Target }) => Target === path);
  return homesOf(service, inventory).some((node) => {
    const ofTasks = unnamedOf(service, node, inventory).filter((one) => one.path === path && isUp(one.container));
    const places = isKept ? [rescuePlace(service.Spec, path)] : ofTasks;
    return places.some((place) => contentOf(place, inventory.disks.get(node.ID)) === 'files');
  });
}

/** Returns an entry for `mounts` of a stack, such as `'web:/data': source`. */
export function mountLine(spec: ServiceSpec, path: string, kind: 'data' | 'source'): string {
  return `\`'${mountsKey(spec, path)}': ${kind}\``;
}
