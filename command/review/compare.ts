/**
 * Plans an update without a state. It takes the earlier revision as deployed, and lets the provider compare each resource
 * with the later one, by the same `diff` and `describe` as in a real preview.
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

/** Stands for what only a deployment finds out, such as ids and host keys. It is the same in both revisions. */
const FOUND = '[unknown]';

/** Inputs of a stack that come from files, so that they can't be taken as unchanged while they are unknown. */
const CONTENTS = ['model', 'configs', 'secrets'];

/** What a deployment would have found on new machines, where `diff` needs more than {@link FOUND}. */
const ASSUMED: Readonly<Record<string, (inputs: PropertyMap) => PropertyMap>> = {
  'swarm:index:Cluster': () => mapValues(cluster.echoed, (setting) => (setting as { default?: Value }).default),
  'swarm:index:Engine': ({ version }) => ({ installedVersion: version, daemonFile: withLogRotation({}) }),
  'swarm:index:Host': () => ({ found: {} }),
  'swarm:index:Node': () => ({ state: 'ready' }),
  'swarm:index:Stack': () => ({ deployed: { [FOUND]: {} }, data: '[]' }),
};

/** These types compare their inputs with the state of the machines, which a review doesn't know. */
const OBSERVERS = ['swarm:index:Preflight', 'swarm:index:HostKey'];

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

/** Tells each host of the others, as the preflight does in a real run. */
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
  const decoded = ({ inputs }: PlannedResource): PropertyMap => ({
    managers: UNKNOWN,
    ...(kind.stateEncoding?.decode(inputs) ?? inputs),
  });
  const [earlier, later] = [decoded(before), decoded(resource)];
  // For example an address that was detected, and is now declared: it may be the same, so it must not be refused.
  const undecided = Object.keys(later).filter((key) => (earlier[key] === UNKNOWN) !== (later[key] === UNKNOWN));
  const inputs = settled({ ...earlier, ...Object.fromEntries(undecided.map((key) => [key, later[key]])) });
  const news = settled(later);
  const old = {
    id: FOUND,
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
  // A setting of a service is unknown as a whole if it contains the digest of an image.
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
  const assumed = ASSUMED[kind.token]?.(inputs) ?? {};
  return mapValues(kind.preview(inputs) as PropertyMap, (value, key) =>
    asFound(value === UNKNOWN ? (assumed[key] ?? value) : value),
  );
}

/** Replaces unknown inputs, which a provider would take for changes. Shared managers aren't in a plan, and stay unknown. */
function settled(inputs: PropertyMap): PropertyMap {
  return mapValues(inputs, (value, key) =>
    value === UNKNOWN && [...CONTENTS, 'managers'].includes(key) ? value : asFound(value),
  );
}

function asFound(value: Value | undefined): Value | undefined {
  if (value === UNKNOWN) return FOUND;
  if (Array.isArray(value)) return value.map((entry) => asFound(entry) ?? null);
  return isRecord(value) ? mapValues(value, asFound) : value;
}

/** Counts every input that differs as a change, as no provider can be asked. */
function compareInputs(before: PlannedResource, resource: PlannedResource): ResourceChange {
  const paths = diffTrees(before.inputs, resource.inputs, () => true).map(({ keys }) => keys.reduce(childPath, ''));
  return { kind: 'update', resource, before, diff: updatesOf(paths), lines: [] };
}

function updatesOf(paths: readonly string[]): Diff['changes'] {
  return Object.fromEntries(paths.map((path) => [path, { kind: 'update' }]));
}
