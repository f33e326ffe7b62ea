/** Checks what would be lost before the nodes of a swarm that ends begin to leave. */
import { stackOf } from '../../core/swarm/services/refusals';
import { foreignContents } from '../../core/swarm/takeover/stacks';
import { type OperationContext } from '../protocol/resource';
import { environmentOf } from '../protocol/urn';
import { type Access, type SwarmTarget } from '../shared/access';
import { allowsServiceLoss, serviceLossError } from '../shared/ownership';
import { readContents } from '../shared/services';
import { StoredStacks } from '../stack/stored-stacks';

/**
 * @param action the command that ends the swarm
 * @throws Error with all that belongs to somebody else
 */
export async function assertNothingForeign(
  access: Access,
  swarm: SwarmTarget & { clusterId: string },
  action: 'up' | 'down',
  context: OperationContext,
): Promise<void> {
  const environment = environmentOf(context.urn);
  if (allowsServiceLoss(environment)) return;
  const contents = await access.onManager(swarm, context, (manager) => readContents(manager, context));
  // The environment's stacks are usually gone by now. Those that a program doesn't order after the nodes may not be.
  const hasStacks = contents.services.some(({ Spec }) => stackOf(Spec) !== undefined);
  const own = hasStacks ? await new StoredStacks().namesIn(context.urn, swarm.clusterId).catch(() => []) : [];
  const foreign = foreignContents(contents, own);
  if (foreign.length > 0) throw serviceLossError(environment, foreign, action);
}
