/** The running swarm of an environment, reached as its state says: so it works with every kind of machine. */
import { type Tell } from '../operations/context';
import { Access, type RunOnManager } from '../provider/shared/access';
import { type ManagerEndpoint } from '../provider/shared/endpoints';
import type { Target } from './environment';
import { nodesOf, prefixLines, type Target as Node } from './nodes';

/** Time for an election of a leader. There is no wait for machines that are off. */
const QUORUM_SECONDS = 15;

/**
 * Opens connections to an environment's managers for the duration of `work`.
 * @param nodes of the environment, if its state has been read already
 * @throws Error if the environment has no nodes
 */
export async function withSwarm<T>(
  target: Target,
  signal: AbortSignal,
  work: (onManager: RunOnManager) => Promise<T>,
  nodes: readonly Node[] = nodesOf(target),
): Promise<T> {
  const swarm = { managers: managersAmong(nodes), limits: { quorumSeconds: QUORUM_SECONDS } };
  const access = new Access();
  const context = { isRefresh: true, status: (): void => undefined, signal };
  try {
    return await work((task) => access.onManager(swarm, context, task));
  } finally {
    await access.close();
  }
}

/** Returns a signal that is aborted by Ctrl-C or SIGTERM. */
export function interruption(): AbortSignal {
  const interrupted = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM']) {
    process.once(name, () => {
      interrupted.abort();
    });
  }
  return interrupted.signal;
}

/** Lets Ctrl-C and SIGTERM end the process again, after {@link interruption}. */
export function endInterruption(): void {
  process.removeAllListeners('SIGINT').removeAllListeners('SIGTERM');
}

/** Returns the function that prints a line about a machine, with the messages in one column. */
export function tellAbout(machines: readonly Node[]): Tell {
  const width = Math.max(...machines.map(({ name }) => name.length));
  return (machine, message) => {
    console.log(prefixLines(machine, width, message));
  };
}

/** Returns the managers among an environment's nodes, as the provider's functions take them. */
export function managersAmong(nodes: readonly Node[]): ManagerEndpoint[] {
  const managers = nodes.filter(({ role }) => role === 'manager');
  // One try shows which machines are off; more would only take time.
  return managers.map(({ name, address, connection }) => ({
    name,
    address,
    connection: { dialErrorLimit: 1, ...connection },
  }));
}
