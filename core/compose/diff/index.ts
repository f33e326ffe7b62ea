import { isDeepStrictEqual } from 'node:util';
import { isRecord } from '../../records';
import { byText } from '../yaml/cursor';
import { startsWith } from '../yaml/paths';

/**
 * The effect of a change on a running stack. `inPlace`: tasks keep running. `moves`: tasks keep running, except on
 * nodes that no longer match the placement. `restartsTasks`: the tasks of services are replaced one after another.
 * `replacesService`: swarm can't update this, so the service is deleted and created again. `notApplied`: an existing
 * network stays as it is.
 */
export type Effect = 'inPlace' | 'moves' | 'restartsTasks' | 'replacesService' | 'notApplied';

/** A difference between two trees of values. */
export interface Change {
  /** Path of the changed value. Lists are compared as a whole. */
  keys: readonly string[];
  kind: 'add' | 'update' | 'delete';
  old?: unknown;
  new?: unknown;
}

/** A difference between two models of a stack, with the longest possible path. */
export interface StackChange extends Change {
  effect: Effect;
}

/**
 * Lists the changes from one model of a stack to another, sorted by path. Unknown values can be any value that differs.
 */
export function diffStacks(old: object, next: object): StackChange[] {
  return inOrder(diff(old, next, [], { isOne: isOneThing, normalize: withoutEmptyList })).map((change) => ({
    ...change,
    effect: effectOf(change),
  }));
}

/** The effects from least to most disruptive. */
const BY_WEIGHT: readonly Effect[] = ['inPlace', 'notApplied', 'moves', 'restartsTasks', 'replacesService'];

/** Merges all changes below each of the given paths into one, because even the keys there are secret. */
export function collapseBelow(changes: readonly StackChange[], places: readonly (readonly string[])[]): StackChange[] {
  const folded = new Map<string, StackChange>();
  for (const change of changes) {
    const around = places.filter((place) => startsWith(change.keys, place));
    const [keys = change.keys] = around.sort((one, other) => one.length - other.length);
    const known = folded.get(JSON.stringify(keys));
    const effects = [change.effect, ...(known ? [known.effect] : [])];
    const effect = BY_WEIGHT.findLast((each) => effects.includes(each)) ?? change.effect;
    const isInside = keys.length < change.keys.length;
    folded.set(JSON.stringify(keys), isInside || known ? { keys, kind: 'update', effect } : change);
  }
  return [...folded.values()];
}

/**
 * Lists the differences between two trees of values, sorted by path.
 * @param isOne returns true if an added or removed value at a path counts as one change, not one per key
 */
export function diffTrees(old: object, next: object, isOne: (keys: readonly string[]) => boolean): Change[] {
  return inOrder(diff(old, next, [], { isOne, normalize: (value) => value }));
}

function inOrder(changes: readonly Change[]): Change[] {
  return [...changes].sort((one, other) => byText(one.keys.join('.'), other.keys.join('.')));
}

interface Comparison {
  isOne: (keys: readonly string[]) => boolean;
  /** Converts values to a form in which equivalent ones are equal. */
  normalize: (value: unknown) => unknown;
}

function diff(before: unknown, after: unknown, keys: readonly string[], comparison: Comparison): Change[] {
  const { isOne, normalize } = comparison;
  const [old, next] = [normalize(before), normalize(after)];
  if (isDeepStrictEqual(old, next)) return [];
  const whole = (old === undefined || next === undefined) && isOne(keys);
  if (!whole && isRecordOrAbsent(old) && isRecordOrAbsent(next)) {
    const inside = new Set([...Object.keys(old ?? {}), ...Object.keys(next ?? {})]);
    return [...inside].flatMap((key) => diff(old?.[key], next?.[key], [...keys, key], comparison));
  }
  const kind = old === undefined ? 'add' : next === undefined ? 'delete' : 'update';
  return [{ keys, kind, old, new: next }];
}

/** In a model, an empty list means the same as none. */
function withoutEmptyList(value: unknown): unknown {
  return Array.isArray(value) && value.length === 0 ? undefined : value;
}

/** Returns true for a service, network etc., and for a service's reference to a network or another service. */
function isOneThing(keys: readonly string[]): boolean {
  if (keys.length === 4) return keys[2] === 'networks' || keys[2] === 'depends_on';
  return keys.length === 2;
}

function isRecordOrAbsent(value: unknown): value is Record<string, unknown> | undefined {
  return value === undefined || isRecord(value);
}

/** The parts of a service that its tasks don't depend on. */
const BESIDE_TASKS: readonly (readonly string[])[] = [
  ['depends_on'],
  ['schedule'],
  ['timeZone'],
  ['deploy', 'replicas'],
  ['deploy', 'labels'],
  ['deploy', 'update_config'],
  ['deploy', 'rollback_config'],
];

/**
 * Returns the effect of a change on running tasks. When the placement changes, swarm only replaces tasks on nodes that
 * no longer match (swarmkit orchestrator.IsTaskDirty).
 */
export function effectOf({ keys: [section, , ...inside], kind }: Pick<Change, 'keys' | 'kind'>): Effect {
  const isWhole = inside.length === 0;
  if (section === 'networks') return isWhole ? 'inPlace' : 'notApplied';
  if (section !== 'services') return isWhole && kind !== 'update' ? 'inPlace' : 'restartsTasks';
  if (isWhole) return 'inPlace';
  if (inside.join('.') === 'deploy.mode' || (inside[0] === 'schedule' && kind !== 'update')) return 'replacesService';
  if (inside[0] === 'platform' || startsWith(inside, ['deploy', 'placement'])) return 'moves';
  return BESIDE_TASKS.some((prefix) => startsWith(inside, prefix)) ? 'inPlace' : 'restartsTasks';
}

/** Returns true for changes that aren't applied to existing networks and volumes. */
export function isKept({ keys: [section, , ...inside] }: Change): boolean {
  return (section === 'networks' || section === 'volumes') && inside.length > 0;
}
