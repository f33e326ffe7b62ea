/** Settings that can change while the swarm runs, and their names in the Engine API. */
import { isDeepStrictEqual } from 'node:util';
import { type SwarmSpec } from '../../core/docker/types';
import { clusterSpec } from '../../core/settings/cluster';
import { defaultsOf } from '../../core/settings/definition';
import { type ClusterSpec } from '../../core/settings/values';
import { type Existing, type PreviewInputs, type WithUnknowns } from '../protocol/resource';
import { UNKNOWN } from '../protocol/values';
import { type ClusterInputs, type ClusterOutputs } from './properties';

const DEFAULTS: Required<ClusterSpec> = defaultsOf(clusterSpec);

const NANOSECONDS = 1e9;
const HOUR_SECONDS = 3600;

/**
 * Returns the settings that a run sets: the declared ones, and the defaults of those that were declared before. All
 * others stay as they are in the swarm.
 */
export function settingsToApply(declared: ClusterSpec = {}, formerly: ClusterSpec = {}): ClusterSpec {
  const named = (spec: ClusterSpec): [string, unknown][] =>
    Object.entries(spec).filter(([, value]: [string, unknown]) => value !== undefined);
  const defaults = named(formerly).map(([key]) => [key, DEFAULTS[key as keyof ClusterSpec]]);
  return Object.fromEntries([...defaults, ...named(declared)]) as ClusterSpec;
}

/** Returns all settings after a run, as far as they are known before it. A swarm that isn't in the state is taken for new. */
export function expectedSpec(
  declared: PreviewInputs<ClusterInputs>['spec'],
  old?: Existing<ClusterInputs, ClusterOutputs>,
): WithUnknowns<Required<ClusterSpec>> {
  if (declared === UNKNOWN) return UNKNOWN;
  const found = old?.outputs.spec ?? DEFAULTS;
  return { ...found, ...settingsToApply(declared as ClusterSpec | undefined, old?.inputs.spec) };
}

/** Returns the settings of a running swarm. */
export function fromApi(spec: SwarmSpec): Required<ClusterSpec> {
  return {
    autolock: spec.EncryptionConfig?.AutoLockManagers ?? DEFAULTS.autolock,
    taskHistoryLimit: spec.Orchestration?.TaskHistoryRetentionLimit ?? DEFAULTS.taskHistoryLimit,
    heartbeatPeriodSeconds: (spec.Dispatcher?.HeartbeatPeriod ?? 5 * NANOSECONDS) / NANOSECONDS,
    certificateExpiryHours:
      (spec.CAConfig?.NodeCertExpiry ?? DEFAULTS.certificateExpiryHours * HOUR_SECONDS * NANOSECONDS) /
      (HOUR_SECONDS * NANOSECONDS),
    snapshotInterval: spec.Raft?.SnapshotInterval ?? DEFAULTS.snapshotInterval,
  };
}

/** Returns the complete spec to send to the Engine API; undefined if the swarm has these settings already. */
export function swarmSpec(current: SwarmSpec, wanted: ClusterSpec): SwarmSpec | undefined {
  const found = fromApi(current);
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
