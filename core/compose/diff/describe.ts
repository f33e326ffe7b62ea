/**
 * Describes the changes of a stack, one per line, such as `services.web.deploy.replicas: 3 => 5 (tasks keep running)`.
 */
import { isDeepStrictEqual } from 'node:util';
import { routeLine } from '../../https/route-labels';
import { listFirst } from '../../text/list-first';
import { MASK } from '../../text/mask';
import { isRecord } from '../../records';
import { byText } from '../yaml/cursor';
import { overlap } from '../yaml/paths';
import { collapseBelow, type Change, diffTrees, effectOf, type StackChange } from '.';

/** Context for the description of changes. */
export interface ChangeContext {
  /** The services after the change, as far as they are known. */
  services: Readonly<Record<string, unknown>>;
  /** Returns true if the value at a path in the model, or part of it, is secret. */
  isSecret: (keys: readonly string[]) => boolean;
}

/** The sections of a stack, in the order in which they are listed. */
const SECTIONS = ['services', 'networks', 'volumes', 'configs', 'secrets'];

/** Maximum numbers of names and lines. The rest is only counted. */
const MAX_NAMES = 20;
const MAX_LINES = 40;

/** Longest value that is shown completely, in characters. */
const LONGEST_VALUE = 80;

/** Returns a line for each change. */
export function changeLines(changes: readonly StackChange[], context: ChangeContext): string[] {
  const inOrder = ['', ...SECTIONS].flatMap((section) => changes.filter(({ keys }) => (keys[0] ?? '') === section));
  // A route of a site is stored as a label of a service, and gets a line such as `route https://example.org: a => b`.
  const routes = inOrder.map((change) => (context.isSecret(change.keys) ? undefined : routeLine(change)));
  const otherChanges = inOrder.filter((_, index) => routes[index] === undefined);
  // The service, network etc. that a change belongs to, such as `services.web`.
  const objectOf = ({ keys }: StackChange): string => keys.slice(0, 2).join('.');
  const endsTasks = (change: StackChange): boolean =>
    change.effect === 'restartsTasks' || change.effect === 'replacesService' || removedReplicas(change) > 0;
  const losingTasks = new Set(changes.filter(endsTasks).map(objectOf));
  const lines = otherChanges.map((change) => lineOf(change, context, losingTasks.has(objectOf(change))));
  // Routes come first, as a long list is cut off.
  return [...routes.filter((line) => line !== undefined), ...lines];
}

/** Returns the line for new content of a config or secret whose content isn't in the compose file. */
export function contentLine(
  section: 'configs' | 'secrets',
  key: string,
  isKnown: boolean,
  context: ChangeContext,
): string {
  const effect = describeRestart(section, key, context);
  return `${section}.${key}: ${isKnown ? 'content changes' : 'content [unknown]'}${inParentheses(effect)}`;
}

/** Lists everything that is created: `creates services db, web; network default`. Undefined if there is nothing. */
export function creationLine(
  model: Readonly<Record<string, unknown>>,
  hasSecretNames: (section: string) => boolean,
): string | undefined {
  const sections = SECTIONS.flatMap((section) => {
    if (hasSecretNames(section)) return [`${section} ${MASK}`];
    const entries = Object.entries((model[section] ?? {}) as Record<string, unknown>);
    const names = entries.filter(([, entry]) => !isExternal(entry)).map(([name]) => name);
    const [first] = names;
    if (first === undefined) return [];
    return [names.length === 1 ? `${section.slice(0, -1)} ${first}` : `${section} ${listed(names)}`];
  });
  return sections.length === 0 ? undefined : `creates ${sections.join('; ')}`;
}

/** Shortens a list of changes to a readable length, and adds the number of the others. */
export function limited(lines: readonly string[]): string[] {
  if (lines.length <= MAX_LINES) return [...lines];
  const rest = lines.length - MAX_LINES;
  return [...lines.slice(0, MAX_LINES), `and ${rest} more changes; \`pulumi preview --diff\` shows all of them`];
}

/**
 * Returns a line for each manual change that the deployment reverts. Leaves out paths that the deployment changes
 * anyway.
 * @param deployed the deployed stack, by paths in the compose file
 * @param observed its actual state, in the same form
 * @param secret paths of secret values
 * @param cause completes "was changed", such as `by hand`
 */
