/** Reads and writes the records of a swarm's guests (core/swarm/guests.ts). */
import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import {
  GUEST_RECORD_LABEL,
  guestConfig,
  type GuestRecord,
  guestRecordIn,
  guestRecordsAmong,
  isSameApplication,
} from '../../core/swarm/guests';
import type { SwarmAccess } from '../access/access';
import { ignoreNotFound } from '../access/services';

type RecordAccess = Pick<SwarmAccess, 'onManager' | 'signal'>;

export async function readGuestRecords({ onManager, signal }: RecordAccess): Promise<GuestRecord[]> {
  return guestRecordsAmong(await onManager(({ api }) => api.configs({ label: [GUEST_RECORD_LABEL] }, { signal })));
}

/**
 * Creates a config with the record, unless an equal one exists, and then removes the application's other configs.
 * @param record undefined to remove the application's record
 */
export function storeGuestRecord(
  application: Pick<GuestRecord, 'guest' | 'application'>,
  record: GuestRecord | undefined,
  { onManager, signal }: RecordAccess,
): Promise<void> {
  return onManager(async ({ api }) => {
    const configs = await api.configs({ label: [GUEST_RECORD_LABEL] }, { signal });
    const own = configs.filter((config) => {
      const stored = guestRecordIn(config);
      return stored !== undefined && isSameApplication(stored, application);
    });
    const same = own.find((config) => isDeepStrictEqual(guestRecordIn(config), record));
    if (record && !same) {
      const { name, data, labels } = guestConfig(record, randomUUID().slice(0, 8));
      await api.configCreate(name, data, labels, { signal });
    }
    for (const { ID } of own.filter((config) => config !== same))
      await api.configRemove(ID, { signal }).catch(ignoreNotFound);
  });
}
