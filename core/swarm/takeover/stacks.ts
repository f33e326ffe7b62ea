/**
 * Before an environment first deploys a stack that runs already, compares the running services with the compose file.
 * A difference that would remove a service, stop its tasks or overwrite a label is a "harm". Each harm comes with the
 * lines for the compose file that keep the service as it is (harm.ts).
 */
import { type Change, diffTrees, effectOf } from '../../compose/diff';
import { hasName, normalImage } from '../../compose/image';
import type { StackModel } from '../../compose/model';
import { isVersionOf } from '../../compose/objects';
import { type ConfigDigests, keptConfigs } from '../../compose/objects/kept';
import { serviceSpecs } from '../../compose/swarm-spec';
import { IMAGE_LABEL, type FileIds } from '../../compose/swarm-spec/service';
import type { ApiService, ServiceSpec } from '../../docker/types';
import { isRecord, mapValues } from '../../records';
import { withoutMarks } from '../data/volumes/marks';
import { guestOf, withGuestLabel } from '../guests';
import { changeOf } from '../releases/change';
import { fingerprintService } from '../releases/fingerprint';
import type { SwarmContents } from '../releases/refusals';
import { matchesConstraints } from '../services/constraints';
import { withHostnameOf } from '../services/hostnames';
import { isJob } from '../services/mode';
import { isWanted } from '../services/tasks';
import type { SwarmSnapshot } from '../snapshot';
import { stackOf } from '../specs';
import type { Harm } from './harm';
import { isOwnConfig } from './own-configs';

export type RunningSwarm = SwarmContents & Pick<SwarmSnapshot, 'tasks'>;

export interface StackToTakeOver {
  name: string;
  model: StackModel;
  /** Default: none, so that the configs in use count as unchanged. */
  configDigests?: ConfigDigests;
  /** Repositories of images that are still to be built: the model has them without a tag. Default: none. */
  built?: readonly string[];
  /**
   * True if this environment deployed the stack, and has since lost its state. The secrets then get new names. That
   * doesn't count as a harm, as their contents can't be compared.
   */
  isOwn: boolean;
}

type Kind = 'configs' | 'secrets';

/** Lists the services that a deployment would remove, or whose tasks it would stop. */
export function stackHarms(stack: StackToTakeOver, swarm: RunningSwarm): Harm[] {
  const { name } = stack;
  const running = swarm.services.filter(({ Spec }) => stackOf(Spec) === name);
  const harms = running.flatMap((service): Omit<Harm, 'entry'>[] => {
    const comparison = compare(stack, service, swarm);
    if (comparison) return serviceHarms(stack, service, comparison, swarm);
    const keep = [`add it to the compose file, or give the stack in the file another name than ${name}`];
    return [{ effect: `remove the service ${service.Spec.Name}`, keep }];
  });
  return harms.map((harm) => ({ entry: `stack ${name}`, ...harm }));
}

/**
 * Lists the changes that a deployment would make to a service's fingerprint; undefined if the service would be removed.
 */
export function differencesOf(stack: StackToTakeOver, service: ApiService, swarm: RunningSwarm): Change[] | undefined {
  return compare(stack, service, swarm)?.changes;
}

interface Comparison {
  /** Name of the service in the compose file. */
  key: string;
  now: ServiceSpec;
  wanted: ServiceSpec;
  changes: Change[];
}

/** Returns undefined if the compose file lacks the service. */
function compare(stack: StackToTakeOver, service: ApiService, swarm: RunningSwarm): Comparison | undefined {
  const { name, model } = stack;
  const now = withoutMarks(service.Spec);
  const kept = keptConfigs(stack, stack.configDigests ?? {}, swarm);
  const ids = { configs: idsOf('configs', stack, now, kept), secrets: idsOf('secrets', stack, now) };
  const [key, declared] =
    Object.entries(serviceSpecs(model, name, ids)).find(([, { Name }]) => Name === now.Name) ?? [];
  if (key === undefined || !declared) return undefined;
  const wanted = withSameImage(
    withGuestLabel(withHostnameOf(now, declared), guestOf(now)),
    now,
    stack.built?.includes(model.services[key]?.image ?? '') === true,
  );
  const networkNames = Object.fromEntries(swarm.networks.map(({ Id, Name }) => [Id, Name]));
  if (changeOf({ ...service, Spec: now }, wanted, networkNames) === 'keep') return { key, now, wanted, changes: [] };
  const [before, after] = [fingerprintService(now, networkNames), fingerprintService(wanted, networkNames)];
  return { key, now, wanted, changes: diffTrees(before, after, () => false) };
}

