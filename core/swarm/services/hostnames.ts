/**
 * Gives a task two things that a container has under docker compose:
 *
 * - A host name that outlasts a restart, such as `db.task1`. Swarm would use the id of each new container.
 * - Its service's name in /etc/hosts, if its health check uses that name, as in `pg_isready -h db`. Swarm only
 *   registers the name in DNS once that check has passed (moby issue 35451).
 */
import type { ServiceSpec } from '../../docker/types';
import { nameInStack, stackOf } from '../specs';
import { isAnyJob, isGlobal } from './mode';

/** A host name has at most 63 characters, and the slot of a global task is a node's id of 25. */
const LONGEST_NAME = 37;

const SLOT = '{{.Task.Slot}}';

/**
 * Adds the default host name to a service that declares none, and the hosts entry if its health check needs one. Leaves
 * jobs and services on the host's network alone.
 * @param isWanted the stack's `stableHostnames`. By default, a service with Docker's socket keeps the id of its
 * container as its host name, as programs such as Portainer's agent look themselves up by it
 */
export function withStableHostname(spec: ServiceSpec, isWanted = !hasDockerSocket(spec)): ServiceSpec {
  const isOnHost = spec.TaskTemplate.Networks?.some(({ Target }) => Target === 'host');
  if (!isWanted || isOnHost || isAnyJob(spec)) return spec;
  return withHostsEntry(withContainer(spec, { Hostname: hostnameOf(spec) ?? defaultHostname(spec) }));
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
  return hasSeveral ? `${hostnameBaseOf(spec)}-${SLOT}` : `${hostnameBaseOf(spec)}.task${SLOT}`;
}

/**
 * Copies the default host name and the hosts entry of a running service to its new `spec`, so that its tasks needn't be
 * replaced. For example, `web.task1` stays when a second replica is added, which becomes `web.task2`. A host name that
 * `spec` declares wins.
 */
export function withHostnameOf(running: ServiceSpec, spec: ServiceSpec): ServiceSpec {
  const runningDefault = hasDefaultHostname(running) ? hostnameOf(running) : undefined;
  const named = withContainer(spec, { Hostname: hostnameOf(spec) ?? runningDefault });
  return hostsOf(running).includes(hostsEntryOf(spec)) ? withHostsEntry(named) : named;
}

/** Returns a running service as its compose file declares it: without a host name that a deployment would add. */
export function withoutDefaultHostname(spec: ServiceSpec): ServiceSpec {
  const unnamed = withContainer(spec, { Hostname: undefined });
  return hostnameOf(withStableHostname(unnamed)) === hostnameOf(spec) ? unnamed : spec;
}

export function hostnameOf({ TaskTemplate }: ServiceSpec): string | undefined {
  return TaskTemplate.ContainerSpec?.Hostname;
}

/** True if the host name is one that this or an earlier version of pulumi-swarm adds by default. */
function hasDefaultHostname(spec: ServiceSpec): boolean {
  const [hostname, base] = [hostnameOf(spec), hostnameBaseOf(spec)];
  // Version 0.5.0 named a single task after its service. That is only kept if the two names differ, as `my-db` and
  // `my_db` do: the host name `db` for the service `db` is harmful (see defaultHostname).
  if (hostname === base) return base !== composeNameOf(spec);
  return hostname === `${base}-${SLOT}` || hostname === `${base}.task${SLOT}`;
}

/**
 * Adds `127.0.0.1 db` to the hosts of the service `db` if its health check uses that name. Not needed with a host name
 * such as `db.task1`, which Docker writes to /etc/hosts also without its domain.
 */
function withHostsEntry(spec: ServiceSpec): ServiceSpec {
  const name = composeNameOf(spec);
  const check = spec.TaskTemplate.ContainerSpec?.Healthcheck?.Test ?? [];
  const isResolved = isOwnName(name, hostnameOf(spec)) || namesHost(hostsOf(spec), name);
  if (isResolved || !namesHost(check, name)) return spec;
  return withContainer(spec, { Hosts: [...hostsOf(spec), hostsEntryOf(spec)] });
}

/** True if a task with this host name resolves `name` to itself. */
export function isOwnName(name: string, hostname = ''): boolean {
  return hostname === name || hostname.startsWith(`${name}.`);
}

/** True if the words of a command have this name, as in `-h db`, `-hdb` or `http://db:80`. */
export function namesHost(command: readonly string[], name: string): boolean {
  const words = command.flatMap((argument) => argument.split(/[^\w.-]+/));
  return words.includes(name) || words.includes(`-h${name}`);
}

function composeNameOf(spec: ServiceSpec): string {
  return nameInStack(stackOf(spec) ?? '', spec);
}

function hostnameBaseOf(spec: ServiceSpec): string {
  return composeNameOf(spec).replaceAll(/[_.]/g, '-').slice(0, LONGEST_NAME);
}

function hostsEntryOf(spec: ServiceSpec): string {
  return `127.0.0.1 ${composeNameOf(spec)}`;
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
