/**
 * Reads and writes the swarm's record of the resources that have failed in a deployment, which `status` shows
 * (core/swarm/releases/unfinished.ts). The record is a config, and a config can't be changed, so a change creates a new
 * one and removes the old ones.
 */
import { type EngineApi } from '../../core/docker/engine-api';
import { type ApiSwarmFile } from '../../core/docker/types';
import { GUEST_LABEL, guestOf } from '../../core/swarm/guests';
import {
  UNFINISHED_LABEL,
  unfinishedAmong,
  unfinishedConfig,
  type UnfinishedDeployment,
  withoutStep,
} from '../../core/swarm/releases/unfinished';
import { type SwarmAccess } from '../access/access';
import { ignoreNotFound } from '../access/services';

export type RecordAccess = Pick<SwarmAccess, 'onManager' | 'signal' | 'guest'>;

export async function readUnfinishedDeployment(access: RecordAccess): Promise<UnfinishedDeployment | undefined> {
  return unfinishedAmong(await access.onManager(({ api }) => ownConfigs(api, access)));
}

/** Returns the configs with this environment's record. The swarm's owner and each guest have a record of their own. */
async function ownConfigs(api: EngineApi, { guest, signal }: RecordAccess): Promise<ApiSwarmFile[]> {
  const configs = await api.configs({ label: [UNFINISHED_LABEL] }, { signal });
  return configs.filter(({ Spec }) => guestOf(Spec) === guest);
}

/** @param change gets the stored record, and returns the new one; undefined stands for no record */
export function changeUnfinishedDeployment(
  access: RecordAccess,
  change: (stored: UnfinishedDeployment | undefined) => UnfinishedDeployment | undefined,
): Promise<void> {
  const { onManager, signal, guest } = access;
  return onManager(async ({ api }) => {
    const configs = await ownConfigs(api, access);
    const stored = unfinishedAmong(configs);
    const changed = change(stored);
    if (changed === stored) return;
    if (changed) {
      const { name, data, labels } = unfinishedConfig(changed);
      await api.configCreate(
        name,
        data,
        { ...labels, ...(guest !== undefined && { [GUEST_LABEL]: guest }) },
        { signal },
      );
    }
    await Promise.all(configs.map(({ ID }) => api.configRemove(ID, { signal }).catch(ignoreNotFound)));
  });
}

/** Removes a resource from the record, after its repair or rollback. */
export function forgetFailure(access: RecordAccess, urn: string): Promise<void> {
  return changeUnfinishedDeployment(access, (stored) => withoutStep(stored, urn));
}
