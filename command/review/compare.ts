/**
 * Plans an update without Pulumi's state, for `review` of a pull request. It gets the resources that two revisions of
 * the project declare. For each resource of the earlier revision, it makes up the state that a deployment would have
 * left. The provider then compares that with the later revision, by the same `diff` and `describe` as in a real
 * preview.
 */
import { isDeepStrictEqual } from 'node:util';
import { Agreements } from '../../core/agreements';
import { diffTrees } from '../../core/compose/diff';
import { withLogRotation } from '../../core/engine/daemon-file';
import { StepError } from '../../core/errors';
import { FORMAT } from '../../core/old-formats/format';
import { isRecord, mapValues } from '../../core/records';
import { cluster } from '../../core/settings/cluster';
import { COMPOSE_INPUTS } from '../../core/state/compose-inputs';
import { environmentOf } from '../../core/state/urn';
import { childPath, containsUnknown, UNKNOWN, type PropertyMap, type Value } from '../../core/state/values';
import { maskFor } from '../../provider/protocol/masking';
import { type AnyResource, type Diff } from '../../provider/protocol/resource';
import { provider } from '../../provider/provider';
import { ofType, type Plan, type PlannedResource, type ResourceChange, type Resources } from './plan';

/**
 * Replaces the values that only a deployment finds out, such as ids and host keys. The provider takes Pulumi's UNKNOWN
 * for a change, but this text is the same in both revisions.
 */
const PLACEHOLDER = '[unknown]';

/** Inputs of a stack that come from files. If one is unknown, it gets no placeholder, as its files may have changed. */
const CONTENTS = ['model', 'configs', 'secrets'];

/** Outputs that a deployment to new machines would have, where `diff` needs more than {@link PLACEHOLDER}. */
const ASSUMED_OUTPUTS: Readonly<Record<string, (inputs: PropertyMap) => PropertyMap>> = {
  'swarm:index:Cluster': () => mapValues(cluster.echoed, (setting) => (setting as { default?: Value }).default),
  'swarm:index:Engine': ({ version }) => ({ installedVersion: version, daemonFile: withLogRotation({}) }),
  'swarm:index:Host': () => ({ found: {} }),
  'swarm:index:Node': () => ({ state: 'ready' }),
  'swarm:index:Stack': () => ({ deployed: { [PLACEHOLDER]: {} }, data: '[]' }),
};

/** These types compare their inputs with the state of the machines, which a review doesn't know. */
const OBSERVERS = ['swarm:index:Preflight', 'swarm:index:HostKey'];

/** These types have the input `members`, the list of all nodes. */
const NEED_MEMBERS = ['swarm:index:Host', 'swarm:index:PortFilter'];

/** Returns the plan of an update from one revision to the other. Changes that the provider refuses are its errors. */
export function planBetween(earlier: Resources, later: Resources): Plan {
  const { resources } = provider('', () => Promise.reject(new Error('a review imports nothing')));
  const [before, after] = [withMembers(earlier), withMembers(later)];
  const changes: ResourceChange[] = [];
  const errors: string[] = [];
  for (const [urn, resource] of before) {
    if (!after.has(urn)) changes.push({ kind: 'delete', resource, diff: {}, lines: [] });
  }
  for (const [urn, resource] of after) {
    const old = before.get(urn);
    if (!old) {
      changes.push({ kind: 'add', resource, diff: {}, lines: [] });
      continue;
    }
    // The provider's implementation of the type; undefined for OBSERVERS, and for the types of other providers.
    const kind = resources.find(({ token }) => token === resource.type && !OBSERVERS.includes(token));
    const mask = maskFor(
      urn,
      kind,
      [old, resource].map(({ inputs: value, secretPaths }) => ({ value, secretPaths })),
    );
    try {
      const change = kind ? askProvider(kind, urn, old, resource) : compareInputs(old, resource);
      if (Object.keys(change.diff).length > 0) changes.push({ ...change, lines: change.lines.map(mask) });
    } catch (error) {
      if (!(error instanceof StepError)) throw error;
      errors.push(`error: ${mask(error.message)}`);
    }
  }
  return { before, after, changes, errors, warnings: [] };
}

