/**
 * The record of a stack's data. It is a config of the swarm, so that every command and checkout sees it. The state has
 * a copy, which outlives the swarm.
 */
import { randomUUID } from 'node:crypto';
import type { ApiSwarmFile } from '../../docker/types';
import type { StackBackup } from '../../settings/values';
import { pack, type RecordConfig, unpack } from '../record-configs';
import type { Place } from './places';
import type { VolumePolicies } from './volumes/local';

/** Label of a config with a record; its value is the version of the format. */
export const DATA_LABEL = 'pulumi-swarm.data';

/** The data that a service has at one path. */
export interface DataEntry extends Place {
  service: string;
  /** In the container. */
  path: string;
  /** The image that writes it. */
  image: string;
  /** True if the image names the path, so that its program looks for the data there. */
  isOfImage?: true;
  /** The nodes that have the data. Empty if they are unknown. */
  nodes: { id: string; name: string }[];
  /** True if the volume has got a marker on these nodes (places.ts). */
  isMarked?: true;
  /** True if the place had files when the entry was written. */
  hadFiles?: true;
}

export interface DataRecord {
  stack: string;
  /**
   * As of the last deployment. An image's `VOLUME` that the setting `mounts` gives up counts as a disposable volume.
   */
  policies?: VolumePolicies;
  /** As of the last deployment. Only the stacks of applications have it. */
  backup?: StackBackup;
  entries: DataEntry[];
  /**
   * By node id, the digest of the node's list of volumes to back up (backup-notes.ts). The copy in the state lacks it.
   */
  backupNotes?: Readonly<Record<string, string>>;
}

/** The config lacks the stack's label, so that it stays after a `docker stack rm`, like the volumes. */
export function recordConfig(record: DataRecord): RecordConfig {
  return {
    name: `${DATA_LABEL}.${randomUUID().slice(0, 8)}`,
    ...pack(DATA_LABEL, record),
  };
}

/** Returns undefined for another config, and for a later format. */
export function recordIn(config: Pick<ApiSwarmFile, 'Spec'>): DataRecord | undefined {
  return unpack(DATA_LABEL, config) as DataRecord | undefined;
}

/** Returns the newest record of each stack. */
export function recordsAmong(configs: readonly ApiSwarmFile[]): Map<string, DataRecord> {
  const oldestFirst = configs.toSorted((one, other) => one.Version.Index - other.Version.Index);
  return new Map(oldestFirst.flatMap((config) => recordIn(config) ?? []).map((record) => [record.stack, record]));
}
