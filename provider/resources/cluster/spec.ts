/** Settings that can change while the swarm runs, and their names in the Engine API. */
import { isDeepStrictEqual } from 'node:util';
import { type SwarmSpec } from '../../../core/docker/types';
import { type ClusterSpec } from '../../../core/settings/values';
import { UNKNOWN } from '../../../core/state/values';
import { CLUSTER_DEFAULTS, NANOSECONDS, HOUR_SECONDS, clusterSpecFromApi } from '../../../core/swarm/cluster-settings';
import { type Existing, type PreviewInputs, type WithUnknowns } from '../../protocol/resource';
import { type ClusterInputs, type ClusterOutputs } from './properties';

/**
 * Returns the declared settings, plus the default of each setting that was removed from the declaration. Settings that
 * were never declared stay as they are in the swarm.
 */
export function settingsToApply(declared: ClusterSpec = {}, formerly: ClusterSpec = {}): ClusterSpec {
  const named = (spec: ClusterSpec): [string, unknown][] =>
    Object.entries(spec).filter(([, value]: [string, unknown]) => value !== undefined);
  const defaults = named(formerly).map(([key]) => [key, CLUSTER_DEFAULTS[key as keyof ClusterSpec]]);
  return Object.fromEntries([...defaults, ...named(declared)]) as ClusterSpec;
}

/** Predicts all settings after the run. A swarm that isn't in the state is assumed to have the defaults. */
export function expectedSpec(
  declared: PreviewInputs<ClusterInputs>['spec'],
  old?: Existing<ClusterInputs, ClusterOutputs>,
): WithUnknowns<Required<ClusterSpec>> {
  if (declared === UNKNOWN) return UNKNOWN;
  const found = old?.outputs.spec ?? CLUSTER_DEFAULTS;
  return { ...found, ...settingsToApply(declared as ClusterSpec | undefined, old?.inputs.spec) };
}

/** Returns the complete spec to send to the Engine API; undefined if the swarm has these settings already. */
export function swarmSpec(current: SwarmSpec, wanted: ClusterSpec): SwarmSpec | undefined {
  const found = clusterSpecFromApi(current);
  if (isDeepStrictEqual(found, { ...found, ...wanted })) return undefined;
  const { EncryptionConfig, Orchestration, Dispatcher, CAConfig, Raft } = current;
  const all = { ...found, ...wanted };
  return {
    ...current,
    EncryptionConfig: { ...EncryptionConfig, AutoLockManagers: all.autolock },
    Orchestration: { ...Orchestration, TaskHistoryRetentionLimit: all.taskHistoryLimit },
    // Durations that were set by hand needn't be whole seconds or hours.
    Dispatcher: { ...Dispatcher, HeartbeatPeriod: Math.round(all.heartbeatPeriodSeconds * NANOSECONDS) },
    CAConfig: { ...CAConfig, NodeCertExpiry: Math.round(all.certificateExpiryHours * HOUR_SECONDS * NANOSECONDS) },
    Raft: { ...Raft, SnapshotInterval: all.snapshotInterval },
  };
}
