/** Connects to a machine that is about to get a static address, and may or may not have it already. */
import { StepError } from '../../../core/errors';
import { type SshConnection } from '../../../core/ssh/session';
import { type MachineEndpoint } from '../../../core/swarm/endpoints';
import { type Access } from '../../../operations/access/access';
import { type OperationContext } from '../../protocol/resource';

/** Connection settings for an address that the machine may not have yet. */
export const SINGLE_ATTEMPT = { dialErrorLimit: 1, perDialTimeout: 5 };

/** A connected machine and the host that it answered at. */
export interface ReachedHost {
  ssh: SshConnection;
  host: string;
}

/**
 * Connects to a machine at its new address, or else at its current one. Another machine at the same address would be
 * detected by its host key.
 * @param foundAt current address. Default: the new one
 */
export async function findMachine(
  access: Access,
  { name, connection }: MachineEndpoint,
  foundAt = connection.host,
  context: OperationContext,
): Promise<ReachedHost> {
  const at = async (host: string, timeouts = {}): Promise<ReachedHost> => {
    context.status(`looking for ${name} at ${host}`);
    return { host, ssh: await access.ssh({ name, connection: { ...connection, ...timeouts, host } }, context) };
  };
  if (foundAt === connection.host) return at(foundAt);
  try {
    return await at(connection.host, SINGLE_ATTEMPT);
  } catch (error) {
    context.signal.throwIfAborted();
    if (!(error instanceof StepError) || error.code !== 'unreachable') throw error;
    return at(foundAt);
  }
}
