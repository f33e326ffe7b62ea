/** Finds the stack that a resource belongs to, and the resources that it needs. */
import { describeResource } from '../../../core/state/subject';
import { type StepState, type Planned } from '../../project/pulumi/steps';

/** Returns an input of a resource before and after the run, without repeating it. */
export function valuesOf({ before, after }: Planned, input: string): string[] {
  return [...new Set([before, after].map((state) => state?.inputs?.[input]))].filter((one) => typeof one === 'string');
}

/** Returns the stacks that a resource is a part of: two for a Claim that passes on, and none for most kinds. */
export function stacksOf(resource: Planned): string[] {
  if (resource.kind === 'stack') return valuesOf(resource, 'name');
  return ['record', 'schedules'].includes(resource.kind) ? valuesOf(resource, 'stack') : [];
}

/** Returns the URNs of the resources that a state needs, with its parent and its provider. */
export function needsOf({ dependencies = [], parent, provider }: Partial<StepState> = {}): string[] {
  return [...dependencies, ...(parent ? [parent] : []), ...(provider ? [provider.replace(/::[^:]*$/, '')] : [])];
}

/** Names a resource for users: `stack shop`, `Docker on node2`. */
export function labelOf(resource: Planned): string {
  const [stack] = stacksOf(resource);
  return stack === undefined ? describeResource(resource.urn) : `stack ${stack}`;
}
