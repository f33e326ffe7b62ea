/**
 * Gives a task two things that a container has under docker compose. Its host name outlasts a restart, while swarm would
 * use the id of each new container. And its health check finds the service's name, which swarm only registers once that
 * check has passed (moby issue 35451).
 */
import type { ServiceSpec } from '../../docker/types';
import { nameInStack, stackOf } from '../specs';
import { isAnyJob, isGlobal } from './mode';

/** A host name has at most 63 characters, and the slot of a global task is a node's id of 25. */
const LONGEST_NAME = 37;

const SLOT = '{{.Task.Slot}}';

/**
 * Adds the default host name to a service that declares none.
 * @param isWanted the stack's `stableHostnames`. By default, a service with Docker's socket keeps the id of its container
 * as its host name, as programs such as Portainer's agent look themselves up by it
 */
export function withStableHostname(spec: ServiceSpec, isWanted = !hasDockerSocket(spec)): ServiceSpec {
  const isOnHost = spec.TaskTemplate.Networks?.some(({ Target }) => Target === 'host');
  if (!isWanted || isOnHost || isAnyJob(spec)) return spec;
  return withRouteToItself(withContainer(spec, { Hostname: hostnameOf(spec) ?? defaultHostname(spec) }));
}

/**
 * Returns `db.task1` for the only replica of `db`, and `web-1`, `web-2` for several of `web`, as templates.
 *
 * Docker's DNS resolves a host name to its task. So the host name `db` would give the name `db` a second address, which
 * dies with the task, and which nginx keeps using. With the dot, DNS only learns `db.task1`, while the task's own
 * /etc/hosts has `db` too (moby, buildEndpointDNSNames and makeHostsRecs).
 */
export function defaultHostname(spec: ServiceSpec): string {
  const hasSeveral = isGlobal(spec.Mode) || (spec.Mode.Replicated?.Replicas ?? 1) > 1;
  return hasSeveral ? `${baseOf(spec)}-${SLOT}` : `${baseOf(spec)}.task${SLOT}`;
}

/**
 * Returns a declared service with the host name that its running tasks have got without asking, so that they can stay.
 * For example, `web.task1` stays when a second replica is added, which becomes `web.task2`.
 */
export function withHostnameOf(running: ServiceSpec, spec: ServiceSpec): ServiceSpec {
  const given = hasGivenHostname(running) ? hostnameOf(running) : undefined;
  const named = withContainer(spec, { Hostname: hostnameOf(spec) ?? given });
  return hostsOf(running).includes(routeOf(spec)) ? withRouteToItself(named) : named;
}

/** Returns a running service as its compose file declares it: without a host name that a deployment would add. */
export function withoutDefaultHostname(spec: ServiceSpec): ServiceSpec {
  const unnamed = withContainer(spec, { Hostname: undefined });
  return hostnameOf(withStableHostname(unnamed)) === hostnameOf(spec) ? unnamed : spec;
}

export function hostnameOf({ TaskTemplate }: ServiceSpec): string | undefined {
  return TaskTemplate.ContainerSpec?.Hostname;
}

function hasGivenHostname(spec: ServiceSpec): boolean {
  const [hostname, base] = [hostnameOf(spec), baseOf(spec)];
  // 0.5.0 named a single task after its service. `my-db` for `my_db` does no harm, as it isn't the service's name.
  if (hostname === base) return base !== keyOf(spec);
  return hostname === `${base}-${SLOT}` || hostname === `${base}.task${SLOT}`;
}

/** Docker writes the host name to /etc/hosts, also without its domain. So only a service with another host name needs an entry. */
function withRouteToItself(spec: ServiceSpec): ServiceSpec {
  const name = keyOf(spec);
  const check = spec.TaskTemplate.ContainerSpec?.Healthcheck?.Test ?? [];
  const isResolved = isOwnName(name, hostnameOf(spec)) || namesHost(hostsOf(spec), name);
  if (isResolved || !namesHost(check, name)) return spec;
  return withContainer(spec, { Hosts: [...hostsOf(spec), routeOf(spec)] });
}

/** True if a task with this host name resolves `name` to itself. */
export function isOwnName(name: string, hostname = ''): boolean {
  return hostname === name || hostname.startsWith(`${name}.`);
}

/** True if the words of a command have this name, as in `-h db`, `-hdb` or `http://db:80`. */
export function namesHost(command: readonly string[], name: string): boolean {
  const words = command.flatMap((part) => part.split(/[^\w.-]+/));
  return words.includes(name) || words.includes(`-h${name}`);
}

function keyOf(spec: ServiceSpec): string {
  return nameInStack(stackOf(spec) ?? '', spec);
}

function baseOf(spec: ServiceSpec): string {
  return keyOf(spec).replaceAll(/[_.]/g, '-').slice(0, LONGEST_NAME);
}

function routeOf(spec: ServiceSpec): string {
  return `127.0.0.1 ${keyOf(spec)}`;
}

function hostsOf({ TaskTemplate }: ServiceSpec): string[] {
  return TaskTemplate.ContainerSpec?.Hosts ?? [];
}

function hasDockerSocket({ TaskTemplate }: ServiceSpec): boolean {
  return TaskTemplate.ContainerSpec?.Mounts?.some(({ Source }) => Source?.endsWith('/docker.sock')) ?? false;
}

function withContainer(spec: ServiceSpec, change: { Hostname?: string; Hosts?: string[] }): ServiceSpec {
  const { ContainerSpec } = spec.TaskTemplate;
  if (!ContainerSpec) return spec;
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec: { ...ContainerSpec, ...change } } };
}
