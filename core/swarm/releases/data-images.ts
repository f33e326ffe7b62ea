/**
 * Finds the image with which a volume or folder was last written, for a service that is new or is created again. A newer image
 * under the same tag could change the data for good, as when a renamed database starts with the next major version.
 */
import { randomUUID } from 'node:crypto';
import { hasName } from '../../compose/image';
import type { ApiSwarmFile, ServiceSpec } from '../../docker/types';
import type { RecordConfig } from '../record-configs';
import { imageOf, storageOf } from '../specs';
import { currentRelease, historiesAmong } from './history';

/** Label of the config in which a removed stack leaves its images to its successor; its value is the version of the format. */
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

/** Returns undefined if no image with this tag is known to have written to one of the volumes or folders. */
export function lastImageOn(storage: readonly string[], tag: string, known: readonly DataImage[]): string | undefined {
  return known.find((one) => hasName(one.image, tag) && one.storage.some((place) => storage.includes(place)))?.image;
}

export function handoverConfig(images: readonly DataImage[]): RecordConfig {
  return {
    name: `${HANDOVER_LABEL}.${randomUUID().slice(0, 8)}`,
    data: Buffer.from(JSON.stringify(images)),
    labels: { [HANDOVER_LABEL]: FORMAT },
  };
}

/** Returns nothing for another config, and for a later format. */
export function handedOverIn({ Spec: { Labels, Data = '' } }: Pick<ApiSwarmFile, 'Spec'>): DataImage[] {
  return Labels?.[HANDOVER_LABEL] === FORMAT ? (JSON.parse(Buffer.from(Data, 'base64').toString()) as DataImage[]) : [];
}

function dataImageOf(spec: ServiceSpec): DataImage[] {
  const [image, storage] = [imageOf(spec), storageOf(spec.TaskTemplate)];
  return image.includes('@') && storage.length > 0 ? [{ image, storage }] : [];
}
