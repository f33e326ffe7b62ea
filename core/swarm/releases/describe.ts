/**
 * Describes each field of a service's API spec under its key in a compose file, for fingerprints (fingerprint.ts). For
 * example, `StopGracePeriod: 30000000000` becomes `stop_grace_period: '30s'`.
 *
 * The descriptions are stored in Pulumi states and compared with later ones: changing their text would show a
 * difference for every service. A new entry in {@link PARTS} needs a new format of the state, whose upgrade calls
 * `withComposeKeys`.
 */
import { formatDuration } from '../../compose/units';
import { NANOSECONDS_PER_SECOND, type ApiMount, type ApiPort } from '../../docker/types';
import { canonical } from '../services/tasks';

/** The description of a value: text, a list of texts, or several of them by key. */
export type Description = string | readonly string[] | { readonly [key: string]: Description };

/**
 * Path in the API's spec, path in a compose file, and a function that describes the value, or returns undefined for a
 * default.
 */
export type SpecField = readonly [from: string, to: string, describe: (value: unknown) => Description | undefined];

/** Swarm's defaults. Source: swarmkit api/defaults/service.go. */
const DEFAULT = {
  condition: 'any',
  restartDelay: '5s',
  parallelism: '1',
  action: 'pause',
  monitor: '5s',
  order: 'stop-first',
  endpoint: 'vip',
};

const CONTAINER = 'TaskTemplate.ContainerSpec';

/** All fields except the mode and the networks. Lists are sorted unless their order matters. */
export const PARTS: readonly SpecField[] = [
  ['Labels', 'deploy.labels', record],
  [`${CONTAINER}.Image`, 'image', text],
  [`${CONTAINER}.Labels`, 'labels', record],
  [`${CONTAINER}.Command`, 'entrypoint', list],
  [`${CONTAINER}.Args`, 'command', list],
  [`${CONTAINER}.Env`, 'environment', environment],
  [`${CONTAINER}.Hostname`, 'hostname', text],
  [`${CONTAINER}.Dir`, 'working_dir', text],
  [`${CONTAINER}.User`, 'user', text],
  [`${CONTAINER}.Init`, 'init', (value) => (typeof value === 'boolean' ? String(value) : undefined)],
  [`${CONTAINER}.TTY`, 'tty', text],
  [`${CONTAINER}.OpenStdin`, 'stdin_open', text],
  [`${CONTAINER}.ReadOnly`, 'read_only', text],
  [`${CONTAINER}.OomScoreAdj`, 'oom_score_adj', text],
  [`${CONTAINER}.StopSignal`, 'stop_signal', text],
  [`${CONTAINER}.StopGracePeriod`, 'stop_grace_period', anyDuration],
  [`${CONTAINER}.Healthcheck.Test`, 'healthcheck.test', list],
  [`${CONTAINER}.Healthcheck.Interval`, 'healthcheck.interval', duration],
  [`${CONTAINER}.Healthcheck.Timeout`, 'healthcheck.timeout', duration],
  [`${CONTAINER}.Healthcheck.StartPeriod`, 'healthcheck.start_period', duration],
  [`${CONTAINER}.Healthcheck.StartInterval`, 'healthcheck.start_interval', duration],
  [`${CONTAINER}.Healthcheck.Retries`, 'healthcheck.retries', text],
  [`${CONTAINER}.Hosts`, 'extra_hosts', set],
  [`${CONTAINER}.DNSConfig.Nameservers`, 'dns', list],
  [`${CONTAINER}.DNSConfig.Search`, 'dns_search', list],
  [`${CONTAINER}.DNSConfig.Options`, 'dns_opt', set],
  [`${CONTAINER}.Groups`, 'group_add', set],
  [`${CONTAINER}.Privileges.NoNewPrivileges`, 'security_opt.no_new_privileges', text],
  [`${CONTAINER}.Privileges.Seccomp.Mode`, 'security_opt.seccomp', text],
  [`${CONTAINER}.Privileges.AppArmor.Mode`, 'security_opt.apparmor', text],
  ...['Disable', 'User', 'Role', 'Type', 'Level'].map((field): SpecField => [
    `${CONTAINER}.Privileges.SELinuxContext.${field}`,
    `security_opt.label.${field.toLowerCase()}`,
    text,
  ]),
  [`${CONTAINER}.Mounts`, 'volumes', mounts],
  [`${CONTAINER}.Configs`, 'configs', files],
  [`${CONTAINER}.Secrets`, 'secrets', files],
  [`${CONTAINER}.Sysctls`, 'sysctls', record],
  [`${CONTAINER}.Ulimits`, 'ulimits', ulimits],
  [`${CONTAINER}.CapabilityAdd`, 'cap_add', set],
  [`${CONTAINER}.CapabilityDrop`, 'cap_drop', set],
  ['TaskTemplate.LogDriver.Name', 'logging.driver', text],
  ['TaskTemplate.LogDriver.Options', 'logging.options', record],
  ...(['Limits', 'Reservations'] as const).flatMap((kind): SpecField[] => [
    [`TaskTemplate.Resources.${kind}.NanoCPUs`, `deploy.resources.${kind.toLowerCase()}.cpus`, cpus],
    [`TaskTemplate.Resources.${kind}.MemoryBytes`, `deploy.resources.${kind.toLowerCase()}.memory`, text],
    [`TaskTemplate.Resources.${kind}.Pids`, `deploy.resources.${kind.toLowerCase()}.pids`, text],
  ]),
  ['TaskTemplate.Resources.SwapBytes', 'deploy.resources.limits.swap', number],
  [
    'TaskTemplate.Resources.Reservations.GenericResources',
    'deploy.resources.reservations.generic_resources',
    genericResources,
  ],
  ['TaskTemplate.RestartPolicy.Condition', 'deploy.restart_policy.condition', unless(DEFAULT.condition, text)],
  ['TaskTemplate.RestartPolicy.Delay', 'deploy.restart_policy.delay', unless(DEFAULT.restartDelay, anyDuration)],
  ['TaskTemplate.RestartPolicy.MaxAttempts', 'deploy.restart_policy.max_attempts', text],
  ['TaskTemplate.RestartPolicy.Window', 'deploy.restart_policy.window', duration],
  ['TaskTemplate.Placement.Constraints', 'deploy.placement.constraints', constraints],
  ['TaskTemplate.Placement.Preferences', 'deploy.placement.preferences', preferences],
  ['TaskTemplate.Placement.MaxReplicas', 'deploy.placement.max_replicas_per_node', text],
  ...update('UpdateConfig', 'deploy.update_config'),
  ...update('RollbackConfig', 'deploy.rollback_config'),
  ['EndpointSpec.Mode', 'deploy.endpoint_mode', unless(DEFAULT.endpoint, text)],
  ['EndpointSpec.Ports', 'ports', (ports) => set((ports as ApiPort[] | null)?.map(describePort))],
];

