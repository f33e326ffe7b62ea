/**
 * Converts the spec of a running service to its entry in a compose file: the opposite of swarm-spec/service.ts. On the
 * way, `declarations` collects the networks, volumes, configs and secrets that the service uses, and `variables`
 * replaces values that may be secret by variables of a `.env` file.
 */
import type { ApiMount, ApiPort, ApiResources, ContainerSpec, ServiceSpec, TaskSpec } from '../../docker/types';
import { isRecord, mapValues } from '../../records';
import { fingerprintService } from '../../swarm/releases/fingerprint';
import { isJob } from '../../swarm/services/mode';
import { swarmActions, withoutEscapes } from '../../text/templates';
import { hasName, isImageReference, normalImage } from '../image';
import { ownLabels } from '../objects';
import { isMailPort } from '../read/ports';
import { IMAGE_LABEL } from '../swarm-spec/service';
import type { Declarations } from './declarations';
import { FileMode, pruned } from './text';
import type { Text, Variables } from './variables';

/** What the services of a stack share. */
export interface StackCollectors {
  declarations: Declarations;
  variables: Variables;
}

/** The fields of a fingerprint that this file has to convert, rather than copy. */
interface FingerprintFields {
  entrypoint?: string[];
  command?: string[];
  extra_hosts?: string[];
  healthcheck?: { test?: string[] };
  logging?: { driver?: string; options?: Record<string, string> };
  deploy: {
    mode: string;
    placement?: object;
    resources?: { limits?: object; reservations?: object };
    restart_policy?: object;
  };
}

/** Keys that are copied from the fingerprint, in the order in which they are written. */
const AS_IN_FINGERPRINT = [
  'hostname',
  'user',
  'working_dir',
  'init',
  'read_only',
  'tty',
  'stdin_open',
  'stop_signal',
  'stop_grace_period',
  'oom_score_adj',
  'dns',
  'dns_search',
  'cap_add',
  'cap_drop',
];

/**
 * Returns the entry of a service. Settings that a compose file has no key for are left out.
 * @param key the service's name in the file
 */
export function serviceEntry(key: string, spec: ServiceSpec, collectors: StackCollectors): Record<string, unknown> {
  const { declarations, variables } = collectors;
  const container: ContainerSpec = spec.TaskTemplate.ContainerSpec ?? { Image: '' };
  // A fingerprint has most settings under their keys in a compose file, without swarm's defaults.
  const fingerprint = fingerprintService(spec, {});
  const fields = fingerprint as unknown as FingerprintFields;
  const mounts = container.Mounts ?? [];
  const { test } = fields.healthcheck ?? {};
  return pruned({
    image: imageOf(container.Image, spec.Labels?.[IMAGE_LABEL]),
    entrypoint: variables.inCommand([key, 'entrypoint'], fields.entrypoint),
    command: variables.inCommand([key, 'command'], fields.command),
    environment: Object.fromEntries(
      environmentOf(spec).map(([name, text]) => [name, variableEntry([key, name], text, variables)]),
    ),
    ports: spec.EndpointSpec?.Ports?.map(portEntry),
    networks: networksEntry(key, spec.TaskTemplate, declarations),
    volumes: mounts.filter((mount) => !isExecutable(mount)).map((mount) => mountEntry(mount, declarations)),
    tmpfs: mounts.filter(isExecutable).map(tmpfsEntry),
    configs: container.Configs?.map(({ ConfigName, File }) => fileEntry(declarations.config(ConfigName), File)),
    secrets: container.Secrets?.map(({ SecretName, File }) => fileEntry(declarations.secret(SecretName), File)),
    healthcheck:
      test?.[0] === 'NONE'
        ? { disable: true }
        : { ...typed(fields.healthcheck), test: variables.inCommand([key, 'healthcheck'], test) },
    ...typed(Object.fromEntries(AS_IN_FINGERPRINT.map((name) => [name, fingerprint[name]]))),
    dns_opt: (container.DNSConfig as { Options?: string[] } | undefined)?.Options,
    group_add: container.Groups,
    security_opt: securityEntry(container),
    // `10.0.0.5 db` becomes `db:10.0.0.5`.
    extra_hosts: fields.extra_hosts?.map((line) => line.replace(/^(\S+) (.*)$/s, '$2:$1')),
    memswap_limit: swapLimit(spec.TaskTemplate),
    sysctls: container.Sysctls,
    ulimits: ulimitsEntry(container),
    logging: { driver: fields.logging?.driver, options: variables.inRecord(key, fields.logging?.options) },
    labels: variables.inRecord(key, ownLabels(container.Labels)),
    deploy: deployEntry(key, spec, fields.deploy, variables),
  });
}

/**
 * Returns the value for an entry of `environment`. It moves to the `.env` file, unless it has a template for swarm such
 * as `{{.Task.Slot}}`: templates only work in the compose file itself.
 */
function variableEntry(nameWords: readonly string[], template: string, variables: Variables): Text {
  const text = withoutEscapes(template);
  return swarmActions(template).length > 0 ? text : variables.hide(nameWords, text);
}

