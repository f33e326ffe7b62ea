/** Pulumi's steps, and the one rule for what counts as a change. Events and previews both consist of such steps. */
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
  /** True if the old resource is deleted for a replacement: its own, an earlier one, or that of a resource which it needs. */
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
  if (/^(same|refresh|read|discard|remove-pending)/.test(op)) return undefined;
  if (op.startsWith('delete')) return 'delete';
  if (op.includes('replace')) return 'replace';
  return op === 'create' || op === 'import' ? 'create' : 'update';
}

/** Returns what a single step does. */
export function plannedBy(step: PreviewStep): Planned {
  const { op, urn, oldState: before, newState: after } = step;
  const action = actionOf(step);
  const isRetained = action === 'delete' && before?.retainOnDelete === true;
  const inState = op === 'import' ? 'import' : isRetained ? 'forget' : undefined;
  return {
    ...subjectOf(urn),
    urn,
    action,
    deletesOld: op === 'delete-replaced',
    inState,
    before,
    after,
    diff: diffOf(step),
  };
}

/**
 * Joins the steps of each resource. The last step decides, because Pulumi prints what a refresh has found as an update or a
 * deletion, before the step that it really takes.
 * @param steps including those that change nothing
 */
export function plannedIn(steps: readonly PreviewStep[]): Planned[] {
  const resources = new Map<string, Planned>();
  for (const own of steps.filter(({ op }) => op !== 'refresh').map(plannedBy)) {
    const earlier = resources.get(own.urn);
    resources.set(
      own.urn,
      own.deletesOld
        ? { ...own, ...earlier, action: earlier?.action ?? 'delete', deletesOld: true }
        : { ...own, deletesOld: earlier?.deletesOld ?? false },
    );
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