function update(from: string, to: string): SpecField[] {
  return [
    // Zero has a meaning: all tasks at once.
    [`${from}.Parallelism`, `${to}.parallelism`, unless(DEFAULT.parallelism, number)],
    [`${from}.Delay`, `${to}.delay`, duration],
    [`${from}.FailureAction`, `${to}.failure_action`, unless(DEFAULT.action, text)],
    [`${from}.Monitor`, `${to}.monitor`, unless(DEFAULT.monitor, duration)],
    [`${from}.MaxFailureRatio`, `${to}.max_failure_ratio`, text],
    [`${from}.Order`, `${to}.order`, unless(DEFAULT.order, text)],
  ];
}

/** Returns undefined for zero, false and empty text, which mean the same as an absent value. */
function text(value: unknown): string | undefined {
  const scalar = value as string | number | boolean | null | undefined;
  return scalar ? String(scalar) : undefined;
}

/** Describes a number for which zero has a meaning. */
function number(value: unknown): string | undefined {
  return typeof value === 'number' ? String(value) : undefined;
}

/** Wraps a describing function, so that it returns undefined for swarm's default. */
function unless(defaultText: string, describe: (value: unknown) => string | undefined) {
  return (value: unknown): string | undefined => {
    const description = describe(value);
    return description === defaultText ? undefined : description;
  };
}

function duration(value: unknown): string | undefined {
  return value === 0 ? undefined : anyDuration(value);
}

function anyDuration(value: unknown): string | undefined {
  return typeof value === 'number' ? formatDuration(BigInt(Math.round(value))) : undefined;
}

function cpus(value: unknown): string | undefined {
  // NanoCPUs are billionths of a CPU, as nanoseconds are of a second.
  return typeof value === 'number' && value > 0 ? String(value / NANOSECONDS_PER_SECOND) : undefined;
}

