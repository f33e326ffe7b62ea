/** The running swarm of an environment, reached as its state says: so it works with every kind of machine. */
import { type Owner } from '../core/swarm/owner';
import { type Tell } from '../operations/context';
import { Access, type ConnectedMachine, type RunOnManager } from '../provider/shared/access';
import { type ManagerEndpoint } from '../provider/shared/endpoints';
import type { Target } from './environment';
import { nodesOf, prefixLines, type Target as Node } from './nodes';
import { UsageError } from './project';
import { readProjectFile } from './pulumi/settings';
import type { Stack } from './state/presence';

/** Time for an election of a leader. There is no wait for machines that are off. */
const QUORUM_SECONDS = 15;

/** Logs in to a node of the environment. */
export type Connect = (node: Node) => Promise<ConnectedMachine>;

/**
 * Opens connections to an environment's machines for the duration of `work`.
 * @param nodes of the environment, if its state has been read already
 * @throws Error if the environment has no nodes
 */
export async function withSwarm<T>(
  target: Target,
  signal: AbortSignal,
  work: (onManager: RunOnManager, connect: Connect) => Promise<T>,
  nodes: readonly Node[] = nodesOf(target),
): Promise<T> {
  const swarm = { managers: managersAmong(nodes), limits: { quorumSeconds: QUORUM_SECONDS } };
  const access = accessOf(target);
  const context = { isRefresh: true, status: (): void => undefined, signal };
  let ownerCheck: Promise<unknown> | undefined;
  try {
    return await work(
      (task) => access.onManager(swarm, context, task),
      async (node) => {
        await (ownerCheck ??= access.checkOwner(swarm.managers, context));
        return access.connect(withOneTry(node), context);
      },
    );
  } finally {
    await access.close();
  }
}

/** Returns an environment as the mark of its swarm names it. */
export function ownerOf({ project, environment }: Stack): Owner {
  return { project: readProjectFile(project.folder).name ?? '', environment };
}

/** Returns new connections for an environment. Managers of another environment's swarm are refused. */
export function accessOf(target: Stack): Access {
  return new Access(ownerOf(target));
}

/**
 * For commands that act on machines without asking a manager first.
 * @param shared the command's connections. Default: new ones, which are closed again
 * @throws ForeignSwarm if the nodes are in the swarm of another environment
 */
export async function requireOwnSwarm(target: Stack, nodes: readonly Node[], shared?: Access): Promise<void> {
  const access = shared ?? accessOf(target);
  try {
    await access.checkOwner(managersAmong(nodes), { signal: new AbortController().signal, status: () => undefined });
  } finally {
    if (!shared) await access.close();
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

/** @throws UsageError with the names that exist */
export function nodeNamed(nodes: readonly Node[], name: string): Node {
  const found = nodes.find((node) => node.name === name);
  if (found) return found;
  throw new UsageError(`there is no node '${name}'\n  fix: use one of: ${nodes.map((node) => node.name).join(', ')}`);
}

/** Returns the managers among an environment's nodes, as the provider's functions take them. */
export function managersAmong(nodes: readonly Node[]): ManagerEndpoint[] {
  return nodes.filter(({ role }) => role === 'manager').map(withOneTry);
}

/** One try shows which machines are off; more would only take time. */
function withOneTry({ name, address, connection }: Node): ManagerEndpoint {
  return { name, address, connection: { dialErrorLimit: 1, ...connection } };
}