function serviceHarms(
  stack: StackToTakeOver,
  service: ApiService,
  { key, now, wanted, changes: all }: Comparison,
  swarm: RunningSwarm,
): Omit<Harm, 'entry'>[] {
  const changes = all
    .filter(({ keys }) => keys.at(-1) !== IMAGE_LABEL)
    .filter((change) => isJob(now.Mode) || isHarmful(change, service, wanted, swarm));
  if (changes.length === 0) return [];
  const keep = changes.flatMap((change) => keepLines(key, change, stack, now));
  return [{ effect: effectText(now, changes), keep: [...new Set(keep)] }];
}

function effectText({ Name, Mode }: ServiceSpec, changes: readonly Change[]): string {
  if (isJob(Mode)) return `run the job ${Name} again`;
  const paths = changes.map(({ keys }) => keys.slice(0, 2).join('.'));
  if (paths.every((path) => path === 'deploy.labels')) return `change labels of the service ${Name}`;
  if (paths.every((path) => path === 'configs' || path === 'secrets')) {
    return `replace the tasks of the service ${Name} once, to give them the configs and secrets of the file`;
  }
  const onlyStops = paths.every((path) => ['deploy.labels', 'deploy.replicas', 'deploy.placement'].includes(path));
  return `${onlyStops ? 'stop' : 'replace the'} tasks of the service ${Name}`;
}

/**
 * True if a change stops tasks or overwrites a label. More replicas, added labels, update settings, and constraints
 * that all tasks meet are harmless.
 */
function isHarmful(change: Change, { ID }: ApiService, wanted: ServiceSpec, { tasks, nodes }: RunningSwarm): boolean {
  const { keys, kind } = change;
  // Such as `deploy`, `placement`, `constraints`.
  const [, setting, detail] = keys;
  // `moves`: a change of the placement or platform. `inPlace`: one that replaces no task, as of replicas or labels.
  const effect = effectOf({ keys: ['services', '', ...keys], kind });
  if (effect === 'moves' && detail === 'constraints') {
    const used = new Set(tasks.filter((task) => task.ServiceID === ID && isWanted(task)).map(({ NodeID }) => NodeID));
    const constraints = wanted.TaskTemplate.Placement?.Constraints ?? [];
    return nodes.some((node) => used.has(node.ID) && !matchesConstraints(node, constraints));
  }
  // A new or changed limit, such as `max_replicas_per_node`, counts as harmful. A removed one doesn't.
  if (effect === 'moves') return detail !== 'preferences' && kind !== 'delete';
  if (effect !== 'inPlace') return true;
  if (setting === 'replicas') return Number(change.new) < Number(change.old);
  return setting === 'labels' && kind !== 'add';
}

/**
 * Gives `wanted` the running image, with its digest, if both name the same tag: a deployment keeps the digest then. For
 * an image that isn't built yet, only the repositories have to agree, and the tag is compared later.
 */
function withSameImage(wanted: ServiceSpec, now: ServiceSpec, isUnbuilt: boolean): ServiceSpec {
  const { ContainerSpec: container, Placement } = wanted.TaskTemplate;
  const image = now.TaskTemplate.ContainerSpec?.Image ?? '';
  if (!container) return wanted;
  // Drops the tag and the digest: `:1@sha256:…` of `web:1@sha256:…`, but not the port of `registry:5000/web`.
  const repository = (reference: string): string => normalImage(reference).replace(/(:[^/@]*)?(@.*)?$/, '');
  const isSame = isUnbuilt ? repository(image) === repository(container.Image) : hasName(image, container.Image);
  const label = now.Labels?.[IMAGE_LABEL];
  return {
    ...wanted,
    ...(isUnbuilt && label !== undefined && { Labels: { ...wanted.Labels, [IMAGE_LABEL]: label } }),
    TaskTemplate: {
      ...wanted.TaskTemplate,
      ContainerSpec: isSame ? { ...container, Image: image } : container,
      Placement: { ...Placement, Platforms: now.TaskTemplate.Placement?.Platforms },
    },
  };
}

/**
 * Predicts the names that a deployment would give the configs or secrets of a service. A deployed name ends in a hash
 * of the content. If the service uses such a name already, it counts as unchanged; for a secret, only in the
 * environment's own stack. Any other object gets a made-up new name, so that it shows as a change.
 * @param same names of the objects that are known to be unchanged, by key
 */
