/** Decides which services a release touches. The guard for data only checks those. */
import type { ApiService, ServiceSpec } from '../../docker/types';
import { keptMounts, withKeptMounts } from '../data/volumes/kept-mounts';
import { withoutMarks } from '../data/volumes/marks';
import { isAnyJob } from '../services/mode';
import { serviceNamed, type SwarmSnapshot } from '../snapshot';
import { isConnected, stackOf } from '../specs';
import { changeOf, updateFor } from './change';
import { replacesTasks } from './slow-stop';
import type { ReleaseObservation, WantedRelease } from './wanted';

/** Lists the running services that a release concerns: those of its stack, or else its own. */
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
  if (purpose.kind !== 'deployment') return new Set([...specs.map(({ Name }) => Name), ...unwanted]);
  const isTouched = (spec: ServiceSpec): boolean => {
    const running = serviceNamed(spec.Name, swarm);
    if (!running || restarted.includes(spec.Name)) return true;
    if (purpose.replacedNetworks.some((network) => isConnected(running, network))) return true;
    return touchesTasks(running, spec, networkNames, swarm);
  };
  // A service may have been removed by hand before it left the compose file.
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
  if (!isUp)
    return !isAnyJob(spec) || changeOf({ ...running, Spec: withoutMarks(running.Spec) }, spec, networkNames) !== 'keep';
  return (
    running.Spec.Mode.Replicated?.Replicas !== spec.Mode.Replicated?.Replicas ||
    getsNewTasks(running, spec, networkNames, snapshot)
  );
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