function list(value: unknown): string[] | undefined {
  const values = (value ?? []) as string[];
  return values.length === 0 ? undefined : [...values];
}

export function set(value: unknown): string[] | undefined {
  return list(value)?.sort();
}

export function record(value: unknown): Record<string, string> | undefined {
  const pairs = Object.entries((value ?? {}) as Record<string, string>);
  return pairs.length === 0 ? undefined : Object.fromEntries(pairs.sort(byKey));
}

/** A variable without a value is removed from the image's environment. */
function environment(value: unknown): Description | undefined {
  const pairs = ((value ?? []) as string[]).map((pair) => {
    const [key = '', ...rest] = pair.split('=');
    return [key, rest.length === 0 ? 'taken out' : rest.join('=')];
  });
  return record(Object.fromEntries(pairs));
}

function constraints(value: unknown): Description | undefined {
  return set(((value ?? []) as string[]).map((constraint) => constraint.replace(/\s*([!=]=)\s*/, ' $1 ').trim()));
}

function preferences(value: unknown): Description | undefined {
  return list(
    ((value ?? []) as { Spread?: { SpreadDescriptor?: string } }[]).map(
      ({ Spread }) => `spread over ${Spread?.SpreadDescriptor ?? ''}`,
    ),
  );
}

/** Describes mounts by target, without a slash at its end. */
function mounts(value: unknown): Description | undefined {
  const entries = ((value ?? []) as ApiMount[]).map((mount) => {
    return [mount.Target.replace(/(?<=.)\/+$/, ''), describeMount(mount)] as const;
  });
  return record(Object.fromEntries(entries));
}

function describeMount({ Type, Source, ReadOnly, ...more }: ApiMount): string {
  const options = describeRest({ ...more, Target: undefined });
  return [Type, Source, ReadOnly === true ? 'read-only' : '', options].filter(Boolean).join(' ');
}

function describePort({ Protocol, TargetPort, PublishedPort, PublishMode }: ApiPort): string {
  const published = PublishedPort ? `${PublishedPort}:` : '';
  return `${published}${TargetPort}/${Protocol} ${PublishMode ?? 'ingress'}`;
}

interface FileReference {
  ConfigName?: string;
  SecretName?: string;
  File?: { Name?: string; UID?: string; GID?: string; Mode?: number };
}

function files(value: unknown): Description | undefined {
  const references = (value ?? []) as FileReference[];
  return set(references.map(describeFile));
}

function describeFile({ ConfigName, SecretName, File = {} }: FileReference): string {
  const { Name, UID = '0', GID = '0', Mode = 0 } = File;
  const target = Name === undefined ? '' : ` at ${Name}`;
  return `${ConfigName ?? SecretName}${target} owned by ${UID}:${GID} mode ${Mode.toString(8)}`;
}

function ulimits(value: unknown): Description | undefined {
  const limits = (value ?? []) as { Name: string; Soft: number; Hard: number }[];
  return record(Object.fromEntries(limits.map(({ Name, Soft, Hard }) => [Name, `${Soft}:${Hard}`])));
}

function genericResources(value: unknown): Description | undefined {
  const resources = (value ?? []) as Record<string, { Kind: string; Value: string | number }>[];
  return set(resources.flatMap((kinds) => Object.values(kinds).map(({ Kind, Value }) => `${Kind} ${Value}`)));
}

/** Describes values that have no key in a compose file, as JSON; empty if there are none. */
export function describeRest(value: unknown): string {
  const plain = JSON.parse(JSON.stringify({ value }, keepEmpty)) as object;
  // `canonical` sorts the keys and drops empty values. It returns a list with the result, or with null if none is left.
  const [rest] = JSON.parse(canonical(plain)) as [{ value: unknown } | null];
  return rest === null ? '' : JSON.stringify(rest.value);
}

/** Converts mappings whose entries matter even with an empty value, because `canonical` would remove them. */
function keepEmpty(key: string, value: unknown): unknown {
  if (!['Labels', 'Options'].includes(key) || typeof value !== 'object' || value === null) return value;
  return Object.entries(value)
    .map((pair) => pair.join('='))
    .sort();
}

function byKey([one]: [string, unknown], [other]: [string, unknown]): number {
  return one < other ? -1 : Number(one > other);
}
