/**
 * Compares a stack's stored state with its new inputs, for two readers: Pulumi gets changes by property path, and the
 * user gets the lines of the preview.
 *
 * The "model" is the parsed compose file. The output `deployed` has the services as the last deployment has left them,
 * and `observed` as the last refresh has found them. A difference between these two is drift.
 */
import { collapseBelow, diffStacks, diffTrees, type StackChange } from '../../../core/compose/diff';
import {
  changeLines,
  contentLine,
  creationLine,
  driftLines,
  limited,
  type ChangeContext,
} from '../../../core/compose/diff/describe';
import { networkName } from '../../../core/compose/swarm-spec';
import { overlap, startsWith } from '../../../core/compose/yaml/paths';
import { newRouteLines, followsFromRoutes, routeLine } from '../../../core/https/route-labels';
import { isHttpsStack, ROUTES_SERVICE } from '../../../core/https/sites';
import { hasStandIn } from '../../../core/stand-ins';
import { secretPathsInModel, pathInState } from '../../../core/state/stack-encoding';
import { childPath, UNKNOWN, type PropertyPath } from '../../../core/state/values';
import { declaredMounts, localNames, policyOf } from '../../../core/swarm/data/volumes/local';
import { type Fingerprint } from '../../../core/swarm/releases/fingerprint';
import { isForeignKey } from '../../../core/swarm/specs';
import { type Existing, type PreviewInputs, type PropertyChange, type Diff } from '../../protocol/resource';
import { changedBy } from '../../run/drift';
import { deepDiff, isResolved } from '../../run/inputs';
import { changesOtherPolicies } from './data/stored-record';
import { databaseLoginLines } from './database-logins';
import { downtimeLines, upgradeLines } from './downtime';
import { rebalanceLines } from './rebalance';
import { networkOf } from './state/observe';
import { hasFailedDeployment, type StackInputs, type StackOutputs } from './state/properties';
import { tagLines } from './tags';
import { replacementLines } from './unapplied';

type ExistingStack = Existing<StackInputs, StackOutputs>;

/** Returns the changes of the model, contents and logins, and drift, which a deployment reverts. */
export function stackChanges(
  old: ExistingStack,
  news: PreviewInputs<StackInputs>,
  secretPaths: ReadonlySet<PropertyPath>,
): Record<PropertyPath, PropertyChange> {
  const { inputs, outputs } = old;
  const { model = UNKNOWN } = news;
  const secretModelPaths = secretPathsInModel(secretPaths);
  // Changes below a secret path are merged into one, as even the keys there are secret.
  const declared =
    model === UNKNOWN
      ? [{ keys: [], kind: 'update' as const }]
      : collapseBelow(modelChanges(old, model), secretModelPaths);
  // A service or network that is missing or added counts as one change, and not as one for each of its settings.
  const drift = diffTrees(outputs.observed ?? outputs.deployed, outputs.deployed, (keys) => keys.length === 1);
  const propertiesOf = (property: string, changes: readonly { keys: readonly string[] }[], more: object) =>
    Object.fromEntries(
      changes.map(({ keys, ...change }) => [keys.reduce(childPath, property), { ...change, ...more }]),
    );
  return {
    ...propertiesOf('model', declared.map(atStoredPath), {}),
    ...deepDiff('configs', inputs.configs, news.configs),
    ...deepDiff('secrets', inputs.secrets, news.secrets),
    ...deepDiff('registries', inputs.registries, news.registries),
    ...propertiesOf(
      'observed',
      drift.map(({ keys, kind }) => ({ keys, kind })),
      { input: false },
    ),
  } as Record<PropertyPath, PropertyChange>;
}

export function modelChanges(old: ExistingStack, model: object): StackChange[] {
  return diffStacks(old.inputs.model ?? {}, model);
}

/**
 * Moves a change up to the value that the state stores in one piece. For example, any change of
 * `services.web.ports.0.target` becomes an update of `services.web.ports`.
 */
function atStoredPath({ keys, kind }: Pick<StackChange, 'keys' | 'kind'>): Pick<StackChange, 'keys' | 'kind'> {
  const storedPath = pathInState(keys);
  return storedPath.length < keys.length ? { keys: storedPath, kind: 'update' } : { keys, kind };
}

const RETRY = 'retrying the last deployment, which failed or was interrupted; tasks that run its changes already stay';

/**
 * Returns the changes of a stack as lines, without secrets.
 * @param secretPaths paths of the secrets in the old and new inputs
 */
