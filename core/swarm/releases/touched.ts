/** Decides which services a release touches. The guard for data only checks those. */
import type { ApiService, ServiceSpec } from '../../docker/types';
import { keptMounts, withKeptMounts } from '../data/volumes/kept-mounts';
import { withoutMarks } from '../data/volumes/marks';
import { isAnyJob } from '../services/mode';
import type { SwarmSnapshot } from '../snapshot';
import { changeOf, updateFor } from './change';
import { replacesTasks } from './slow-stop';

/** True if a change to `spec` starts, replaces or removes a task of a service. */
export function touchesTasks(
  running: ApiService,
  spec: ServiceSpec,
  networkNames: Readonly<Record<string, string>>,
  snapshot: SwarmSnapshot,
): boolean {
  const next = updateFor(running, withKeptMounts(spec, keptMounts(running.Spec)), networkNames);
  const isUp = snapshot.tasks.some(({ ServiceID, Status }) => ServiceID === running.ID && Status.State === 'running');
  if (!isUp)
    return !isAnyJob(spec) || changeOf({ ...running, Spec: withoutMarks(running.Spec) }, spec, networkNames) !== 'keep';
  return (
    running.Spec.Mode.Replicated?.Replicas !== spec.Mode.Replicated?.Replicas || replacesTasks(running, next, snapshot)
  );
}
