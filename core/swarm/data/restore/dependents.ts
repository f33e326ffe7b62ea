/** Finds the services that notice when the service of a volume is paused, or gets older data. */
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

/** Lists the services that use one of `used`, also through others: by `depends_on`, or by its host name in their settings. */
export function dependentsOf(
  used: readonly ServiceSpec[],
  specs: readonly ServiceSpec[],
  stacks: readonly Stack[],
): ServiceSpec[] {
  const found = new Set(used);
  // The proxies name every service with a site, and work without them.
  const candidates = specs.filter((spec) => !isAnyJob(spec) && !isHttpsStack(stackOf(spec)));
  for (const needed of found) for (const spec of candidates) if (uses(spec, needed, stacks)) found.add(spec);
  return [...found].filter((spec) => !used.includes(spec));
}

/**
 * Lists the services that have to work after the restore of a volume: its own, their dependents, and the running services
 * beside them, which may have the host name in a file.
 */
export function servicesAround(volume: string, { services, tasks }: SwarmSnapshot, stacks: readonly Stack[]): string[] {
  const specs = services.map(({ Spec }) => Spec);
  const users = specs.filter((spec) => mounts(spec, volume));
  const beside = services
    .filter(({ ID }) => tasks.some(({ ServiceID, Status }) => ServiceID === ID && Status.State === 'running'))
    .map(({ Spec }) => Spec)
    .filter(
      (spec) =>
        !isAnyJob(spec) && users.some((user) => stackOf(user) === stackOf(spec) && hostNames(user, spec).length > 0),
    );
  return [...new Set([...users, ...dependentsOf(users, specs, stacks), ...beside])].map(({ Name }) => Name);
}

/** What `depends_on` declares counts before a name in the settings: a database is often named after its client. */
function uses(spec: ServiceSpec, needed: ServiceSpec, stacks: readonly Stack[]): boolean {
  if (isDeclaredOn(spec, needed, stacks)) return true;
  if (isDeclaredOn(needed, spec, stacks)) return false;
  return namesHost(spec, needed);
}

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
 * Returns undefined if a health check outlasts a pause of what it asks.
 * @returns `seconds`: the shortest pause that makes it fail. `retries`: how many it needs
 */
export function failureInPause(
  check: Healthcheck | undefined,
  pauseSeconds: number,
): { seconds: number; retries: number } | undefined {
  if ((check?.Test?.[0] ?? 'NONE') === 'NONE') return undefined;
  const { interval, timeout, retries } = timesOf(check);
  const seconds = retries * timeout + (retries - 1) * interval;
  // That many are also enough for a check that gives up before its timeout.
  return seconds > pauseSeconds ? undefined : { seconds, retries: Math.floor(pauseSeconds / interval) + 2 };
}
