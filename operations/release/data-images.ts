/**
 * Reads which images have run on each volume or folder (core/swarm/releases/data-images.ts), so that a new service on
 * existing data can get the image that wrote it. A stack's services and releases show that. When the stack is removed,
 * "handover" configs in the swarm keep this knowledge for a later stack.
 */
import { STACK_LABEL } from '../../core/compose/objects';
import { type EngineApi } from '../../core/docker/engine-api';
import {
  type DataImage,
  dataImagesAmong,
  handedOverIn,
  HANDOVER_LABEL,
  handoverConfig,
} from '../../core/swarm/releases/data-images';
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
 * Records which images have run on a stack's volumes and folders. Call it before the stack and its releases are
 * removed. Like the volumes, the records stay for a later stack.
 */
export async function handOverDataImages(api: EngineApi, stack: string, signal: AbortSignal): Promise<void> {
  const filter = stackFilter(stack);
  const [services, configs] = await Promise.all([api.services(filter, { signal }), api.configs(filter, { signal })]);
  const all = dataImagesAmong(
    services.map(({ Spec }) => Spec),
    configs,
  );
  // A config for each volume or folder, as they may go to several stacks.
  for (const source of new Set(all.flatMap(({ storage }) => storage))) {
    const images = new Set(all.filter(({ storage }) => storage.includes(source)).map(({ image }) => image));
    const { name, data, labels } = handoverConfig([...images].map((image) => ({ image, storage: [source] })));
    await api.configCreate(name, data, labels, { signal });
  }
}

/**
 * Removes the records of {@link handOverDataImages} that are no longer needed.
 * @param taken volumes and folders that were deleted, or that a new release uses, such as `volume shop_data`
 */
export async function endHandovers(api: EngineApi, taken: readonly string[], signal: AbortSignal): Promise<void> {
  if (taken.length === 0) return;
  const configs = await api.configs({ label: [HANDOVER_LABEL] }, { signal });
  const ended = configs.filter((config) =>
    handedOverIn(config).some(({ storage }) => storage.some((source) => taken.includes(source))),
  );
  await Promise.all(ended.map(({ ID }) => api.configRemove(ID, { signal }).catch(ignoreNotFound)));
}
