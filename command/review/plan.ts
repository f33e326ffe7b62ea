/** What a preview plans to do, as read from Pulumi's output. */
import { isRecord } from '../../core/records';
import { nameOf, typeOf } from '../../core/state/urn';
import { SIGNATURE_KEY, type PropertyMap, type PropertyPath } from '../../core/state/values';
import { type Diff, type PropertyChange } from '../../provider/protocol/resource';
import { decode, type PlainStruct } from '../../provider/protocol/values';

export interface PlannedResource {
  /** For example `swarm:index:Node`. */
  type: string;
  name: string;
  inputs: PropertyMap;
  /** Empty unless it exists. */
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

interface State {
  /** False for components, which only group other resources. */
  custom: boolean;
  inputs?: PlainStruct;
  outputs?: PlainStruct;
}

interface PlannedStep {
  op: string;
  urn: string;
  oldState?: State;
  newState?: State;
  detailedDiff?: Record<PropertyPath, { kind: string }> | null;
  /** Names of the changed properties, from providers without a detailed diff. */
  diffReasons?: string[];
}

interface Preview {
  steps?: PlannedStep[];
  diagnostics?: { urn?: string; severity: string; message: string }[];
}

/** Operations that change nothing. Any other one is a change, also if it is new in Pulumi. */
const HARMLESS = ['same', 'read', 'refresh'];

/** Parses the output of `pulumi preview --json`, with all steps shown. @throws SyntaxError if it contains no JSON */
export function readPlan(output: string): Plan {
  const { steps = [], diagnostics = [] } = JSON.parse(output.slice(Math.max(0, output.indexOf('{')))) as Preview;
  const messages = (severity: string, urn?: string): string[] => {
    const found = diagnostics.filter((one) => one.severity === severity && (urn === undefined || one.urn === urn));
    return [...new Set(found.map(({ message }) => message.trim()))];
  };
  const before = new Map<string, PlannedResource>();
  const after = new Map<string, PlannedResource>();
  const changes = new Map<string, ResourceChange>();
  for (const step of steps) {
    const { op, urn, oldState, newState } = step;
    const [old, next] = [oldState, newState].map((state) => (state?.custom ? resourceOf(urn, state) : undefined));
    if (old) before.set(urn, old);
    if (next) after.set(urn, next);
    // The old resource of a replacement. One that goes with another replacement, and isn't created again, has no other step.
    if (op === 'delete-replaced' && changes.get(urn)?.kind === 'replace') continue;
    // The step of a refresh may look like an update, but only the step after it tells whether anything has to be done.
    changes.delete(urn);
    const resource = next ?? old;
    if (!resource || HARMLESS.includes(op)) continue;
    const kind = !next ? 'delete' : op.includes('replace') ? 'replace' : !old ? 'add' : 'update';
    const lines = kind === 'update' ? messages('info', urn) : [];
    changes.set(urn, { kind, resource, before: next && old, diff: diffOf(step), lines });
  }
  return { before, after, changes: [...changes.values()], warnings: messages('warning'), errors: messages('error') };
}

function diffOf({ detailedDiff, diffReasons = [] }: PlannedStep): Diff['changes'] {
  if (!detailedDiff) return Object.fromEntries(diffReasons.map((name) => [name, { kind: 'update' }]));
  const kindOf = (kind: string): PropertyChange['kind'] => kind.replace('-replace', '') as PropertyChange['kind'];
  return Object.fromEntries(Object.entries(detailedDiff).map(([path, { kind }]) => [path, { kind: kindOf(kind) }]));
}

interface SavedPlan {
  resourcePlans: Record<string, { goal?: { custom: boolean; inputDiff: { adds?: PlainStruct } } }>;
}

/** Returns the resources in the file of `pulumi preview --save-plan --show-secrets`, made with an empty state. */
export function readSavedPlan(text: string): Resources {
  const parse = (json: string): unknown =>
    JSON.parse(json, (_, value: unknown) =>
      isRecord(value) && SIGNATURE_KEY in value && typeof value.plaintext === 'string'
        ? { ...value, value: parse(value.plaintext) }
        : value,
    );
  const planned = Object.entries((parse(text) as SavedPlan).resourcePlans).flatMap(([urn, { goal }]) =>
    // Previews don't show default providers, whose inputs are the whole environment file.
    goal?.custom && !/::pulumi:providers:\w+::default(_\w+)?$/.test(urn)
      ? [[urn, resourceOf(urn, { inputs: goal.inputDiff.adds })] as const]
      : [],
  );
  return new Map(planned);
}

function resourceOf(urn: string, { inputs, outputs }: Omit<State, 'custom'>): PlannedResource {
  const { value, secretPaths } = decode(inputs);
  return { type: typeOf(urn), name: nameOf(urn), inputs: value, outputs: decode(outputs).value, secretPaths };
}

/** Lists the resources of a type of the provider `swarm`, such as `Node`. */
export function ofType(resources: Resources, type: string): PlannedResource[] {
  return [...resources.values()].filter((resource) => resource.type === `swarm:index:${type}`);
}
