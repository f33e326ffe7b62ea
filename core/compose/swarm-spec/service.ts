/** Converts a service of a compose file to the Engine API's format. */
import type { ApiServiceMode, ServiceSpec, TaskSpec, UpdateConfig } from '../../docker/types';
import { normalImage } from '../image';
import type {
  DeployModel,
  FileReferenceModel,
  HealthcheckModel,
  PortModel,
  ResourceModel,
  SecurityModel,
  ServiceModel,
  UpdateModel,
  VolumeModel,
} from '../model';
import { STACK_LABEL } from '../objects';
import { parseDuration } from '../units';
import { mountsOf } from './mounts';

/** Label with the image as written in the compose file. The service itself has the digest. */
export const IMAGE_LABEL = 'com.docker.stack.image';

/** The configs and secrets in the swarm, by the keys in the compose file. */
export type FileIds = Record<'configs' | 'secrets', Readonly<Record<string, { id: string; name: string }>>>;

/** What a service's spec needs from the rest of its stack. */
export interface StackContext {
  stack: string;
  networks: { Target: string; Aliases?: string[]; DriverOpts?: Record<string, string> }[];
  volumes: Readonly<Record<string, VolumeModel>>;
  ids: FileIds;
}

const NANO = 1e9;

export function serviceSpec(name: string, service: ServiceModel, stack: StackContext): ServiceSpec {
  const { deploy } = service;
  const stackLabel = { [STACK_LABEL]: stack.stack };
  return {
    Name: name,
    Labels: { ...deploy.labels, ...stackLabel, [IMAGE_LABEL]: service.image },
    TaskTemplate: taskTemplate(service, { ...service.labels, ...stackLabel }, stack),
    Mode: modeOf(deploy),
    UpdateConfig: updateOf(deploy.update_config),
    RollbackConfig: updateOf(deploy.rollback_config),
    EndpointSpec: {
      Mode: deploy.endpoint_mode,
      ...withoutEmptyLists({ Ports: service.ports.map(portOf).sort(byPublished) }),
    },
  };
}

function taskTemplate(service: ServiceModel, labels: Record<string, string>, stack: StackContext): TaskSpec {
  const { deploy, logging } = service;
  const isLogged = logging?.driver !== undefined || Object.keys(logging?.options ?? {}).length > 0;
  return {
    ContainerSpec: {
      Image: normalImage(service.image),
      Labels: labels,
      ...processOf(service),
      Privileges: privilegesOf(service.security_opt),
      Healthcheck: healthcheckOf(service.healthcheck),
      DNSConfig: dnsConfig(service),
      ...withoutEmptyLists({
        Command: service.entrypoint ?? [],
        Args: service.command ?? [],
        Env: pairs(service.environment),
        Groups: service.group_add ?? [],
        Hosts: service.extra_hosts.map(hostOf),
        Mounts: mountsOf(service.volumes, stack),
        Configs: filesOf(service.configs, stack.ids.configs).map(({ name, id, File }) => ({
          File,
          ConfigID: id,
          ConfigName: name,
        })),
        Secrets: filesOf(service.secrets, stack.ids.secrets).map(({ name, id, File }) => ({
          File,
          SecretID: id,
          SecretName: name,
        })),
        Ulimits: Object.entries(service.ulimits).map(([Name, { soft, hard }]) => ({ Name, Soft: soft, Hard: hard })),
        ...capabilitiesOf(service),
      }),
    },
    LogDriver: isLogged
      ? { Name: logging?.driver, ...withoutEmptyRecords({ Options: logging?.options ?? {} }) }
      : undefined,
    Resources: resourcesOf(deploy.resources),
    RestartPolicy: restartOf(deploy.restart_policy),
    Placement: placementOf(deploy.placement),
    Networks: [...stack.networks].sort((one, other) => (one.Target < other.Target ? -1 : 1)),
    ForceUpdate: 0,
  };
}

function processOf(service: ServiceModel): Record<string, unknown> {
  const { stop_grace_period: grace } = service;
  return {
    Hostname: service.hostname,
    Dir: service.working_dir,
    User: service.user,
    StopGracePeriod: grace === undefined ? undefined : nanoseconds(grace),
    StopSignal: service.stop_signal,
    TTY: service.tty === true || undefined,
    OpenStdin: service.stdin_open === true || undefined,
    ReadOnly: service.read_only === true || undefined,
    Init: service.init,
    OomScoreAdj: service.oom_score_adj === 0 ? undefined : service.oom_score_adj,
    ...withoutEmptyRecords({ Sysctls: service.sysctls }),
  };
}

/**
 * Converts `security_opt`, and spells out the defaults as docker stack deploy does. Without them, swarm would consider
 * the tasks changed and restart them.
 */
function privilegesOf({ no_new_privileges, seccomp, apparmor, label }: SecurityModel = {}): object {
  const { disable = false, user = '', role = '', type = '', level = '' } = label ?? {};
  return {
    CredentialSpec: null,
    SELinuxContext: label ? { Disable: disable, User: user, Role: role, Type: type, Level: level } : null,
    NoNewPrivileges: no_new_privileges ?? false,
    Seccomp: seccomp && { Mode: 'unconfined' },
    AppArmor: apparmor && { Mode: 'disabled' },
  };
}

export function modeOf({ mode, replicas }: DeployModel): ApiServiceMode {
  if (mode === 'global') return { Global: {} };
  if (mode === 'global-job') return { GlobalJob: {} };
  if (mode === 'replicated-job') return { ReplicatedJob: { MaxConcurrent: replicas, TotalCompletions: replicas } };
  return { Replicated: { Replicas: replicas } };
}