export function describeStack(
  news: PreviewInputs<StackInputs>,
  old: ExistingStack | undefined,
  secretPaths: ReadonlySet<PropertyPath>,
): string[] {
  const { model = UNKNOWN } = news;
  if (model === UNKNOWN) return old ? ['compose file: [unknown]'] : [];
  const secretModelPaths = secretPathsInModel(secretPaths);
  if (!old) {
    const hasSecretNames = (section: string): boolean =>
      secretModelPaths.some((secretPath) => startsWith([section], secretPath));
    const routes = secretModelPaths.length === 0 ? newRouteLines(model.services) : [];
    return limited([creationLine({ ...model }, hasSecretNames), ...routes].filter((line) => line !== undefined));
  }
  const { inputs, outputs } = old;
  const isSecret = (keys: readonly string[]): boolean =>
    secretModelPaths.some((secretPath) => overlap(keys, secretPath));
  const changeContext: ChangeContext = { services: model.services === UNKNOWN ? {} : model.services, isSecret };
  const changes = collapseBelow(modelChanges(old, model), secretModelPaths);
  const hasFailed = hasFailedDeployment(outputs);
  // True for the stacks that are generated from the key `https`. The user has no compose file for them.
  const isProxies = isHttpsStack(outputs.name) && model.services !== UNKNOWN && ROUTES_SERVICE in model.services;
  const { rolledBackTo } = outputs;
  const wholeServices = Object.keys(outputs.deployed).map((name) => ['services', name]);
  const describeDrift = (): string[] => {
    if (hasFailed || outputs.isLost) return [];
    const deployed = inComposeFile(outputs.deployed, inputs);
    const observed = inComposeFile(outputs.observed ?? outputs.deployed, inputs);
    if (rolledBackTo === undefined) return driftLines(deployed, observed, changes, secretModelPaths, changedBy());
    // All values of the services are hidden, as the state doesn't know which values of the earlier release were secret.
    const hidden = [...secretModelPaths, ...wholeServices];
    return driftLines(deployed, observed, changes, hidden, 'by the rollback, or later');
  };
  const lines = [
    ...(rolledBackTo === undefined ? [] : [`is rolled back to release ${rolledBackTo}; up deploys what the files say`]),
    ...(hasFailed ? [RETRY] : []),
    ...(outputs.isUnchecked ? ['no manager answered in the last refresh: checking its services'] : []),
    ...(outputs.isRecordMissing ? ['the swarm has lost the record of its data: writing it again'] : []),
    ...databaseLoginLines(news, old),
    ...replacementLines(news, old, isSecret),
    ...downtimeLines(news, old, changes, isSecret),
    ...changeLines(isProxies ? routeChanges(changes) : changes, changeContext),
    ...upgradeLines(news, old, changes),
    ...(outputs.isLost || isOnNewSwarm(old, news)
      ? ['its swarm is gone; its services only start again where their data is']
      : []),
    ...describeDrift(),
    ...contentLines('configs', inputs, news, changeContext),
    ...contentLines('secrets', inputs, news, changeContext),
    ...loginLines(inputs.registries, news.registries),
    ...rebalanceLines(old, news),
    // The proxies have no key `pull`.
    ...(isProxies ? [] : tagLines(old, news, isSecret)),
    ...volumeLines(old, news),
    ...hostnameLines(old, news),
  ];
  return limited([...new Set(lines)]);
}

/**
 * Returns the changes of an HTTPS stack without those that only follow from its routes. If any host name is still
 * unknown, a removed route is shown as changing to `[unknown]`, as it may return under that name.
 */
function routeChanges(all: readonly StackChange[]): StackChange[] {
  const changes = all.filter((change) => !followsFromRoutes(change));
  if (!changes.some(({ keys }) => keys.some(hasStandIn))) return changes;
  return changes.map((change) => {
    const isRemovedRoute = change.kind === 'delete' && routeLine(change) !== undefined;
    return isRemovedRoute ? { ...change, new: '[unknown]' } : change;
  });
}

/**
 * Returns the current services and networks in the structure of the compose file, with its network names. Services that
 * have the label of the stack but can't belong to it are kept at the top level.
 */
