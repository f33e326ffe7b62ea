/**
 * Turns Pulumi's steps into what a run does to each resource: create, update, replace, delete or nothing. Events and
 * previews both consist of such steps, so they share this rule for what counts as a change.
 */
import { type StoredResource } from '../../../core/state/exported';
import { subjectOf, type Subject } from '../../../core/state/subject';

export type StepState = Omit<StoredResource<Record<string, unknown>>, 'urn'>;

/** A step as `pulumi preview --json` prints it. */
export interface PreviewStep {
  op: string;
  urn: string;
  oldState?: StepState;
  newState?: StepState;
  /** By path of the property. */
  detailedDiff?: Record<string, { kind?: string }> | null;
  /** Names of the changed properties, from providers without a detailed diff. */
  diffReasons?: string[];
}

export type Action = 'create' | 'update' | 'replace' | 'delete';

/** What a run does to one resource. */
export interface Planned extends Subject {
  urn: string;
  /** Undefined if the resource stays as it is. */
  action?: Action;
  /**
   * True if the run has the step `delete-replaced` for it: the old resource is deleted because it is replaced in this
   * run, was replaced in an earlier run, or depends on a resource that is replaced.
   */
  deletesOld: boolean;
  /** Set if the action only adds the resource to the state, or only removes it from there. */
  inState?: 'import' | 'forget';
  /** Undefined if the resource is created. */
  before?: StepState;
  /** Undefined if the resource is deleted. */
  after?: StepState;
  /** The properties that change, by path. */
  diff: Record<string, { kind: 'add' | 'update' | 'delete' }>;
}

/** Returns undefined for a step that changes nothing. An operation that is new in Pulumi counts as an update. */
export function actionOf({ op }: Pick<PreviewStep, 'op'>): Action | undefined {
  // The order matters: `read-replacement`, `discard-replaced` and `remove-pending-replace` change nothing, and
  // `delete-replaced` is a deletion. That leaves `replace`, `create-replacement` and `import-replacement` to replace.
  if (/^(same|refresh|read|discard|remove-pending)/.test(op)) return undefined;
  if (op.startsWith('delete')) return 'delete';
  if (op.includes('replace')) return 'replace';
  return op === 'create' || op === 'import' ? 'create' : 'update';
}

/** Returns what a single step does. */
export function plannedBy(step: PreviewStep): Planned {
  const { op, urn, oldState: before, newState: after } = step;
  const action = actionOf(step);

  return {
    ...subjectOf(urn),
    urn,
    action,
    deletesOld: op === 'delete-replaced',
    inState: stateOnlyChangeOf(step),
    before,
    after,
    diff: diffOf(step),
  };
}

function stateOnlyChangeOf(step: PreviewStep): Planned['inState'] {
  if (step.op === 'import') return 'import';
  const isRetained = actionOf(step) === 'delete' && step.oldState?.retainOnDelete === true;
  return isRetained ? 'forget' : undefined;
}

/**
 * Joins the steps of each resource. The last step decides, because Pulumi prints what a refresh has found as an update
 * or a deletion, before the step that it really takes. The exception is `delete-replaced`, which keeps the action of an
 * earlier step: a replacement stays a replacement.
 * @param steps including those that change nothing
 */
export function plannedIn(steps: readonly PreviewStep[]): Planned[] {
  const resources = new Map<string, Planned>();
  for (const current of steps.filter(({ op }) => op !== 'refresh').map(plannedBy)) {
    const earlier = resources.get(current.urn);
    if (current.deletesOld) {
      resources.set(current.urn, { ...current, ...earlier, action: earlier?.action ?? 'delete', deletesOld: true });
    } else {
      resources.set(current.urn, { ...current, deletesOld: earlier?.deletesOld ?? false });
    }
  }
  return [...resources.values()];
}

export function isChanged({ action }: Planned): boolean {
  return action !== undefined;
}

function diffOf({ detailedDiff, diffReasons = [] }: PreviewStep): Planned['diff'] {
  const kinds = detailedDiff
    ? Object.entries(detailedDiff).map(([path, { kind = 'update' }]) => [path, { kind: kind.replace('-replace', '') }])
    : diffReasons.map((name) => [name, { kind: 'update' }]);
  return Object.fromEntries(kinds) as Planned['diff'];
}
