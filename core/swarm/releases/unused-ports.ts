/**
 * Decides which published ports need not answer when a release is judged. Compose files often publish a port just in
 * case, as for a debugger. So a port is optional if the firewall closes it to other machines, and it has never
 * answered.
 */
import type { ServiceSpec } from '../../docker/types';
import { portName, type PortRules, runningPorts, type ServicePort, sourcesOf } from '../../hosts/published-ports';
import type { Listener } from '../causes/route';
import type { Release } from './history';

/** Returns `8080/tcp`, or `shop_web:80/tcp` if swarm chooses the number. */
export function portId(port: ServicePort): string {
  return port.published === undefined ? `${port.service}:${port.target}/${port.protocol}` : portName(port);
}

/** True if `ids` has the port. A running port whose number swarm has chosen also matches its id without that number. */
export function isAmong(port: ServicePort, ids: readonly string[]): boolean {
  return ids.includes(portId(port)) || ids.includes(portId({ ...port, published: undefined }));
}

export function tcpPortsOf(specs: readonly ServiceSpec[]): ServicePort[] {
  return runningPorts(specs.map((Spec) => ({ Spec }))).filter(({ protocol }) => protocol === 'tcp');
}

/** Lists the ids of a service's published ports on which its task listens. */
export function answeringPorts(spec: ServiceSpec, listeners: readonly Listener[]): string[] {
  return tcpPortsOf([spec])
    .filter(({ target }) => listeners.some(({ port, isLoopback }) => port === target && !isLoopback))
    .map(portId);
}

/**
 * Leaves out the ports that are known to have answered up to a release: those that it has published, and hasn't listed
 * in `unusedPorts` as silent. Nothing is known without a release, or if its version didn't write that list.
 */
export function neverAnswered(ports: readonly ServicePort[], release: Release | undefined): ServicePort[] {
  if (!release?.unusedPorts) return [...ports];
  const { services, unusedPorts } = release;
  const released = tcpPortsOf(services).map(portId);
  const hasAnswered = (port: ServicePort): boolean => isAmong(port, released) && !isAmong(port, unusedPorts);
  return ports.filter((port) => !hasAnswered(port));
}

/** Lists the ids of the ports that need not answer in the release after `current`. */
export function optionalPorts(
  ports: readonly ServicePort[],
  rules: PortRules | undefined,
  current: Release | undefined,
): string[] {
  const closed = ports.filter((port) => sourcesOf(port, rules).length === 0);
  return neverAnswered(closed, current).map(portId);
}
