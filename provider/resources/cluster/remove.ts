/** Removes a swarm. */
import { StepError } from '../../../core/errors';
import { nameOf } from '../../../core/swarm/nodes';
import { type Access } from '../../../operations/access/access';
import { survey } from '../../../operations/access/survey';
import { type OperationContext } from '../../protocol/resource';
import { type ClusterInputs } from './properties';

/**
 * Makes the remaining managers leave. Usually all nodes have left by now, the last one with `--force`; this cleans up
 * after an interrupted run. An unreachable machine only causes a warning, as the swarm it was in no longer exists.
 * @throws StepError if nodes that the environment does not declare are still members
 */
export async function removeSwarm(
  access: Access,
  clusterId: string,
  { managers }: ClusterInputs,
  context: OperationContext,
): Promise<void> {
  const candidates = await survey(access, managers, context);
  for (const manager of managers) {
    const swarm = candidates.find(({ name }) => name === manager.name)?.swarm;
    if (!swarm?.ControlAvailable) continue;
    // A manager without quorum reports no swarm id, and is taken to be in this swarm.
    const isInOtherSwarm = Boolean(swarm.Cluster?.ID) && swarm.Cluster?.ID !== clusterId;
    if (isInOtherSwarm) continue;
    const machine = await access.connect(manager, context);
    const nodes = await machine.api.nodes({}, { signal: context.signal });
    const living = nodes.filter(({ ID, Status }) => ID !== swarm.NodeID && Status.State !== 'down');
    if (living.length > 0) {
      const cause = `nodes outside of this environment are still members: ${living.map(nameOf).join(', ')}`;
      const fix = 'run `docker swarm leave` on each of them first';
      throw new StepError({ subject: manager.name, step: 'removing the swarm', cause, fix });
    }
    await machine.api.swarmLeave(true, { signal: context.signal });
  }
}
