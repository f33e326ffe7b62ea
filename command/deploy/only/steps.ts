/** Reads the steps of a preview by resource. */
import { nameOf, typeOf } from '../../../core/state/urn';
import type { PreviewStep, StepState } from '../removals';

/** What a run does to one resource. */
export interface Planned {
  urn: string;
  /** The last part of its type, such as `Stack`, if the provider `swarm` has it; else the whole type. */
  kind: string;
  /** Operations that change it; none if it stays as it is. */
  ops: string[];
  /** Undefined if it is created. */
  before?: StepState;
  /** Undefined if it is deleted. */
  after?: StepState;
  /** Paths of the properties that change. */
  paths: string[];
}

/** Joins the steps of each resource; a replacement has three. */
export function plannedIn(steps: readonly PreviewStep[]): Planned[] {
  const resources = new Map<string, Planned>();
  for (const { op, urn, oldState, newState, detailedDiff } of steps) {
    if (op === 'refresh') continue;
    const known = resources.get(urn);
    resources.set(urn, {
      urn,
      kind: typeOf(urn).replace('swarm:index:', ''),
      ops: [...(known?.ops ?? []), ...(['same', 'read'].includes(op) ? [] : [op])],
      before: known?.before ?? oldState,
      after: known?.after ?? newState,
      paths: [...(known?.paths ?? []), ...Object.keys(detailedDiff ?? {})],
    });
  }
  return [...resources.values()];
}

export function isChanged({ ops }: Planned): boolean {
  return ops.length > 0;
}

/** Returns an input of a resource before and after the run, without repeating it. */
export function valuesOf({ before, after }: Planned, input: string): string[] {
  return [...new Set([before, after].map((state) => state?.inputs?.[input]))].filter((one) => typeof one === 'string');
}

/** Returns the stacks that a resource is a part of: two for a Claim that passes on, and none for most kinds. */
export function stacksOf(resource: Planned): string[] {
  if (resource.kind === 'Stack') return valuesOf(resource, 'name');
  return ['Claim', 'Scheduler'].includes(resource.kind) ? valuesOf(resource, 'stack') : [];
}

/** Returns the URNs of the resources that a state needs, with its parent and its provider. */
export function needsOf({ dependencies = [], parent, provider }: Partial<StepState> = {}): string[] {
  return [...dependencies, ...(parent ? [parent] : []), ...(provider ? [provider.replace(/::[^:]*$/, '')] : [])];
}

/** Names a resource for users: `stack shop`, `Engine node2`. */
export function labelOf(resource: Planned): string {
  const [stack] = stacksOf(resource);
  if (stack !== undefined) return `stack ${stack}`;
  if (resource.kind === 'NodeImage') return `image ${nameOf(resource.urn).replace(/^[^/]*\//, '')}`;
  return `${resource.kind.split(':').pop() ?? ''} ${nameOf(resource.urn)}`;
}
