/** Tells the configs in which pulumi-swarm keeps its records from those of the user. */
import type { ApiSwarmFile } from '../../docker/types';
import { recordIn } from '../data/record';
import { guestRecordIn } from '../guests';
import { isLockConfig } from '../lock';
import { handedOverIn } from '../releases/data-images';
import { isOfHistory } from '../releases/history';
import { isUnfinishedConfig } from '../releases/unfinished';

/** True for a config that pulumi-swarm has created for itself, such as the lock, a release, or a record of data. */
export function isOwnConfig(config: Pick<ApiSwarmFile, 'Spec'>): boolean {
  return (
    isLockConfig(config) ||
    isOfHistory(config) ||
    isUnfinishedConfig(config) ||
    recordIn(config) !== undefined ||
    guestRecordIn(config) !== undefined ||
    handedOverIn(config).length > 0
  );
}
