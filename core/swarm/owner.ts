/** Records which environment owns a swarm. The mark is a label of the swarm itself, so that it outlasts every node. */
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
  const { [OWNER_LABEL]: _former, ...others } = spec.Labels ?? {};
  return { ...spec, Labels: owner ? { ...others, [OWNER_LABEL]: ownerName(owner) } : others };
}

/** Returns the message for a stack on another program's swarm. Taking the swarm over is no fix: it would lock the owner out. */
export function guestStackRefusal(stack: string, owner: string): string {
  return withFix(
    `stack ${stack}: its swarm belongs to ${owner}, and a ComposeStack can't deploy to another Pulumi project's or stack's`,
    `declare the stack in an Application, with the output \`target\` that ${owner} has with \`guests: true\``,
  );
}