function inComposeFile(
  fingerprints: Readonly<Record<string, Fingerprint>>,
  { name: stack, model }: StackInputs,
): object {
  const networks = Object.entries(model?.networks ?? {});
  const keys = new Map(networks.map(([key, network]) => [networkName(stack, key, network), key]));
  const keyOf = (network: string): string => keys.get(network) ?? network;
  const file: Record<string, Record<string, unknown>> = { services: {}, networks: {} };
  for (const [name, print] of Object.entries(fingerprints)) {
    const { networks: attached, ...rest } = print;
    const joined = Object.entries(attached ?? {}).map(([network, aliases]) => [keyOf(network), aliases]);
    const service = { ...rest, ...(attached !== undefined && { networks: Object.fromEntries(joined) as object }) };
    const network = networkOf(name);
    if (network !== undefined) Object.assign(file.networks ?? {}, { [keyOf(network)]: print });
    else if (isForeignKey(name)) file[name] = service;
    else Object.assign(file.services ?? {}, { [name]: service });
  }
  return file;
}

/** Returns lines for configs and secrets whose content changes. */
function contentLines(
  section: 'configs' | 'secrets',
  old: Pick<StackInputs, 'configs' | 'secrets'>,
  news: Pick<PreviewInputs<StackInputs>, 'configs' | 'secrets'>,
  changeContext: ChangeContext,
): string[] {
  const before = old[section] ?? {};
  const after = news[section] ?? {};
  if (after === UNKNOWN) return [`${section}: contents [unknown]`];
  return Object.keys(before)
    .filter((key) => Object.hasOwn(after, key) && before[key] !== after[key])
    .sort()
    .map((key) => contentLine(section, key, after[key] !== UNKNOWN, changeContext));
}

function loginLines(before: StackInputs['registries'], after: PreviewInputs<StackInputs>['registries']): string[] {
  if (after === UNKNOWN) return [];
  const descriptions = { add: 'login added', delete: 'login removed', update: 'login changes' };
  const changes = diffTrees(before ?? {}, after ?? {}, (keys) => keys.length === 1);
  const hosts = new Map(
    changes.map(({ keys: [host = '', ...inside], kind }) => [host, inside.length > 0 ? 'update' : kind]),
  );
  return [...hosts].map(([host, kind]) => `registries.${host}: ${descriptions[kind]}`);
}

/**
 * Returns a change only if `stableHostnames` becomes `false`. Other values need no deployment, as a service only gets
 * the default host name when its tasks are replaced anyway.
 */
export function hostnameChanges(old: ExistingStack, news: PreviewInputs<StackInputs>): Diff['changes'] {
  if (hostnameLines(old, news).length === 0) return {};
  return { stableHostnames: { kind: old.inputs.stableHostnames === undefined ? 'add' : 'update' } };
}

function hostnameLines({ inputs }: ExistingStack, { stableHostnames }: PreviewInputs<StackInputs>): string[] {
  const isTurnedOff = stableHostnames === false && inputs.stableHostnames !== false;
  return isTurnedOff ? ['stableHostnames: false (tasks with a default host name are replaced)'] : [];
}

/** Compares the policies of a stack's volumes. */
export function volumeChanges(old: ExistingStack, news: PreviewInputs<StackInputs>): Diff['changes'] {
  if (volumeLines(old, news).length === 0) return {};
  if (!old.inputs.volumes) return { volumes: { kind: 'add' } };
  return { volumes: { kind: news.volumes ? 'update' : 'delete' } };
}

/**
 * Returns a line for each service with a volume whose policy changes. Policies of other stacks' volumes change nothing.
 * The lines have no names of volumes, which may come from secret variables.
 */
function volumeLines(stack: ExistingStack, news: PreviewInputs<StackInputs>): string[] {
  const { name, model, volumes: old } = stack.inputs;
  const { volumes: wanted, mounts } = news;
  if (!isResolved(wanted) || !isResolved(mounts)) return ['volumes: [unknown]'];
  if (!model) return [];
  const declared = Object.entries(model.services).flatMap(([key, service]) =>
    localNames(declaredMounts(name, model, service)).flatMap((volume) => {
      const [before, after] = [policyOf(volume, old), policyOf(volume, wanted)];
      return before === after ? [] : [`services.${key}.volumes: ${before} => ${after} (restarts no task)`];
    }),
  );
  const changesFolderOrImageVolume = changesOtherPolicies(stack, { volumes: wanted, mounts });
  return [...declared, ...(changesFolderOrImageVolume ? ['the setting of a folder or an image’s volume changes'] : [])];
}

/** True for the stack of a guest whose owner has restored the swarm. The stack keeps its record of data. */
export function isOnNewSwarm(
  { outputs }: Existing<StackInputs, StackOutputs>,
  { guest, clusterId }: PreviewInputs<StackInputs>,
): boolean {
  return guest !== undefined && clusterId !== outputs.clusterId;
}
