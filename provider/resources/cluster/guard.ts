/**
 * Checks a change of the managers as a whole, in the Cluster's update, before any Node resource changes. Each Node sees
 * only its own step.
 */
import { StepError } from '../../../core/errors';
import { type ManagerEndpoint } from '../../../core/swarm/endpoints';
import { managersToDemoteFirst, planTransition } from '../../../core/swarm/membership/transition';
import { nameOf } from '../../../core/swarm/nodes';
import { type RunOnManager } from '../../../operations/access/access';
import { setRole } from '../../../operations/access/roles';
import { type Existing, type OperationContext } from '../../protocol/resource';
import { allowsQuorumLoss, overrideHint } from '../../run/outages/override';
import { type RunParts } from '../../run/run';
import { listNodes } from '../node/observe';
import { type ClusterInputs, type ClusterOutputs } from './properties';

/**
 * Refuses a change of the managers that would lose quorum on the way. If the change is safe, demotes the unreachable
 * managers that are being removed, where later steps need that.
 *
 * If no manager is removed, there is nothing to check, as a new manager adds its own vote. If the user gives up the
 * unreachable managers (SWARM_ALLOW_QUORUM_LOSS), the change passes, and each Node's own plan demotes them first.
 * @throws StepError with the count of votes; in that case no node leaves in this run
 */
export async function prepareTransition(
  run: RunParts<'access' | 'environment' | 'membership' | 'notices'>,
  { inputs: old, outputs: { clusterId } }: Existing<ClusterInputs, ClusterOutputs>,
  { name, managers, limits }: ClusterInputs,
  context: OperationContext,
): Promise<void> {
  const removed = old.managers.filter(({ address }) => !managers.some((manager) => manager.address === address));
  if (removed.length === 0) return;
  const observed = await listNodes(run, { managers, clusterId }, context);
  const wanted = managers.map((manager) => ({ ...manager, isReplaced: isReinstalled(manager, old.managers) }));
  const transition = planTransition(observed, wanted, removed);
  if (transition.allowed) {
    const onManager: RunOnManager = (work) => run.access.onManager({ managers, clusterId, limits }, context, work);
    // Pulumi would remove these nodes last, after the demotions that need them gone.
    for (const lost of managersToDemoteFirst(observed, transition.steps)) {
      await setRole(onManager, lost.ID, 'worker', { name: nameOf(lost), limits }, context);
      context.info(`demoted ${nameOf(lost)} first: it is unreachable, so that costs no vote`);
    }
    return;
  }
  const { node, reason, missing } = transition;
  const cause = `removing ${node} would lose quorum: ${reason}`;
  // `missing` are the unreachable managers that are meant to stay. They can only be given up if another manager
  // remains.
  const canGiveUp = missing.length > 0 && missing.length < wanted.length;
  if (canGiveUp && allowsQuorumLoss(cause, context)) return;
  const fix = missing.length > 0 ? `bring ${missing.join(', ')} back first` : 'remove fewer managers at once';
  const parts = { subject: node, step: `changing the managers of ${name}`, cause };
  run.membership.refuseManagerChange(clusterId, cause);
  throw new StepError({ ...parts, fix: canGiveUp ? fix + overrideHint(context.agreements) : fix });
}

/** Returns true if the machine has a new host key: then it was reinstalled and is no longer in the swarm. */
function isReinstalled({ address, connection }: ManagerEndpoint, before: readonly ManagerEndpoint[]): boolean {
  const same = before.find((manager) => manager.address === address);
  return same !== undefined && same.connection.hostKey !== connection.hostKey;
}