function idsOf(
  kind: Kind,
  { name: stack, model, isOwn }: StackToTakeOver,
  now: ServiceSpec,
  same: ReadonlyMap<string, string> = new Map(),
): FileIds[Kind] {
  return mapValues(model[kind], ({ external, name }, key) => {
    if (external) return { id: '', name: name ?? key };
    const base = name ?? `${stack}_${key}`;
    const mayKeepName = kind === 'configs' || isOwn;
    const kept = mayKeepName ? usedBy(kind, now).find((used) => isVersionOf(used, base)) : undefined;
    return { id: '', name: same.get(key) ?? kept ?? `${base}-new` };
  });
}

function usedBy(kind: Kind, { TaskTemplate: { ContainerSpec } }: ServiceSpec): string[] {
  return kind === 'configs'
    ? (ContainerSpec?.Configs ?? []).map(({ ConfigName }) => ConfigName)
    : (ContainerSpec?.Secrets ?? []).map(({ SecretName }) => SecretName);
}

/** The keys whose values a message may show, as they are never secret. */
const SHOWN =
  /^(image|ports|deploy\.(?!labels).*|user|hostname|working_dir|init|read_only|stop_.*|healthcheck\.(?!test).*)$/;

/** Returns what the compose file has to say for one setting to stay as it is. */
function keepLines(service: string, { keys, old }: Change, stack: StackToTakeOver, now: ServiceSpec): string[] {
  const [first = '', second = ''] = keys;
  const path = keys.join('.');
  const location = `services.${service}.${path}`;
  const external = first === 'configs' || first === 'secrets' ? asExternal(first, stack, now) : [];
  if (external.length > 0) return external;
  if (first === 'other') return [`no key of a compose file sets its ${second}`];
  if (old === undefined) return [`leave out ${location}`];
  if (first === 'volumes' && typeof old === 'string') {
    // The options of a mount may contain a password.
    return [`services.${service}.volumes: the ${old.replace(/ ?\{.*/, '')} at ${second}, with its options`];
  }
  if (!SHOWN.test(path) || isRecord(old)) return [`${location} as in: docker service inspect ${now.Name}`];
  // A fingerprint has a port as `8080:80/tcp ingress`. A compose file leaves out that default mode.
  const value = typeof old === 'string' ? old : JSON.stringify(old).replaceAll(' ingress"', '"');
  return [`${location}: ${first === 'image' ? value.replace(/@.*/, '') : value}`];
}

/** Returns the entries with which a service goes on using the configs or secrets that it has. */
function asExternal(kind: Kind, { name: stack, model }: StackToTakeOver, now: ServiceSpec): string[] {
  return Object.entries(model[kind]).flatMap(([key, { external, name: base = `${stack}_${key}` }]) => {
    const used = usedBy(kind, now).find((one) => one === base || (kind === 'secrets' && isVersionOf(one, base)));
    return external || used === undefined ? [] : `${kind}.${key}: { external: true, name: ${used} }`;
  });
}

/**
 * Lists the objects that removing the swarm would delete and that the environment didn't create, such as `service
 * notes`. Other stacks are listed by their services only, without their configs and secrets. Records of deployments are
 * left out.
 * @param ownStacks names of the environment's stacks
 */
export function foreignContents(
  { services, configs, secrets }: Pick<SwarmContents, 'services' | Kind>,
  ownStacks: readonly string[],
): string[] {
  const foreignServices = services.filter(({ Spec }) => !ownStacks.includes(stackOf(Spec) ?? ''));
  const otherStacks = new Set(foreignServices.flatMap(({ Spec }) => stackOf(Spec) ?? []));
  // A config or secret is listed by itself if it is in no stack, or if neither another stack's services cover it, nor
  // its name has the hash that a deployment appends.
  const isLoose = ({ Spec }: SwarmContents[Kind][number]): boolean => {
    const stack = stackOf(Spec);
    return stack === undefined || (!otherStacks.has(stack) && !isVersionOf(Spec.Name));
  };
  const loose = (kind: string, files: SwarmContents[Kind]): string[] =>
    files.filter(isLoose).map(({ Spec }) => `${kind} ${Spec.Name}`);
  return [
    ...foreignServices.map(({ Spec }) => `service ${Spec.Name}`).sort(),
    ...loose('secret', secrets).sort(),
    ...loose(
      'config',
      configs.filter((config) => !isOwnConfig(config)),
    ).sort(),
  ];
}
