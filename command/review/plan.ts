/** Reads Pulumi's output of a preview into a `Plan`, the form in which `review` and `drift` work with it. */
import { isRecord } from '../../core/records';
import { nameOf, typeOf } from '../../core/state/urn';
import { SIGNATURE_KEY, type PropertyMap, type PropertyPath } from '../../core/state/values';
import { type Diff } from '../../provider/protocol/resource';
import { decode, type PlainStruct } from '../../provider/protocol/values';
import { readPreview } from '../project/pulumi/preview';
import { type StepState } from '../project/pulumi/steps';

export interface PlannedResource {
  /** For example `swarm:index:Node`. */
  type: string;
  name: string;
  inputs: PropertyMap;
  /** Empty for a resource that doesn't exist yet. */
  outputs: PropertyMap;
  /** Paths of the inputs that must not be shown. */
  secretPaths: ReadonlySet<PropertyPath>;
}

/** Resources by URN, without components. */
export type Resources = ReadonlyMap<string, PlannedResource>;

export interface ResourceChange {
  kind: 'add' | 'update' | 'replace' | 'delete';
  /** The resource after the change; for a deleted one, the last state. */
  resource: PlannedResource;
  /** The resource before an update or a replacement. */
  before?: PlannedResource;
  /** The properties that differ. */
  diff: Diff['changes'];
  /** The provider's description of an update, if it has one. */
  lines: string[];
}

export interface Plan {
  /** The resources in the state; empty for a new environment. */
  before: Resources;
  /** The resources after the update. */
  after: Resources;
  changes: readonly ResourceChange[];
  warnings: readonly string[];
  errors: readonly string[];
}

export const NO_PLAN: Plan = { before: new Map(), after: new Map(), changes: [], warnings: [], errors: [] };

/** Parses the output of `pulumi preview --json`, with all steps shown. @throws SyntaxError if it contains no JSON */
export function readPlan(output: string): Plan {
  const { resources, diagnostics } = readPreview(output);
  const messages = (severity: string, urn?: string): string[] => {
    const found = diagnostics.filter((one) => one.severity === severity && (urn === undefined || one.urn === urn));
    return [...new Set(found.map(({ message }) => message.trim()))];
  };
  const before = new Map<string, PlannedResource>();
  const after = new Map<string, PlannedResource>();
  const changes: ResourceChange[] = [];
  for (const { urn, action, diff, ...states } of resources) {
    const [old, next] = [states.before, states.after].map((state) =>
      state?.custom ? resourceOf(urn, state) : undefined,
    );
    if (old) before.set(urn, old);
    if (next) after.set(urn, next);
    const resource = next ?? old;
    if (!resource || !action) continue;
    const lines = action === 'update' ? messages('info', urn) : [];
    changes.push({ kind: action === 'create' ? 'add' : action, resource, before: next && old, diff, lines });
  }
  return { before, after, changes, warnings: messages('warning'), errors: messages('error') };
}

interface SavedPlan {
  resourcePlans: Record<string, { goal?: { custom: boolean; inputDiff: { adds?: PlainStruct } } }>;
}

/** Returns the resources in the file of `pulumi preview --save-plan --show-secrets`, made with an empty state. */
export function readSavedPlan(text: string): Resources {
  // The file has each secret as an object with SIGNATURE_KEY, whose `plaintext` is JSON. `decode` wants it as `value`.
  const parse = (json: string): unknown =>
    JSON.parse(json, (_, value: unknown) =>
      isRecord(value) && SIGNATURE_KEY in value && typeof value.plaintext === 'string'
        ? { ...value, value: parse(value.plaintext) }
        : value,
    );
  const resources = new Map<string, PlannedResource>();
  for (const [urn, { goal }] of Object.entries((parse(text) as SavedPlan).resourcePlans)) {
    // Default providers are left out, as in other previews. Their inputs are the whole environment file.
    const isDefaultProvider = /::pulumi:providers:\w+::default(_\w+)?$/.test(urn);
    // With an empty state, all inputs are additions.
    if (goal?.custom && !isDefaultProvider) resources.set(urn, resourceOf(urn, { inputs: goal.inputDiff.adds }));
  }
  return resources;
}

function resourceOf(urn: string, { inputs, outputs }: Partial<StepState>): PlannedResource {
  const { value, secretPaths } = decode(inputs as PlainStruct | undefined);
  return {
    type: typeOf(urn),
    name: nameOf(urn),
    inputs: value,
    outputs: decode(outputs as PlainStruct | undefined).value,
    secretPaths,
  };
}

/** Lists the resources of a type of the provider `swarm`, such as `Node`. */
export function ofType(resources: Resources, type: string): PlannedResource[] {
  return [...resources.values()].filter((resource) => resource.type === `swarm:index:${type}`);
}
