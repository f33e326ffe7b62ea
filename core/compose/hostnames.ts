/**
 * Gives a task two things that a container has under docker compose. Its host name outlasts a restart, while swarm would
 * use the id of each new container. And its health check finds the service's name, which swarm only registers once that
 * check has passed (moby issue 35451).
 */
import { mapValues } from '../records';
import type { ServiceModel, StackModel } from './model';
import { networkName } from './swarm-spec';

/** A host name has at most 63 characters, and the slot of a global task is a node's id of 25. */
const LONGEST_NAME = 37;

export function withStableHostnames(model: StackModel): StackModel {
  const services = mapValues(model.services, (service, name): ServiceModel => {
    if (service.deploy.mode.endsWith('-job') || hasNameOfNode(service, model)) return service;
    return withRouteToItself({ ...service, hostname: service.hostname ?? hostnameOf(name, service) }, name);
  });
  return { ...model, services };
}

function hostnameOf(service: string, { deploy: { mode, replicas = 1 } }: ServiceModel): string {
  const name = service.replaceAll(/[_.]/g, '-').slice(0, LONGEST_NAME);
  return mode === 'global' || replicas > 1 ? `${name}-{{.Task.Slot}}` : name;
}

function hasNameOfNode({ networks }: ServiceModel, model: StackModel): boolean {
  return Object.entries(model.networks).some(([key, one]) => key in networks && networkName('', key, one) === 'host');
}

/** Docker writes the host name to /etc/hosts, so only a service with another host name needs an entry. */
function withRouteToItself(service: ServiceModel, name: string): ServiceModel {
  const { hostname, extra_hosts, healthcheck } = service;
  const isResolved = hostname === name || extra_hosts.some((entry) => entry.startsWith(`${name}:`));
  if (isResolved || !namesHost(healthcheck?.test ?? [], name)) return service;
  return { ...service, extra_hosts: [...extra_hosts, `${name}:127.0.0.1`] };
}

/** True if the words of a command have this name, as in `-h db`, `-hdb` or `http://db:80`. */
export function namesHost(command: readonly string[], name: string): boolean {
  const words = command.flatMap((part) => part.split(/[^\w.-]+/));
  return words.includes(name) || words.includes(`-h${name}`);
}
