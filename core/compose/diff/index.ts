/** Compares the deployed model of a stack with the new one, and says what each change does to running tasks. */
import { isDeepStrictEqual } from 'node:util';
import { isRecord } from '../../records';
import { byText } from '../yaml/cursor';
import { startsWith } from '../yaml/paths';

/**
 * The effect of a change on a running stack. `inPlace`: tasks keep running. `moves`: tasks keep running, except on
 * nodes that no longer match the placement. `restartsTasks`: the tasks of services are replaced one after another.
 * `replacesService`: swarm can't update this, so the service is deleted and created again. `replacesNetwork`: the
 * services on a network pause while it is created again.
 */
export type Effect = 'inPlace' | 'moves' | 'restartsTasks' | 'replacesService' | 'replacesNetwork';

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
 * Lists the changes from one model of a stack to another, sorted by path. A value that is unknown in a preview needs no
 * special case: its placeholder differs from the old value.
 */
export function diffStacks(old: object, next: object): StackChange[] {
  return inOrder(diff(old, next, [], { isOneChange: isObjectOrReference, normalize: withoutEmptyList })).map(
    (change) => ({
      ...change,
      effect: effectOf(change),
    }),
  );
}

/** The effects from least to most disruptive. */
const BY_DISRUPTION: readonly Effect[] = ['inPlace', 'moves', 'restartsTasks', 'replacesNetwork', 'replacesService'];

/**
 * Merges all changes below each secret path into one update without values, because even the keys there are secret. The
 * merged change has the most disruptive of their effects.
 */
export function collapseBelow(
  changes: readonly StackChange[],
  secretPaths: readonly (readonly string[])[],
): StackChange[] {
  const byPath = new Map<string, StackChange>();
  for (const change of changes) {
    const enclosing = secretPaths.filter((secretPath) => startsWith(change.keys, secretPath));
    const [keys = change.keys] = enclosing.sort((one, other) => one.length - other.length);
    const earlier = byPath.get(JSON.stringify(keys));
    const effects = [change.effect, ...(earlier ? [earlier.effect] : [])];
    const effect = BY_DISRUPTION.findLast((each) => effects.includes(each)) ?? change.effect;
    const isInside = keys.length < change.keys.length;
    byPath.set(JSON.stringify(keys), isInside || earlier ? { keys, kind: 'update', effect } : change);
  }
  return [...byPath.values()];
}

/**
 * Lists the differences between two trees of values, sorted by path.
 * @param isOneChange returns true if an added or removed value at a path counts as one change, not one per key
 */
export function diffTrees(old: object, next: object, isOneChange: (keys: readonly string[]) => boolean): Change[] {
  return inOrder(diff(old, next, [], { isOneChange, normalize: (value) => value }));
}

function inOrder(changes: readonly Change[]): Change[] {
  return [...changes].sort((one, other) => byText(one.keys.join('.'), other.keys.join('.')));
}

interface Comparison {
  isOneChange: (keys: readonly string[]) => boolean;
  /** Converts values to a form in which equivalent ones are equal. */
  normalize: (value: unknown) => unknown;
}

function diff(before: unknown, after: unknown, keys: readonly string[], comparison: Comparison): Change[] {
  const { isOneChange, normalize } = comparison;
  const [old, next] = [normalize(before), normalize(after)];
  if (isDeepStrictEqual(old, next)) return [];
  const whole = (old === undefined || next === undefined) && isOneChange(keys);
  if (!whole && isRecordOrAbsent(old) && isRecordOrAbsent(next)) {
    const inside = new Set([...Object.keys(old ?? {}), ...Object.keys(next ?? {})]);
    return [...inside].flatMap((key) => diff(old?.[key], next?.[key], [...keys, key], comparison));
  }
  return [{ keys, kind: kindOf(old, next), old, new: next }];
}

function kindOf(old: unknown, next: unknown): Change['kind'] {
  if (old === undefined) return 'add';
  return next === undefined ? 'delete' : 'update';
}

/** In a model, an empty list means the same as none. */
function withoutEmptyList(value: unknown): unknown {
  return Array.isArray(value) && value.length === 0 ? undefined : value;
}

/** Returns true for a service, network etc., and for a service's reference to a network or another service. */
function isObjectOrReference(keys: readonly string[]): boolean {
  if (keys.length === 4) return keys[2] === 'networks' || keys[2] === 'depends_on';
  return keys.length === 2;
}

function isRecordOrAbsent(value: unknown): value is Record<string, unknown> | undefined {
  return value === undefined || isRecord(value);
}

/** The keys of a service that can change while its tasks keep running. */
const KEYS_WITHOUT_RESTART: readonly (readonly string[])[] = [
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
  if (section === 'networks') {
    if (isWhole) return 'inPlace';
    // With another name, its services move to another network.
    return inside[0] === 'name' || inside[0] === 'external' ? 'restartsTasks' : 'replacesNetwork';
  }
  // Adding or removing a volume, config or secret touches no task by itself: a service that mounts it has a change of
  // its own.
  if (section !== 'services') return isWhole && kind !== 'update' ? 'inPlace' : 'restartsTasks';
  if (isWhole) return 'inPlace';
  const addsOrRemovesSchedule = inside[0] === 'schedule' && kind !== 'update';
  if (inside.join('.') === 'deploy.mode' || addsOrRemovesSchedule) return 'replacesService';
  if (inside[0] === 'platform' || startsWith(inside, ['deploy', 'placement'])) return 'moves';
  return KEYS_WITHOUT_RESTART.some((prefix) => startsWith(inside, prefix)) ? 'inPlace' : 'restartsTasks';
}
