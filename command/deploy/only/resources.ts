/** For `--only`: finds the stack that a resource of a preview belongs to, and the resources that it needs. */
import { describeResource } from '../../../core/state/subject';
import { type StepState, type Planned } from '../../project/pulumi/steps';

/** Returns the values of a string input before and after the run: one value, or two if it changes. */
export function valuesOf({ before, after }: Planned, input: string): string[] {
  return [...new Set([before, after].map((state) => state?.inputs?.[input]))].filter((one) => typeof one === 'string');
}

/**
 * Returns the names of the stacks that a resource belongs to; none for most kinds. A Claim (of the kind `record`)
 * reserves a port, volume or network for a stack, and has two names if it passes from one stack to another.
 */
export function stacksOf(resource: Planned): string[] {
  if (resource.kind === 'stack') return valuesOf(resource, 'name');
  return ['record', 'schedules'].includes(resource.kind) ? valuesOf(resource, 'stack') : [];
}

/** Returns the URNs that a resource refers to, before or after its step: its dependencies, parent and provider. */
export function needsOf({ dependencies = [], parent, provider }: Partial<StepState> = {}): string[] {
  return [...dependencies, ...(parent ? [parent] : []), ...(provider ? [provider.replace(/::[^:]*$/, '')] : [])];
}

/** Names a resource for users: `stack shop`, `Docker on node2`. */
export function labelOf(resource: Planned): string {
  const [stack] = stacksOf(resource);
  return stack === undefined ? describeResource(resource.urn) : `stack ${stack}`;
}
