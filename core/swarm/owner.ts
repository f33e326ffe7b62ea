/** Records which environment owns a swarm. This "mark" is a label of the swarm itself, so it outlasts every node. */
import type { SwarmSpec } from '../docker/types';
import { withFix } from '../errors';

const OWNER_LABEL = 'pulumi-swarm.owner';

/** An environment of a Pulumi project. Only names count, so that a new or moved state still owns its swarm. */
export interface Owner {
  project: string;
  environment: string;
}

/** Returns an owner as the mark names it: `shop/production`. */
export function ownerName({ project, environment }: Owner): string {
  return `${project}/${environment}`;
}

/** Returns the name of a swarm's owner; undefined if it has none. */
export function markOf({ Labels }: SwarmSpec): string | undefined {
  return Labels?.[OWNER_LABEL];
}

/** Returns the spec with this owner's mark, or without any. Other labels stay. */
export function withMark(spec: SwarmSpec, owner: Owner | undefined): SwarmSpec {
  const { [OWNER_LABEL]: _former, ...otherLabels } = spec.Labels ?? {};
  return { ...spec, Labels: owner ? { ...otherLabels, [OWNER_LABEL]: ownerName(owner) } : otherLabels };
}

/**
 * Returns the error message for a ComposeStack on a swarm that another environment owns. The fix is to become a guest.
 * It doesn't offer to take the swarm over, which would lock the owner out.
 */
export function guestStackRefusal(stack: string, owner: string): string {
  return withFix(
    `stack ${stack}: its swarm belongs to ${owner}, and a ComposeStack can't deploy to another Pulumi project's or stack's`,
    `declare the stack in an Application, with the output \`target\` that ${owner} has with \`guests: true\``,
  );
}