export function driftLines(
  deployed: object,
  observed: object,
  changes: readonly Change[],
  secret: readonly (readonly string[])[],
  cause = 'by hand',
): string[] {
  const isWholeObject = ([section = '', ...inside]: readonly string[]): boolean =>
    inside.length === (SECTIONS.includes(section) ? 1 : 0);
  const drift = diffTrees(observed, deployed, isWholeObject).map((change) => ({ ...change, effect: effectOf(change) }));
  const isSecret = (keys: readonly string[]): boolean => secret.some((secretPath) => overlap(keys, secretPath));
  const reverted = collapseBelow(drift, secret).sort((one, other) => byText(one.keys.join('.'), other.keys.join('.')));
  return reverted.flatMap((change) => {
    const { keys, kind } = change;
    if (changes.some((other) => overlap(keys, other.keys))) return [];
    // A longer path than `services.web` is a single setting, whose values are shown.
    if (keys.length > 2) return [`${keys.join('.')}: ${valuesOf(change, { isSecret })} (was changed ${cause})`];
    const description = {
      add: `created (was removed ${cause})`,
      delete: `removed (was added ${cause})`,
      update: `was changed ${cause}`,
    };
    return [`${keys.join('.')}: ${description[kind]}`];
  });
}

/**
 * Returns the line for one change: its path, its values, and in parentheses what happens to running tasks.
 * @param losesTasks true if any change replaces or stops tasks of this service. The line then doesn't say that they
 * keep running
 */
function lineOf(change: StackChange, context: ChangeContext, losesTasks: boolean): string {
  const { keys, effect } = change;
  const [section = '', name = '', ...inside] = keys;
  const path = keys.join('.') || 'its compose file';
  if (inside.length === 0) return `${path}: ${describeWhole(change)}`;
  if (isContent(keys)) return contentLine(section as 'configs', name, !isUnknown(change.new), context);
  if (section === 'services' && effect !== 'replacesService' && hasSchedule(context.services[name]))
    return `${path}: ${valuesOf(change, context)} (from its next run on)`;
  if (removedReplicas(change) > 0 && !context.isSecret(keys))
    return `${path}: ${valuesOf(change, context)} (${describeStop(change)})`;
  // A service that had 0 replicas has no tasks that could keep running.
  if (inside.join('.') === 'deploy.replicas' && change.old === 0) return `${path}: ${valuesOf(change, context)}`;
  // Without its schedule, a job runs as soon as it is deployed.
  const isUnscheduled = inside[0] === 'schedule' && change.kind === 'delete';
  const consequence = {
    inPlace: losesTasks ? '' : 'tasks keep running',
    moves: losesTasks ? '' : 'tasks keep running, except on nodes that no longer match',
    restartsTasks: describeRestart(section, name, context),
    replacesService: `the service is deleted and created again${isUnscheduled ? ', and runs now' : ''}`,
    replacesNetwork: 'the network is replaced',
  }[effect];
  const volumeNote = section === 'volumes' ? describeVolumeChange(inside) : '';
  return `${path}: ${valuesOf(change, context)}${inParentheses([consequence, volumeNote].filter(Boolean).join('; '))}`;
}

/** Says what becomes of the volumes that the nodes have. @param inside the path below `volumes.<key>` */
function describeVolumeChange([setting]: readonly string[]): string {
  if (setting === 'driver' || setting === 'driver_opts') return 'all pause while the nodes create the volume again';
  return 'existing volumes do not change';
}

/** Returns the number of replicas that a change takes from a service. */
function removedReplicas({ keys: [section, , ...inside], old, new: next }: Change): number {
  const isOfReplicas = section === 'services' && inside.join('.') === 'deploy.replicas';
  return isOfReplicas && typeof old === 'number' && typeof next === 'number' ? Math.max(old - next, 0) : 0;
}

function describeStop(change: Change): string {
  if (change.new === 0) return 'all its tasks stop';
  const count = removedReplicas(change);
  return count === 1 ? '1 task stops' : `${count} tasks stop`;
}

/**
 * Describes the change of a whole service, network etc. An update of the whole stands for changes whose keys are
 * secret.
 */
function describeWhole({ keys: [section], kind, old, new: next }: StackChange): string {
  if (isUnknown(next)) return '[unknown]';
  if (kind === 'update') return `${MASK} => ${MASK}`;
  if (isExternal(old ?? next)) return kind === 'add' ? 'external, must exist' : 'no longer used';
  if (kind === 'add') return 'created';
  if (section === 'networks') return 'removed (stays in the swarm until the stack is removed)';
  return section === 'volumes' ? 'removed (its data stays on the nodes)' : 'removed';
}

/**
 * Says whose tasks a change replaces: those of the service itself, or of the services that use the changed volume,
 * config or secret. Scheduled jobs aren't listed. Empty if no tasks are replaced.
 */
function describeRestart(section: string, name: string, { services }: ChangeContext): string {
  if (section === 'services') return 'its tasks are replaced';
  const users = Object.entries(services).filter(([, service]) => uses(service, section, name) && !hasSchedule(service));
  return users.length === 0 ? '' : `tasks of ${listed(users.map(([user]) => user))} are replaced`;
}

export function hasSchedule(service: unknown): boolean {
  return isRecord(service) && typeof service.schedule === 'string';
}

