/** Decides which services a release touches. Only their data is checked before the release. */
import type { ApiService, ServiceSpec } from '../../docker/types';
import { keptMounts, withKeptMounts } from '../data/volumes/kept-mounts';
import { withoutMarks } from '../data/volumes/marks';
import { isAnyJob } from '../services/mode';
import { serviceNamed, type SwarmSnapshot } from '../snapshot';
import { stackOf } from '../specs';
import { changeOf, updateFor } from './change';
import { replacesTasks } from './slow-stop';
import type { ReleaseObservation, WantedRelease } from './wanted';

/**
 * Lists the running services of the release's stack. For a release without a stack, lists the services that it names.
 */
export function runningSpecsOf({ stack, specs }: WantedRelease, { services }: SwarmSnapshot): ServiceSpec[] {
  const running = services.map(({ Spec }) => Spec);
  if (stack === undefined) return running.filter(({ Name }) => specs.some((spec) => spec.Name === Name));
  return running.filter((spec) => stackOf(spec) === stack);
}

/**
 * Names the services whose tasks a release starts, replaces or removes.
 * @param recorded names of the services in the record of the stack's data
 */
export function touchedBy(
  { purpose, specs, unwanted, restarted }: WantedRelease,
  { swarm, networkNames }: Pick<ReleaseObservation, 'swarm' | 'networkNames'>,
  recorded: readonly string[],
): Set<string> {
  // A rollback or a restart only lists the services that it changes.
  if (purpose.kind !== 'deployment') return new Set([...specs.map(({ Name }) => Name), ...unwanted]);
  const isTouched = (spec: ServiceSpec): boolean => {
    const running = serviceNamed(spec.Name, swarm);
    if (!running || restarted.includes(spec.Name)) return true;
    return touchesTasks(running, spec, networkNames, swarm);
  };
  // A recorded service that has left the compose file counts too, even if it was removed from the swarm by hand.
  const gone = recorded.filter((service) => !specs.some(({ Name }) => Name === service));
  return new Set([...specs.filter(isTouched).map(({ Name }) => Name), ...unwanted, ...gone]);
}

/** True if a change to `spec` starts, replaces or removes a task of a service. */
function touchesTasks(
  running: ApiService,
  spec: ServiceSpec,
  networkNames: Readonly<Record<string, string>>,
  snapshot: SwarmSnapshot,
): boolean {
  const isUp = snapshot.tasks.some(({ ServiceID, Status }) => ServiceID === running.ID && Status.State === 'running');
  if (!isUp) {
    // A service without a running task always counts, but a job only if it changes, as it then runs again.
    if (!isAnyJob(spec)) return true;
    // `spec` doesn't have the pin and mounts for the job's data yet, so the running job is compared without them too.
    return changeOf({ ...running, Spec: withoutMarks(running.Spec) }, spec, networkNames) !== 'keep';
  }
  const isScaled = running.Spec.Mode.Replicated?.Replicas !== spec.Mode.Replicated?.Replicas;
  return isScaled || getsNewTasks(running, spec, networkNames, snapshot);
}

/** True if a change to the declared `spec` replaces a task that runs. */
export function getsNewTasks(
  running: ApiService,
  spec: ServiceSpec,
  networkNames: Readonly<Record<string, string>>,
  snapshot: SwarmSnapshot,
): boolean {
  const next = updateFor(running, withKeptMounts(spec, keptMounts(running.Spec)), networkNames);
  return replacesTasks(running, next, snapshot);
}
