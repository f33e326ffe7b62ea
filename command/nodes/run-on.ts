/** Chooses nodes, and runs a command on them in parallel. */
import { Option } from 'commander';
import { Failure, messageOf, usageError } from '../../core/errors';
import { type MachineEndpoint } from '../../core/swarm/endpoints';
import { type SwarmAccess } from '../../operations/access/access';
import { type StoredNode } from '../stored';

export function nodesOption(): Option {
  const option = new Option('--nodes <names>', 'names of nodes, or the roles manager or worker').default('');
  return option.argParser((names, earlier: string) => `${earlier} ${names}`.trim());
}

/**
 * Selects the nodes that `--nodes` names.
 * @param words names and roles, separated by spaces or commas; empty for all
 * @throws Error for unknown words
 */
export function selectNodes(targets: readonly StoredNode[], words: string): StoredNode[] {
  const wanted = words.split(/[\s,]+/).filter(Boolean);
  const unknown = wanted.find((word) => !targets.some(({ name, role }) => word === name || word === role));
  if (unknown !== undefined) {
    const names = targets.map(({ name }) => name).join(', ');
    throw new Failure({
      cause: `there is no node '${unknown}'`,
      fix: `set --nodes to manager, worker or any of these names: ${names}`,
    });
  }
  return targets.filter(({ name, role }) => wanted.length === 0 || wanted.includes(name) || wanted.includes(role));
}

export type LogIn = Pick<SwarmAccess, 'logIn'>;

/** Result of a command on one node. */
export interface NodeResult {
  name: string;
  /** Exit status; null if the command was ended by a signal or never started. */
  status: number | null;
  stdout: string;
  stderr: string;
  /** Reason if the command couldn't be started. */
  failure?: string;
}

/** Runs a command as root on all nodes at once. */
export function runOn(access: LogIn, nodes: readonly MachineEndpoint[], command: string): Promise<NodeResult[]> {
  return Promise.all(nodes.map((node) => runOnNode(access, node, command)));
}

/** @param stdin standard input of the command. Default: none */
export async function runOnNode(
  { logIn }: LogIn,
  node: MachineEndpoint,
  command: string,
  stdin?: Buffer,
): Promise<NodeResult> {
  const { name } = node;
  try {
    const ssh = await logIn(node);
    const { code, stdout, stderr } = await ssh.exec(command, { timeoutSeconds: Infinity, stdin, loginShell: true });
    return { name, status: code, stdout, stderr };
  } catch (error) {
    return { name, status: null, stdout: '', stderr: '', failure: messageOf(error) };
  }
}

/** Returns the text to print for a result. */
export function textOf({ status, stdout, stderr, failure }: NodeResult): string {
  if (failure !== undefined) return failure;
  const end = status === 0 ? '' : `exit status ${String(status)}\n`;
  return `${stdout}${stderr}${end}` || 'done';
}

/** @throws Failure (`usage`) with the names that exist */
export function nodeNamed(nodes: readonly StoredNode[], name: string): StoredNode {
  const found = nodes.find((node) => node.name === name);
  if (found) return found;
  throw usageError(`there is no node '${name}'`, `use one of: ${nodes.map((node) => node.name).join(', ')}`);
}
