/**
 * The one rule for going back, after a failure or by `rollback`: a service with data that hasn't failed doesn't get an
 * older base image. The newer program may have converted the data, as Redis 8 does with the files of Redis 7.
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

/** Returns the earlier specs of services. The spec of a renamed service is found by its volumes, and gets the new name. */
export function earlierSpecsOf(specs: readonly ServiceSpec[], earlier: readonly ServiceSpec[]): ServiceSpec[] {
  const gone = earlier.filter((old) => !specs.some(({ Name }) => Name === old.Name));
  return specs.flatMap((spec) => {
    const old = earlier.find(({ Name }) => Name === spec.Name) ?? gone.find((one) => sharesStorage(one, spec));
    return old ? [{ ...old, Name: spec.Name }] : [];
  });
}

/**
 * True if two images of a service differ only in the project's own code. An image that is pulled is its own base.
 * @param now undefined if no node has the image, as for `earlier`
 */
export function hasSameBase(spec: ServiceSpec, now: ApiImage | undefined, earlier: ApiImage | undefined): boolean {
  if (!now || !earlier) return false;
  const bases = now.Config?.Labels?.[BASES_LABEL];
  const earlierBases = earlier.Config?.Labels?.[BASES_LABEL];
  const isPulled = bases === undefined && !isBuiltOnNodes(imageOf(spec));
  if (isPulled) return false;
  // An earlier image without the label can only be compared by its first layer.
  if (earlierBases !== undefined && earlierBases !== bases) return false;
  // A tag such as `redis:latest` keeps its name, and two versions of a database may share their first layer.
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