export function updateOf(update: UpdateModel | undefined): UpdateConfig | undefined {
  if (update === undefined || Object.keys(update).length === 0) return undefined;
  return {
    Parallelism: update.parallelism ?? 1,
    Delay: nanosecondsUnlessZero(update.delay),
    FailureAction: update.failure_action,
    Monitor: nanosecondsUnlessZero(update.monitor),
    MaxFailureRatio: update.max_failure_ratio ?? 0,
    Order: update.order ?? '',
  };
}

function restartOf(policy: DeployModel['restart_policy']): TaskSpec['RestartPolicy'] {
  if (policy === undefined || Object.keys(policy).length === 0) return undefined;
  const { condition, delay, max_attempts, window } = policy;
  return {
    Condition: condition,
    Delay: delay === undefined ? undefined : nanoseconds(delay),
    MaxAttempts: max_attempts,
    Window: window === undefined ? undefined : nanoseconds(window),
  };
}

function resourcesOf({ limits, reservations }: DeployModel['resources']): TaskSpec['Resources'] {
  const isSet = (resources: ResourceModel): boolean => Object.values(resources).some((value) => value !== undefined);
  const amounts = ({ cpus, memory }: ResourceModel) => ({
    NanoCPUs: cpus === undefined ? undefined : Math.round(Number(cpus) * NANO) || undefined,
    MemoryBytes: memory === 0 ? undefined : memory,
  });
  const generic = reservations.generic_resources?.map(({ kind, value }) => ({
    DiscreteResourceSpec: { Kind: kind, Value: value },
  }));
  return {
    ...(isSet(limits) && { Limits: { ...amounts(limits), Pids: limits.pids === 0 ? undefined : limits.pids } }),
    SwapBytes: limits.swap,
    ...(isSet(reservations) && { Reservations: { ...amounts(reservations), GenericResources: generic } }),
  };
}

function placementOf(placement: DeployModel['placement']): TaskSpec['Placement'] {
  const { constraints, preferences, max_replicas_per_node } = placement;
  return {
    ...withoutEmptyLists({
      Constraints: constraints,
      Preferences: preferences.map(({ spread }) => ({ Spread: { SpreadDescriptor: spread } })),
    }),
    MaxReplicas: max_replicas_per_node,
  };
}

function portOf({ protocol, target, published, mode }: PortModel) {
  return { Protocol: protocol, TargetPort: target, PublishedPort: published, PublishMode: mode };
}

function byPublished(one: { PublishedPort?: number }, other: { PublishedPort?: number }): number {
  return (one.PublishedPort ?? 0) - (other.PublishedPort ?? 0);
}

function healthcheckOf(check: HealthcheckModel | undefined): object | undefined {
  if (check === undefined || Object.keys(check).length === 0) return undefined;
  if (check.disable) return { Test: ['NONE'] };
  return {
    Test: check.test,
    Interval: nanosecondsUnlessZero(check.interval),
    Timeout: nanosecondsUnlessZero(check.timeout),
    Retries: check.retries === 0 ? undefined : check.retries,
    StartPeriod: nanosecondsUnlessZero(check.start_period),
    StartInterval: nanosecondsUnlessZero(check.start_interval),
  };
}

function dnsConfig({ dns, dns_search, dns_opt = [] }: ServiceModel): object | undefined {
  if (dns.length + dns_search.length + dns_opt.length === 0) return undefined;
  return withoutEmptyLists({ Nameservers: dns, Search: dns_search, Options: dns_opt });
}

/** Converts `name:address` to the format of hosts(5). */
function hostOf(pair: string): string {
  const colon = pair.indexOf(':');
  return `${pair.slice(colon + 1)} ${pair.slice(0, colon)}`;
}

/** Returns the references to configs or secrets, sorted by their names in the swarm. */
function filesOf(references: readonly FileReferenceModel[], ids: FileIds['configs']) {
  return references
    .map(({ source, target, uid, gid, mode }) => {
      const { id = '', name = source } = ids[source] ?? {};
      return { name, id, File: { Name: target, UID: uid, GID: gid, Mode: mode } };
    })
    .sort((one, other) => (one.name < other.name ? -1 : Number(one.name > other.name)));
}

/** Added capabilities take precedence over dropped ones, and ALL over single ones. */
function capabilitiesOf({ cap_add, cap_drop }: ServiceModel) {
  const [added, dropped] = [normalCapabilities(cap_add), normalCapabilities(cap_drop)];
  return { CapabilityAdd: added, CapabilityDrop: dropped.filter((capability) => !added.includes(capability)) };
}

function normalCapabilities(capabilities: readonly string[]): string[] {
  const normal = capabilities.map((text) =>
    text
      .trim()
      .toUpperCase()
      .replace(/^(?!CAP_|ALL$)/, 'CAP_'),
  );
  return normal.includes('ALL') ? ['ALL'] : [...new Set(normal)].sort();
}

function pairs(record: Readonly<Record<string, string>>): string[] {
  return Object.entries(record)
    .map(([key, value]) => `${key}=${value}`)
    .sort();
}

function withoutEmptyLists<T extends Record<string, readonly unknown[]>>(lists: T): Partial<T> {
  return Object.fromEntries(Object.entries(lists).filter(([, list]) => list.length > 0)) as Partial<T>;
}

function withoutEmptyRecords(records: Record<string, object>): Record<string, object> {
  return Object.fromEntries(Object.entries(records).filter(([, record]) => Object.keys(record).length > 0));
}

function nanoseconds(duration: string): number {
  return Number(parseDuration(duration) ?? 0n);
}

/** Returns undefined for zero, which means swarm's default and isn't sent. */
function nanosecondsUnlessZero(duration: string | undefined): number | undefined {
  return duration === undefined ? undefined : nanoseconds(duration) || undefined;
}