/** Returns true if a service uses a network, volume, config or secret, as far as it is known. */
export function uses(service: unknown, section: string, name: string): boolean {
  const used = isRecord(service) ? service[section] : undefined;
  if (section === 'networks') return isRecord(used) && Object.hasOwn(used, name);
  return Array.isArray(used) && used.some((entry: unknown) => isRecord(entry) && entry.source === name);
}

/**
 * Returns `old => new`, or the added and removed entries of a list whose order doesn't matter. For a private value, and
 * for a mapping that is added or removed as a whole, it only says `added`, `removed` or `changes`.
 */
function valuesOf({ keys, kind, old, new: next }: Change, { isSecret }: Pick<ChangeContext, 'isSecret'>): string {
  const givenValues = [old, next].filter((value) => value !== undefined);
  const isList = givenValues.every((value) => Array.isArray(value));
  if (isUnknown(next) && isPrivate(keys)) return '[unknown]';
  // A service's network is described as a whole, without its aliases.
  const isNetwork = keys[2] === 'networks' && keys.length === 4;
  const isWholeMapping = kind !== 'update' && (isNetwork || givenValues.every(isRecord));
  if (isPrivate(keys) || isWholeMapping) return { add: 'added', delete: 'removed', update: 'changes' }[kind];
  if (isSecret(keys)) return `${MASK} => ${MASK}`;
  if (!isList || ORDERED.includes(keys.at(-1) ?? '')) return `${shown(old)} => ${shown(next)}`;
  return describeSets((old ?? []) as unknown[], (next ?? []) as unknown[]);
}

/** Returns `added a; removed b; changed c`. An entry is "changed" if its old and new form have the same short text. */
function describeSets(old: readonly unknown[], next: readonly unknown[]): string {
  const isIn = (list: readonly unknown[], entry: unknown): boolean => list.some((one) => isDeepStrictEqual(one, entry));
  const added = next.filter((entry) => !isIn(old, entry)).map(shownEntry);
  const removed = old.filter((entry) => !isIn(next, entry)).map(shownEntry);
  const groups = [
    { word: 'added', entries: added.filter((entry) => !removed.includes(entry)) },
    { word: 'removed', entries: removed.filter((entry) => !added.includes(entry)) },
    { word: 'changed', entries: added.filter((entry) => removed.includes(entry)) },
  ];
  const descriptions = groups
    .filter(({ entries }) => entries.length > 0)
    .map(({ word, entries }) => `${word} ${listed(entries)}`);
  return descriptions.join('; ');
}

/** Lists whose order matters. */
const ORDERED = ['command', 'entrypoint', 'dns', 'dns_search', 'test', 'preferences'];

/** Environment variables often contain private data, even if they aren't marked as secret; contents are too long. */
function isPrivate(keys: readonly string[]): boolean {
  return keys[2] === 'environment' || isContent(keys);
}

function isContent([section, , key]: readonly string[]): boolean {
  return key === 'content' && (section === 'configs' || section === 'secrets');
}

/** Formats a value as one short line. */
export function shown(value: unknown): string {
  if (value === undefined) return 'none';
  if (isUnknown(value)) return '[unknown]';
  const text = Array.isArray(value) ? value.map(shownEntry).join(' ') : shownEntry(value);
  const line = text === '' || /[\n\r\t]/.test(text) ? JSON.stringify(text) : text;
  return line.length > LONGEST_VALUE ? `${line.slice(0, LONGEST_VALUE)}…` : line;
}

/** Formats an entry of a list in the compose file's short syntax, if there is one. */
function shownEntry(entry: unknown): string {
  if (!isRecord(entry)) return isUnknown(entry) ? '[unknown]' : String(entry);
  const { source, target, published, protocol, mode, read_only, spread } = entry as Record<string, string | undefined>;
  if (protocol !== undefined) {
    const address = 'loopback' in (entry as object) ? '127.0.0.1' : undefined;
    const numbers = [address, published, target].filter((field) => field !== undefined).join(':');
    return `${numbers}/${protocol}${mode === 'host' ? ' in mode host' : ''}`;
  }
  if (spread !== undefined) return spread;
  if (target === undefined) return JSON.stringify(entry);
  const paths = source === undefined || source === target ? target : `${source}:${target}`;
  return `${paths}${read_only ? ':ro' : ''}`;
}

function listed(names: readonly string[]): string {
  return listFirst(names, MAX_NAMES);
}

function inParentheses(text: string): string {
  return text === '' ? '' : ` (${text})`;
}

function isExternal(entry: unknown): boolean {
  return isRecord(entry) && entry.external === true;
}

/** Values that are unknown in a preview are symbols here. */
function isUnknown(value: unknown): boolean {
  return typeof value === 'symbol';
}
