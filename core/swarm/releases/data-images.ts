/**
 * Finds the image with which a volume or folder was last written, for a service that is new or is created again. A
 * newer image under the same tag could change the data for good, as when a renamed database starts with the next major
 * version.
 */
import { randomUUID } from 'node:crypto';
import { hasDigest, hasName } from '../../compose/image';
import type { ApiSwarmFile, ServiceSpec } from '../../docker/types';
import type { RecordConfig } from '../record-configs';
import { imageOf, storageOf } from '../specs';
import { currentRelease, historiesAmong } from './history';

/**
 * Label of a "handover": a config in which a removed stack records its images for the stack that gets its volumes. The
 * label's value is the version of the format.
 */
export const HANDOVER_LABEL = 'pulumi-swarm.data-images';
const FORMAT = '1';

export interface DataImage {
  /** With its digest. */
  image: string;
  /** The volumes and folders that it has written to, such as `volume shop_data`. */
  storage: string[];
}

/**
 * Lists the images that have written to volumes or folders, the most recent first: the images of running services, then
 * of removed stacks, then of recorded releases.
 * @param configs the swarm's configs with release histories and handovers
 */
export function dataImagesAmong(services: readonly ServiceSpec[], configs: readonly ApiSwarmFile[]): DataImage[] {
  const histories = [...historiesAmong(configs).values()];
  const newestFirst = histories
    .flatMap(({ releases }) => releases)
    .sort((one, other) => other.time.localeCompare(one.time));
  const releases = [...histories.flatMap((history) => currentRelease(history) ?? []), ...newestFirst];
  return [
    ...services.flatMap(dataImageOf),
    ...configs.toSorted((one, other) => other.Version.Index - one.Version.Index).flatMap(handedOverIn),
    ...releases.flatMap((release) => release.services).flatMap(dataImageOf),
  ];
}

/**
 * Returns the image, with its digest, that has last written to one of these volumes or folders under this tag. Returns
 * undefined if none is known.
 * @param known the result of {@link dataImagesAmong}
 */
export function lastImageOn(storage: readonly string[], tag: string, known: readonly DataImage[]): string | undefined {
  const hasWrittenThere = (candidate: DataImage): boolean => candidate.storage.some((name) => storage.includes(name));
  return known.find((candidate) => hasName(candidate.image, tag) && hasWrittenThere(candidate))?.image;
}

export function handoverConfig(images: readonly DataImage[]): RecordConfig {
  return {
    name: `${HANDOVER_LABEL}.${randomUUID().slice(0, 8)}`,
    data: Buffer.from(JSON.stringify(images)),
    labels: { [HANDOVER_LABEL]: FORMAT },
  };
}

/** Lists the images in a handover. The list is empty for any other config, and for a later format. */
export function handedOverIn({ Spec: { Labels, Data = '' } }: Pick<ApiSwarmFile, 'Spec'>): DataImage[] {
  return Labels?.[HANDOVER_LABEL] === FORMAT ? (JSON.parse(Buffer.from(Data, 'base64').toString()) as DataImage[]) : [];
}

function dataImageOf(spec: ServiceSpec): DataImage[] {
  const [image, storage] = [imageOf(spec), storageOf(spec.TaskTemplate)];
  return hasDigest(image) && storage.length > 0 ? [{ image, storage }] : [];
}
