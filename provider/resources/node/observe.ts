/** Reads nodes of the swarm. */
import { type ApiNode } from '../../../core/docker/types';
import { StepError } from '../../../core/errors';
import { isAt, isNamed, isNameless } from '../../../core/swarm/nodes';
import { type Access, type SwarmTarget } from '../../../operations/access/access';
import { SHORT_TIMEOUTS } from '../../../operations/access/limits';
import { findNode, listWithQuorum } from '../../../operations/access/nodes';
import { type OperationContext } from '../../protocol/resource';
import { warnAboutDownNodes } from '../../run/outages/down-nodes';
import { type RunParts } from '../../run/run';
import { outputsOf } from './decide';
import { type NodeInputs, type NodeOutputs } from './properties';

/** Lists all nodes. */
export async function listNodes(
  run: RunParts<'access' | 'environment' | 'notices'>,
  swarm: SwarmTarget,
  context: OperationContext,
): Promise<ApiNode[]> {
  const nodes = await run.access.onManager(swarm, context, (manager) => listWithQuorum(manager, {}, context.signal));
  warnAboutDownNodes(run, nodes, context);
  return nodes;
}

/**
 * Lists all managers and one other node, which is enough to change it. With many nodes, a list of all would be slow.
 */
export async function listManagersAndNode(
  run: RunParts<'access' | 'environment' | 'notices'>,
  nodeId: string,
  swarm: SwarmTarget,
  context: OperationContext,
): Promise<ApiNode[]> {
  return run.access.onManager(swarm, context, async (manager) => {
    const [managers, node] = await Promise.all([
      listWithQuorum(manager, MANAGERS, context.signal),
      findNode(manager.api, nodeId, context),
    ]);
    warnAboutDownNodes(run, managers, context);
    return node ? [...managers.filter(({ ID }) => ID !== nodeId), node] : managers;
  });
}

/**
 * Lists the nodes that the plan of a join needs. These are usually just the managers. All nodes are listed if an entry
 * conflicts with the new machine: it has its name or address, or is from a join that never finished. Conflicts are
 * looked for in one list that all joins of a run share, as nothing else creates such entries.
 */
export async function listBeforeJoin(
  run: RunParts<'access' | 'environment' | 'membership' | 'notices'>,
  inputs: NodeInputs,
  context: OperationContext,
): Promise<ApiNode[]> {
  const all = await run.membership.firstList(inputs.clusterId, () => listNodes(run, inputs, context));
  const conflicts = (node: ApiNode): boolean => isNamed(node, inputs) || isAt(node, inputs) || isNameless(node);
  if (all.some(conflicts)) return listNodes(run, inputs, context);
  return run.access.onManager(inputs, context, (manager) => listWithQuorum(manager, MANAGERS, context.signal));
}

const MANAGERS = { role: ['manager'] };

/** Returns a node, or undefined if it does not exist. */
export async function readNode(
  access: Access,
  nodeId: string,
  swarm: SwarmTarget,
  context: OperationContext,
): Promise<ApiNode | undefined> {
  return access.onManager(swarm, context, ({ api }) => findNode(api, nodeId, context));
}

/** Returns true if the machine reports that it is this node; false if it can't be reached. */
export async function isMember(
  access: Access,
  nodeId: string,
  inputs: NodeInputs,
  context: OperationContext,
): Promise<boolean> {
  const check = async (): Promise<boolean> => {
    const { api } = await access.connect(
      { ...inputs, connection: { ...inputs.connection, ...SHORT_TIMEOUTS } },
      context,
    );
    return (await api.info({ signal: context.signal })).Swarm.NodeID === nodeId;
  };
  return check().catch(() => false);
}

/** Returns the outputs of a node after a change. @throws StepError if somebody has removed it in the meantime */
export async function readOutputs(
  access: Access,
  nodeId: string,
  inputs: NodeInputs,
  context: OperationContext,
): Promise<NodeOutputs> {
  const node = await readNode(access, nodeId, inputs, context);
  if (node) return outputsOf(node, inputs);
  throw new StepError({
    subject: inputs.name,
    step: 'reading the node after the change',
    cause: `node ${nodeId} is no longer in the swarm`,
    fix: 'run it again: the machine joins again',
  });
}
