/**
 * Finds updates for which a service has to be stopped first, because its published ports change, as from 8080 to 8081.
 *
 * Docker can't change a service's ports in the routing mesh while an old task runs. It adds the service's address again
 * for the new ports, fails, and removes all ports with the last old task: they then answer on no node (moby issue
 * 41364).
 */
import type { PortModel } from '../../compose/model';
import type { ServiceSpec } from '../../docker/types';
import { runningPorts } from '../../hosts/published-ports';

/**
 * True if the ports in the routing mesh change, and a rolling update would run an old and a new task at the same time.
 * Only a single replica that is updated with stop-first is safe.
 */
export function breaksMeshPorts(from: ServiceSpec, to: ServiceSpec): boolean {
  if (!replacesMeshPorts(runningPorts([{ Spec: from }]), runningPorts([{ Spec: to }]))) return false;
  const hasOneTask = [from, to].every(({ Mode }) => Mode.Replicated && (Mode.Replicated.Replicas ?? 1) <= 1);
  const startsFirst = [to.UpdateConfig, to.RollbackConfig].some((config) => config?.Order === 'start-first');
  return !hasOneTask || startsFirst;
}

/** True if a service has ports in the routing mesh before and after a change, and they differ. */
export function replacesMeshPorts(from: readonly PortModel[], to: readonly PortModel[]): boolean {
  const [before, after] = [meshPortsAmong(from), meshPortsAmong(to)];
  return before !== '' && after !== '' && before !== after;
}

function meshPortsAmong(ports: readonly PortModel[]): string {
  return ports
    .filter(({ mode }) => mode !== 'host')
    .map(({ published = 0, target, protocol }) => `${published}:${target}/${protocol}`)
    .sort()
    .join();
}
