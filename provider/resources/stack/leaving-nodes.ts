/**
 * Finds the nodes of the swarm that the environment file doesn't have, so that a release can keep the tasks of new
 * built images off them. Such a node gets no built images, but accepts tasks: a removed node until the end of the run,
 * as Pulumi deletes last, and a node that was joined by hand for good.
 */
import type { ServiceSpec } from '../../../core/docker/types';
import { addressOf, hostnameOf, isStaleJoin } from '../../../core/swarm/nodes';
import type { DeploymentPurpose } from '../../../core/swarm/releases/wanted';
import { imageOf } from '../../../core/swarm/specs';
import type { StackView } from '../../../operations/access/services';
import type { RunParts } from '../../run/run';

/** Returns those nodes, and the stack's built images that no task runs yet. Both are empty if it has no built image. */
export function findLeavingNodes(
  specs: readonly ServiceSpec[],
  { nodes, tasks }: StackView,
  run: RunParts<'environment' | 'images'>,
): DeploymentPurpose['leaving'] {
  const declared = new Set(run.environment.declaration?.machines.map(({ name }) => name.toLowerCase()));
  const built = [...new Set(specs.map(imageOf))].filter((image) => run.images.declaredSoFar.includes(image));
  // A program without Preflight doesn't say which machines it has.
  if (declared.size === 0 || built.length === 0) return { nodeIds: [], images: [] };
  const leaving = nodes.filter((node) => {
    const name = run.environment.machineAt(addressOf(node)) ?? hostnameOf(node);
    return !isStaleJoin(node) && !declared.has(name.toLowerCase());
  });
  const running = tasks
    .filter(({ Status }) => Status.State === 'running')
    .map(({ Spec }) => imageOf({ TaskTemplate: Spec }));
  return { nodeIds: leaving.map(({ ID }) => ID), images: built.filter((image) => !running.includes(image)) };
}
