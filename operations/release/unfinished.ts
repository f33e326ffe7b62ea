/** Reads and writes the record of a deployment that has left something unfinished (core/swarm/releases/unfinished.ts). */
import {
  UNFINISHED_LABEL,
  unfinishedAmong,
  unfinishedConfig,
  type UnfinishedDeployment,
  withoutStep,
} from '../../core/swarm/releases/unfinished';
import { type SwarmAccess } from '../access/access';
import { ignoreNotFound } from '../access/services';

export type RecordAccess = Pick<SwarmAccess, 'onManager' | 'signal'>;

export async function readUnfinishedDeployment({
  onManager,
  signal,
}: RecordAccess): Promise<UnfinishedDeployment | undefined> {
  return unfinishedAmong(await onManager(({ api }) => api.configs({ label: [UNFINISHED_LABEL] }, { signal })));
}

/** @param change gets the stored record, and returns the new one; undefined stands for no record */
export function changeUnfinishedDeployment(
  { onManager, signal }: RecordAccess,
  change: (stored: UnfinishedDeployment | undefined) => UnfinishedDeployment | undefined,
): Promise<void> {
  return onManager(async ({ api }) => {
    const configs = await api.configs({ label: [UNFINISHED_LABEL] }, { signal });
    const stored = unfinishedAmong(configs);
    const changed = change(stored);
    if (changed === stored) return;
    if (changed) {
      const { name, data, labels } = unfinishedConfig(changed);
      await api.configCreate(name, data, labels, { signal });
    }
    await Promise.all(configs.map(({ ID }) => api.configRemove(ID, { signal }).catch(ignoreNotFound)));
  });
}

/** Removes a resource from the record, after its repair or rollback. */
export function forgetFailure(access: RecordAccess, urn: string): Promise<void> {
  return changeUnfinishedDeployment(access, (stored) => withoutStep(stored, urn));
}