/** Adds the input `members` from the declared nodes. In a real run, the preflight provides that list. */
function withMembers(resources: Resources): Resources {
  const nodes = ofType(resources, 'Node').sort((one, other) => (one.name < other.name ? -1 : 1));
  const members = nodes.map(({ name, inputs: { address } }): PropertyMap => ({ name, address }));
  const addMembers = (one: PlannedResource): PlannedResource => ({ ...one, inputs: { members, ...one.inputs } });
  return new Map([...resources].map(([urn, one]) => [urn, NEED_MEMBERS.includes(one.type) ? addMembers(one) : one]));
}

/** @throws StepError if the provider refuses the change */
function askProvider(
  kind: AnyResource,
  urn: string,
  before: PlannedResource,
  resource: PlannedResource,
): ResourceChange {
  // The input `managers` counts as unknown where a plan lacks it.
  const decoded = ({ inputs }: PlannedResource): PropertyMap => ({
    managers: UNKNOWN,
    ...(kind.stateEncoding?.decode(inputs) ?? inputs),
  });
  const [earlier, later] = [decoded(before), decoded(resource)];
  // Inputs that are unknown in only one revision, such as an address that was detected and is now declared. The value
  // may be the same, so the provider must not refuse it: it sees the later value on both sides. They are still listed
  // as updates.
  const undecided = Object.keys(later).filter((key) => (earlier[key] === UNKNOWN) !== (later[key] === UNKNOWN));
  const inputs = comparableInputs({ ...earlier, ...Object.fromEntries(undecided.map((key) => [key, later[key]])) });
  const news = comparableInputs(later);
  const old = {
    id: PLACEHOLDER,
    inputs: mapValues(inputs, (value) => (value === UNKNOWN ? undefined : value)),
    outputs: { ...outputsOf(kind, inputs), format: FORMAT },
  };
  const secretPaths = new Set([...before.secretPaths, ...resource.secretPaths]);
  const { changes } = kind.diff(old, news, {
    urn,
    agreements: new Agreements(environmentOf(urn)),
    secretPaths,
    warn: () => undefined,
  });
  // A setting of a service is unknown as a whole if it contains the digest of an image, so the provider can miss its
  // change. If it has found none, the inputs that the compose model is made from are compared instead.
  if (Object.keys(changes).length === 0 && containsUnknown(later.model)) {
    undecided.push(...COMPOSE_INPUTS.filter((key) => !isDeepStrictEqual(earlier[key], later[key])));
  }
  const isReplaced = Object.values(changes).some(({ replace }) => replace);
  return {
    kind: isReplaced ? 'replace' : 'update',
    resource,
    before: { ...before, outputs: old.outputs },
    diff: { ...updatesOf(undecided), ...changes },
    lines: isReplaced ? [] : (kind.describe?.(news, old, secretPaths) ?? []),
  };
}

/** Returns the outputs that a deployment of the inputs would have left in the state. */
function outputsOf(kind: AnyResource, inputs: PropertyMap): PropertyMap {
  const assumed = ASSUMED_OUTPUTS[kind.token]?.(inputs) ?? {};
  return mapValues(kind.preview(inputs) as PropertyMap, (value, key) =>
    withPlaceholders(value === UNKNOWN ? (assumed[key] ?? value) : value),
  );
}

/** Puts placeholders into unknown inputs. CONTENTS stay unknown, and so does `managers`, which a plan may lack. */
function comparableInputs(inputs: PropertyMap): PropertyMap {
  return mapValues(inputs, (value, key) =>
    value === UNKNOWN && [...CONTENTS, 'managers'].includes(key) ? value : withPlaceholders(value),
  );
}

function withPlaceholders(value: Value | undefined): Value | undefined {
  if (value === UNKNOWN) return PLACEHOLDER;
  if (Array.isArray(value)) return value.map((entry) => withPlaceholders(entry) ?? null);
  return isRecord(value) ? mapValues(value, withPlaceholders) : value;
}

/** Counts every input that differs as a change, as no provider can be asked. */
function compareInputs(before: PlannedResource, resource: PlannedResource): ResourceChange {
  const paths = diffTrees(before.inputs, resource.inputs, () => true).map(({ keys }) => keys.reduce(childPath, ''));
  return { kind: 'update', resource, before, diff: updatesOf(paths), lines: [] };
}

function updatesOf(paths: readonly string[]): Diff['changes'] {
  return Object.fromEntries(paths.map((path) => [path, { kind: 'update' }]));
}
