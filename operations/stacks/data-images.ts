/** Reads the images that have had data, and passes them from a removed stack to its successor (core/swarm/releases/data-images.ts). */
import { STACK_LABEL } from '../../core/compose/objects';
import { type EngineApi } from '../../core/docker/engine-api';
import { type ServiceSpec } from '../../core/docker/types';
import {
  type DataImage,
  dataImagesAmong,
  handedOverIn,
  HANDOVER_LABEL,
  handoverConfig,
} from '../../core/swarm/releases/data-images';
import { storageOf } from '../../core/swarm/services/change';
import { ignoreNotFound, stackFilter } from '../access/services';

export async function readDataImages(api: EngineApi, signal: AbortSignal): Promise<DataImage[]> {
  const [services, ...configs] = await Promise.all([
    api.services({}, { signal }),
    ...[STACK_LABEL, HANDOVER_LABEL].map((label) => api.configs({ label: [label] }, { signal })),
  ]);
  return dataImagesAmong(
    services.map(({ Spec }) => Spec),
    configs.flat(),
  );
}

/**
 * To be called before a stack is removed with its releases. The records outlast a run that ends before the successor exists.
 * @param isWanted returns true for a volume or folder that another stack may get
 */
export async function handOverDataImages(
  api: EngineApi,
  stack: string,
  isWanted: (place: string) => boolean,
  signal: AbortSignal,
): Promise<void> {
  const filter = stackFilter(stack);
  const [services, configs] = await Promise.all([api.services(filter, { signal }), api.configs(filter, { signal })]);
  const all = dataImagesAmong(
    services.map(({ Spec }) => Spec),
    configs,
  );
  // A config for each volume or folder, as they may go to several stacks.
  for (const place of new Set(all.flatMap(({ storage }) => storage).filter(isWanted))) {
    const images = new Set(all.filter(({ storage }) => storage.includes(place)).map(({ image }) => image));
    const { name, data, labels } = handoverConfig([...images].map((image) => ({ image, storage: [place] })));
    await api.configCreate(name, data, labels, { signal });
  }
}

/** Removes the records that a release with these services has made needless. */
export async function endHandovers(api: EngineApi, specs: readonly ServiceSpec[], signal: AbortSignal): Promise<void> {
  const taken = specs.flatMap(({ TaskTemplate }) => storageOf(TaskTemplate));
  if (taken.length === 0) return;
  const configs = await api.configs({ label: [HANDOVER_LABEL] }, { signal });
  const ended = configs.filter((config) =>
    handedOverIn(config).some(({ storage }) => storage.some((place) => taken.includes(place))),
  );
  await Promise.all(ended.map(({ ID }) => api.configRemove(ID, { signal }).catch(ignoreNotFound)));
}