/**
 * Lists the names and values of a service's environment. A name alone, which removes a variable, has no compose key.
 */
export function environmentOf({ TaskTemplate }: ServiceSpec): [string, string][] {
  const pairs = (TaskTemplate.ContainerSpec?.Env ?? []).flatMap((pair): [string, string][] => {
    const equals = pair.indexOf('=');
    return equals === -1 ? [] : [[pair.slice(0, equals), pair.slice(equals + 1)]];
  });
  return [...new Map(pairs)];
}

/**
 * Returns the image as the original compose file named it, which Docker records in a label. After `docker service
 * update --image`, that label is out of date, so the running image is returned. Its digest is dropped if it has a tag,
 * as a service keeps its digest while the tag is unchanged.
 */
function imageOf(running: string, label: string | undefined): string {
  if (label !== undefined && isImageReference(label) && hasName(running, normalImage(label))) return label;
  return running.replace(/(:[^/@]+)@.*$/, '$1');
}

function deployEntry(
  key: string,
  spec: ServiceSpec,
  fields: FingerprintFields['deploy'],
  variables: Variables,
): object {
  const { Placement, Resources, RestartPolicy } = spec.TaskTemplate;
  const { [IMAGE_LABEL]: _image, ...labels } = ownLabels(spec.Labels);
  const preferences = (Placement?.Preferences ?? []) as { Spread?: { SpreadDescriptor?: string } }[];
  const generic = (Resources?.Reservations?.GenericResources ?? []) as {
    DiscreteResourceSpec?: { Kind: string; Value: number };
  }[];
  // The labels are written below, from the spec. A compose file has no key for a job's `max_concurrent`.
  const { labels: _labels, max_concurrent: _concurrent, ...rest } = fields as Record<string, unknown>;
  // A job's restart condition is written even if it is the default: without a policy, the job would run only once.
  const condition = isJob(spec.Mode) && RestartPolicy ? { condition: RestartPolicy.Condition ?? 'any' } : {};
  return {
    // These two come first in the file. The next line sets their values.
    mode: undefined,
    replicas: undefined,
    ...typed({ ...rest, mode: fields.mode === 'replicated' ? undefined : fields.mode }),
    placement: {
      ...typed(fields.placement),
      preferences: preferences.map(({ Spread }) => ({ spread: Spread?.SpreadDescriptor })),
    },
    resources: {
      // The limit of swap is written outside `deploy`, as `memswap_limit`.
      limits: { ...typed(fields.resources?.limits), swap: undefined },
      reservations: {
        ...typed(fields.resources?.reservations),
        generic_resources: generic.flatMap(({ DiscreteResourceSpec: resource }) =>
          resource ? [{ discrete_resource_spec: { kind: resource.Kind, value: resource.Value } }] : [],
        ),
      },
    },
    restart_policy: { ...condition, ...typed(fields.restart_policy) },
    labels: variables.inRecord(key, labels),
  };
}

const NUMBERS =
  /^(replicas|retries|pids|max_attempts|max_replicas_per_node|parallelism|max_failure_ratio|oom_score_adj)$/;
const FLAGS = /^(init|read_only|tty|stdin_open)$/;

/** Gives the texts of a fingerprint the types that their keys have in a compose file. */
function typed(fields: object = {}): Record<string, unknown> {
  return mapValues(fields as Record<string, unknown>, (value, key) => {
    if (isRecord(value)) return typed(value);
    if (typeof value !== 'string') return value;
    if (key === 'memory') return sizeText(Number(value));
    if (NUMBERS.test(key)) return Number(value);
    return FLAGS.test(key) ? value === 'true' : value;
  });
}

/** Returns a number of bytes in the largest unit that divides it. */
function sizeText(bytes: number): string {
  const power = [3, 2, 1].find((one) => bytes % 1024 ** one === 0) ?? 0;
  return `${bytes / 1024 ** power}${['', 'K', 'M', 'G'][power] ?? ''}`;
}

/** Returns `memswap_limit`, which is the sum of memory and swap. */
function swapLimit({ Resources }: TaskSpec): unknown {
  const { SwapBytes: swap, Limits } = (Resources ?? {}) as { SwapBytes?: number | null; Limits?: ApiResources };
  if (typeof swap !== 'number') return undefined;
  return swap < 0 ? swap : sizeText(swap + (Limits?.MemoryBytes ?? 0));
}

/**
 * Returns the short syntax, unless the port needs its `mode` written: in mode host, and as a mail port such as 25,
 * which the parser refuses without a `mode`.
 */
function portEntry({ TargetPort, PublishedPort, Protocol, PublishMode }: ApiPort): unknown {
  const published = PublishedPort === 0 ? undefined : PublishedPort;
  const port = { target: TargetPort, published, protocol: Protocol, mode: PublishMode ?? 'ingress' };
  if (port.mode === 'host' || isMailPort(port)) return pruned(port);
  return `${published === undefined ? '' : `${published}:`}${TargetPort}${Protocol === 'tcp' ? '' : `/${Protocol}`}`;
}

