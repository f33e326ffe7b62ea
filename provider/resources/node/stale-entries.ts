/** Removes stale node entries that a join leaves behind if its manager fails. */
import { type ApiNode } from '../../../core/docker/types';
import { messageOf } from '../../../core/errors';
import { isNameless, isStaleJoin } from '../../../core/swarm/nodes';
import { type Access } from '../../../operations/access/access';
import { removeEntry } from '../../../operations/access/nodes';
import { type OperationContext } from '../../protocol/resource';
import { type RunParts } from '../../run/run';
import { type NodeInputs } from './properties';

/** A join that takes longer than this, in milliseconds, may have lost its manager: an election takes longer still. */
const LONGEST_UNDISTURBED_JOIN = 10_000;

/**
 * Runs the join of a machine and, if it was slow, removes the stale entries in the node list.
 *
 * A manager adds an entry before it sends the certificate. If the manager fails in between, the next manager adds a
 * second entry, and the first entry stays: Down and without a name. If the join fails altogether, the plan of the next
 * join removes that entry.
 */
export async function joinAndCleanUp<T>(
  run: RunParts<'access' | 'membership'>,
  inputs: NodeInputs,
  context: OperationContext,
  join: () => Promise<T>,
): Promise<T> {
  const begun = Date.now();
  const joined = await run.membership.trackJoin(inputs.clusterId, join);
  // Only the last join of the run cleans up, as the entries of machines that are still joining have no name either.
  if (Date.now() - begun > LONGEST_UNDISTURBED_JOIN && !run.membership.isJoining(inputs.clusterId)) {
    await removeStaleEntries(run.access, inputs, context, isNameless);
  }
  return joined;
}

/**
 * Removes the stale entries of a failed join that no plan has removed: the machine's engine has completed the join by
 * itself, or they weren't Down yet when the next join was planned.
 */
export async function cleanUpAfterFailedJoin(
  run: RunParts<'access' | 'membership'>,
  inputs: NodeInputs,
  context: OperationContext,
): Promise<void> {
  const isStale = (node: ApiNode): boolean => {
    if (isStaleJoin(node)) return true;
    return isNameless(node) && isOld(node) && !run.membership.isJoining(inputs.clusterId);
  };
  await removeStaleEntries(run.access, inputs, context, isStale);
}

const isOld = ({ CreatedAt: created }: ApiNode): boolean => Date.now() - Date.parse(created) > LONGEST_UNDISTURBED_JOIN;

/** Prints a warning if that fails, as the node itself has joined. */
async function removeStaleEntries(
  access: Access,
  inputs: NodeInputs,
  context: OperationContext,
  isStale: (node: ApiNode) => boolean,
): Promise<void> {
  const remove = async (): Promise<void> => {
    await access.onManager(inputs, context, async ({ api }) => {
      const stale = (await api.nodes({}, { signal: context.signal })).filter(isStale);
      for (const { ID } of stale) await removeEntry(api, ID, true, context);
    });
  };
  await remove().catch((error: unknown) => {
    context.warn(`${inputs.name}: can’t remove the stale node entries that its join left behind: ${messageOf(error)}`);
  });
}
