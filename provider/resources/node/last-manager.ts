/** The swarm ends when its last manager leaves, so that manager stays as long as the program has the swarm. */
import { StepError } from '../../../core/errors';
import { type PreviewInputs } from '../../protocol/resource';
import { swarmObject } from '../../run/managed-objects';
import { type RunParts } from '../../run/run';
import { isCurrent } from '../../run/stored-state';
import { type NodeInputs } from './properties';

/** True if the program has the swarm, or one of its nodes. With `--target`, a run may see only the node. */
export function isSwarmDeclared({ access, objects }: RunParts<'access' | 'objects'>, clusterId: string): boolean {
  return access.knownManagers.declared(clusterId).length > 0 || objects.declared.has(swarmObject(clusterId));
}

/**
 * Returns the error for the removal of the last manager. If the program has other managers, they have failed to join;
 * otherwise the only manager is being replaced.
 * @param declared the managers of the program
 */
export function lastManagerError(machine: string, declared: readonly { name: string }[]): StepError {
  const successors = declared.map(({ name }) => name).filter((name) => name !== machine);
  if (successors.length > 0) {
    return new StepError({
      subject: machine,
      step: 'removing the node',
      cause: `it is the last manager, and without it the swarm would be lost: ${successors.join(', ')} not joined yet`,
      fix: 'find out why no other manager could join, then run it again',
    });
  }
  return new StepError({
    subject: machine,
    step: 'replacing the node',
    cause: 'it is the only manager, so the swarm would end with all its services',
    fix:
      'keep the node, or add two managers first; to form a new swarm, set `protect: false` under `cluster`, ' +
      'and use `--replace` with the URN of the Cluster',
  });
}

/**
 * Lets the preview of `--replace` fail for the only manager. In that preview, the provider sees only a creation, and no
 * deletion. So the sign of a replacement is that the state has the node already.
 * @throws StepError if the node that a preview creates is the only manager of its swarm already
 */
export async function assertNotOnlyManager(
  { state }: RunParts<'state'>,
  { name, role, clusterId, managers }: PreviewInputs<NodeInputs>,
  urn: string,
): Promise<void> {
  const isOnlyDeclared = role === 'manager' && Array.isArray(managers) && managers.length === 1;
  if (!isOnlyDeclared || typeof clusterId !== 'string' || typeof name !== 'string') return;
  // If the state can't be read, the preview passes, and the real run refuses.
  const stored = (await state.read(urn).catch(() => [])).filter(isCurrent);
  const [first, ...otherManagers] = stored.filter(
    ({ outputs }) => outputs?.clusterId === clusterId && outputs.role === 'manager',
  );
  if (first?.urn === urn && otherManagers.length === 0) throw lastManagerError(name, []);
}