/** Returns a mapping if a network has settings, else a list; undefined if the service only has `default`. */
function networksEntry(service: string, { Networks = [] }: TaskSpec, declarations: Declarations): unknown {
  const entries = Networks.map(({ Target, Aliases = [], DriverOpts }) => {
    // Every service gets its own name as an alias, so only a second one is written.
    const aliases = Aliases.filter((_, index) => index !== Aliases.lastIndexOf(service));
    const settings = pruned({ aliases, driver_opts: DriverOpts });
    return [declarations.network(Target), Object.keys(settings).length > 0 ? settings : null] as const;
  });
  if (entries.some(([, settings]) => settings !== null)) return Object.fromEntries(entries);
  const keys = entries.map(([key]) => key);
  return keys.join() === 'default' ? undefined : keys;
}

function mountEntry(mount: ApiMount, declarations: Declarations): unknown {
  const { Type: type, Source = '', Target: target, ReadOnly, BindOptions, VolumeOptions, TmpfsOptions } = mount;
  const named = type === 'volume' && Source !== '' ? declarations.volume(Source, VolumeOptions) : Source;
  const source = named === '' ? undefined : named;
  const options = pruned({
    bind: { propagation: unlessEmpty(BindOptions?.Propagation) },
    volume: { nocopy: unlessEmpty(VolumeOptions?.NoCopy), subpath: unlessEmpty(VolumeOptions?.Subpath) },
    tmpfs: {
      size: unlessEmpty(TmpfsOptions?.SizeBytes),
      mode: TmpfsOptions?.Mode ? new FileMode(TmpfsOptions.Mode) : undefined,
    },
  });
  const hasShortSyntax = ['bind', 'volume'].includes(type) && Object.keys(options).length === 0;
  if (hasShortSyntax && source !== undefined && !(source + target).includes(':'))
    return `${source}:${target}${ReadOnly === true ? ':ro' : ''}`;
  return { ...pruned({ type, source, target, read_only: unlessEmpty(ReadOnly) }), ...options };
}

/** True for a tmpfs mount with the option `exec`, which the long syntax of `volumes` can't express. */
function isExecutable({ TmpfsOptions }: ApiMount): boolean {
  return TmpfsOptions?.Options?.some(([option]) => option === 'exec') ?? false;
}

function tmpfsEntry({ Target, ReadOnly, TmpfsOptions: { SizeBytes, Mode } = {} }: ApiMount): string {
  const options = [SizeBytes && `size=${SizeBytes}`, Mode && `mode=${Mode.toString(8)}`, ReadOnly && 'ro', 'exec'];
  return `${Target}:${options.filter(Boolean).join()}`;
}

interface Privileges {
  NoNewPrivileges?: boolean;
  Seccomp?: { Mode?: string };
  AppArmor?: { Mode?: string };
  SELinuxContext?: ({ Disable?: boolean } & Partial<Record<'User' | 'Role' | 'Type' | 'Level', string>>) | null;
}

function securityEntry({ Privileges }: ContainerSpec): unknown[] {
  const { NoNewPrivileges, Seccomp, AppArmor, SELinuxContext: label } = (Privileges ?? {}) as Privileges;
  const labelOptions = (['User', 'Role', 'Type', 'Level'] as const).map(
    (field) => label?.[field] && `label=${field.toLowerCase()}:${label[field]}`,
  );
  return [
    NoNewPrivileges && 'no-new-privileges=true',
    Seccomp?.Mode === 'unconfined' && 'seccomp=unconfined',
    AppArmor?.Mode === 'disabled' && 'apparmor=unconfined',
    label?.Disable && 'label=disable',
    ...labelOptions,
  ].filter(Boolean);
}

/** Returns undefined for the values that the Engine API treats as absent. */
function unlessEmpty<Value>(value: Value): Value | undefined {
  return value === '' || value === 0 || value === false ? undefined : value;
}

/** Docker's default for the file of a config or secret. */
const DEFAULT_MODE = 0o444;

function fileEntry(source: string, file: { Name?: string; UID?: string; GID?: string; Mode?: number } = {}): unknown {
  const { Name, UID = '0', GID = '0', Mode = 0 } = file;
  const settings = pruned({
    target: Name === source ? undefined : Name,
    uid: UID === '0' ? undefined : UID,
    gid: GID === '0' ? undefined : GID,
    mode: Mode === DEFAULT_MODE ? undefined : new FileMode(Mode),
  });
  return Object.keys(settings).length === 0 ? source : { source, ...settings };
}

function ulimitsEntry({ Ulimits }: ContainerSpec): object {
  const limits = (Ulimits ?? []) as { Name: string; Soft: number; Hard: number }[];
  return Object.fromEntries(
    limits.map(({ Name, Soft, Hard }) => [Name, Soft === Hard ? Soft : { soft: Soft, hard: Hard }]),
  );
}
