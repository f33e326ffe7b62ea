/**
 * Finds the services that depend on a service with data, such as the clients of a database. They notice when a backup
 * pauses that service, or a restore gives it older data.
 */
import { type StackModel } from '../../../compose/model';
import { type Healthcheck } from '../../../docker/machine-types';
import { type ServiceSpec } from '../../../docker/types';
import { isHttpsStack } from '../../../https/sites';
import { timesOf } from '../../services/health-checks';
import { isAnyJob } from '../../services/mode';
import type { SwarmSnapshot } from '../../snapshot';
import { stackOf } from '../../specs';
import { mounts } from '../volumes/local';

interface Stack {
  name: string;
  model?: StackModel;
}

/**
 * Lists the services that use one of `used`, also through others: by `depends_on`, or by its host name in their
 * settings.
 */
export function dependentsOf(
  used: readonly ServiceSpec[],
  specs: readonly ServiceSpec[],
  stacks: readonly Stack[],
): ServiceSpec[] {
  const reached = new Set(used);
  // Leaves out the HTTPS proxies: their settings name every service with a site, but they work without those services.
  const candidates = specs.filter((spec) => !isAnyJob(spec) && !isHttpsStack(stackOf(spec)));
  // The loop also visits the services that it adds.
  for (const needed of reached) for (const spec of candidates) if (uses(spec, needed, stacks)) reached.add(spec);
  return [...reached].filter((spec) => !used.includes(spec));
}

/**
 * Names the services that have to work after the restore of a volume: the services that mount it, their dependents, and
 * their running neighbours. A neighbour is in the same stack and network, so it may be a client that has the host name
 * in a file.
 */
export function servicesAround(volume: string, { services, tasks }: SwarmSnapshot, stacks: readonly Stack[]): string[] {
  const specs = services.map(({ Spec }) => Spec);
  const users = specs.filter((spec) => mounts(spec, volume));
  const isNeighbour = (spec: ServiceSpec): boolean =>
    users.some((user) => stackOf(user) === stackOf(spec) && hostNames(user, spec).length > 0);
  const neighbours = services
    .filter(({ ID }) => tasks.some(({ ServiceID, Status }) => ServiceID === ID && Status.State === 'running'))
    .map(({ Spec }) => Spec)
    .filter((spec) => !isAnyJob(spec) && isNeighbour(spec));
  return [...new Set([...users, ...dependentsOf(users, specs, stacks), ...neighbours])].map(({ Name }) => Name);
}

/**
 * True if `spec` depends on `needed`. A `depends_on` in either direction decides. Only without one does a host name in
 * the settings count, as it can mislead: a database's settings often have the name of its client, as in
 * `POSTGRES_DB=web`.
 */
function uses(spec: ServiceSpec, needed: ServiceSpec, stacks: readonly Stack[]): boolean {
  if (isDeclaredOn(spec, needed, stacks)) return true;
  if (isDeclaredOn(needed, spec, stacks)) return false;
  return namesHost(spec, needed);
}

/** True if `spec` lists `needed` under `depends_on`. */
function isDeclaredOn(spec: ServiceSpec, needed: ServiceSpec, stacks: readonly Stack[]): boolean {
  const { name = '', model } = stacks.find((stack) => stack.name === stackOf(spec)) ?? {};
  const needs = model?.services[spec.Name.slice(name.length + 1)]?.depends_on ?? {};
  return Object.keys(needs).some((key) => `${name}_${key}` === needed.Name);
}

/** True if the variables, command or health check of a service have a host name of `needed`. */
export function namesHost(spec: ServiceSpec, needed: ServiceSpec): boolean {
  const { Env = [], Command = [], Args = [], Healthcheck } = spec.TaskTemplate.ContainerSpec ?? {};
  const words = [...Env, ...Command, ...Args, ...(Healthcheck?.Test ?? [])].flatMap((text) => text.split(/[^\w.-]+/));
  return hostNames(needed, spec).some((name) => words.includes(name));
}

/** Lists the names by which `client` reaches `server`. */
function hostNames(server: ServiceSpec, client: ServiceSpec): string[] {
  return (server.TaskTemplate.Networks ?? [])
    .filter(({ Target }) => client.TaskTemplate.Networks?.some((network) => network.Target === Target))
    .flatMap(({ Aliases = [] }) => [server.Name, ...Aliases]);
}

/**
 * Works out whether a client's health check fails while a backup pauses the database that the check asks. Returns
 * undefined if the check outlasts the pause.
 * @returns `seconds`: the shortest pause that makes the check fail. `retries`: the setting with which it would outlast
 * the pause
 */
export function failureInPause(
  check: Healthcheck | undefined,
  pauseSeconds: number,
): { seconds: number; retries: number } | undefined {
  if ((check?.Test?.[0] ?? 'NONE') === 'NONE') return undefined;
  const { interval, timeout, retries } = timesOf(check);
  const seconds = retries * timeout + (retries - 1) * interval;
  // The suggested retries count only the intervals, so they are also enough for a check that fails before its timeout.
  return seconds > pauseSeconds ? undefined : { seconds, retries: Math.floor(pauseSeconds / interval) + 2 };
}
