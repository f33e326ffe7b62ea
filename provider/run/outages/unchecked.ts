/**
 * Makes the next update check the resources whose machine a refresh couldn't reach. Such a machine may come back
 * reinstalled, even with its old host key. So the refresh sets the output `isUnchecked` on its resources, and `diff`
 * reports that output as a change.
 */
import { isConnectionFailure } from '../../../core/errors';
import { type SshConnection } from '../../../core/ssh/session';
import { type MachineEndpoint } from '../../../core/swarm/endpoints';
import { SHORT_TIMEOUTS } from '../../../operations/access/limits';
import { type Diff, type OperationContext } from '../../protocol/resource';
import { valueDiff } from '../inputs';
import { type RunParts } from '../run';

export interface Checked {
  /** True if the last attempt to check the resource has not reached its machine, or for a stack, a manager. */
  isUnchecked?: true;
  /** True if a change of the resource waits for its machine, which was down. `status` names such resources. */
  isPending?: true;
}

/** Path of the change for a resource that is unchecked or pending. */
export const UNCHECKED = 'isUnchecked';

export function uncheckedDiff({ isUnchecked, isPending }: Checked): Diff['changes'] {
  return valueDiff(UNCHECKED, isUnchecked ?? isPending, undefined, { input: false });
}

/** Returns true if a resource has no other change than being unchecked, so that it can wait for its machine. */
export function isOnlyUnchecked({ changes }: Diff): boolean {
  return UNCHECKED in changes && Object.keys(changes).length === 1;
}

/**
 * Connects to a machine for a refresh. Returns undefined after any failure to connect, even for another host key, as a
 * cloud may have given the machine's last address to somebody else. The machine's Engine resource reports the failure.
 */
export async function connectForRefresh(
  { downNodes }: RunParts<'downNodes'>,
  { name, connection }: MachineEndpoint,
  context: OperationContext,
): Promise<SshConnection | undefined> {
  try {
    return await downNodes.logIn({ name, connection: { ...connection, ...SHORT_TIMEOUTS } }, context);
  } catch (error) {
    if (context.signal.aborted || !isConnectionFailure(error)) throw error;
    return undefined;
  }
}
