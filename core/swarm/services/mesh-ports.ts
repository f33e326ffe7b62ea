/**
 * Docker can't change a service's ports in the routing mesh while an old task runs. It adds the service's address again for
 * the new ports, fails, and removes all ports with the last old task: they then answer on no node (moby issue 41364).
 */
import type { ServiceSpec } from '../../docker/types';

/** True if all old tasks have to stop before the first new one starts, as the ports in the routing mesh change. */
export function breaksMeshPorts(from: ServiceSpec, to: ServiceSpec): boolean {
  const [before, after] = [meshPortsOf(from), meshPortsOf(to)];
  if (before === '' || after === '' || before === after) return false;
  const hasOneTask = [from, to].every(({ Mode }) => Mode.Replicated && (Mode.Replicated.Replicas ?? 1) <= 1);
  const startsFirst = [to.UpdateConfig, to.RollbackConfig].some((config) => config?.Order === 'start-first');
  return !hasOneTask || startsFirst;
}

function meshPortsOf({ EndpointSpec }: ServiceSpec): string {
  return (EndpointSpec?.Ports ?? [])
    .filter(({ PublishMode }) => PublishMode !== 'host')
    .map(({ PublishedPort = 0, TargetPort, Protocol }) => `${PublishedPort}:${TargetPort}/${Protocol}`)
    .sort()
    .join();
}
