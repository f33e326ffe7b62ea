/**
 * Tells a new version of a program from a change of the project's own code: the former has another base image, and may
 * convert a service's data, as Redis 8 does with the files of Redis 7. So a release gives it time to start, and `rollback`
 * leaves it in place or asks. After a failed release, the files decide instead (changed-files.ts).
 */
import type { ApiImage } from '../../docker/machine-types';
import type { ServiceSpec } from '../../docker/types';
import { isBuiltOnNodes } from '../../registries';
import { factsOf, isDatabaseAt } from '../data/image-volumes';
import { mountsIn } from '../data/volumes/local';
import { hasData, imageOf } from '../specs';
import { sharesStorage } from './undo';

/** Label of a built image, with the images that its Dockerfile takes from registries. Images up to 0.3.0 lack it. */
export const BASES_LABEL = 'pulumi-swarm.bases';

/** True if a service that stores data would get another image. */
export function changesImageOnData(now: ServiceSpec, earlier: ServiceSpec): boolean {
  return imageOf(now) !== imageOf(earlier) && hasData(now);
}

/**
 * Returns the earlier specs of services. The spec of a renamed service is found by its volumes, and gets the new name.
 */
export function earlierSpecsOf(specs: readonly ServiceSpec[], earlier: readonly ServiceSpec[]): ServiceSpec[] {
  const gone = earlier.filter((old) => !specs.some(({ Name }) => Name === old.Name));
  return specs.flatMap((spec) => {
    const old = earlier.find(({ Name }) => Name === spec.Name) ?? gone.find((one) => sharesStorage(one, spec));
    return old ? [{ ...old, Name: spec.Name }] : [];
  });
}

/**
 * True if two images of a service are known to differ only in the project's own code. Always false for a pulled image,
 * which is its own base, and for a database.
 * @param now the running image; undefined if no node has it
 * @param earlier the image to go back to; undefined if no node has it
 */
export function hasSameBase(spec: ServiceSpec, now: ApiImage | undefined, earlier: ApiImage | undefined): boolean {
  if (!now || !earlier) return false;
  const bases = now.Config?.Labels?.[BASES_LABEL];
  const earlierBases = earlier.Config?.Labels?.[BASES_LABEL];
  const isPulled = bases === undefined && !isBuiltOnNodes(imageOf(spec));
  if (isPulled) return false;
  // Different labels prove different bases. An earlier image without the label is only compared by its first layer.
  if (earlierBases !== undefined && earlierBases !== bases) return false;
  // For a database, neither comparison is proof enough: a base such as `redis:latest` keeps its name in a new version,
  // and two versions may share their first layer.
  const image = factsOf(now);
  const paths = [...image.volumes, ...mountsIn(spec).map(({ Target }) => Target)];
  if (paths.some((path) => isDatabaseAt({ spec, image }, path))) return false;
  // The Dockerfile takes no image from a registry, as with `FROM scratch`.
  if (bases === '') return true;
  return now.RootFS?.Layers?.[0] === earlier.RootFS?.Layers?.[0];
}

export function keepsImageNotice(service: string): string {
  return `${service} keeps its new image, as the old one may no longer read its data`;
}
