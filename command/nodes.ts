/**
 * Runs a command on the nodes of an environment in parallel. The connections are read from the environment's state,
 * which works for every kind of machine.
 */
import { commandLine, isPackaged } from '../core/command-line';
import { messageOf } from '../core/errors';
import { isRecordOrList, mapValues } from '../core/records';
import { type Connection } from '../core/ssh/connection';
import { withLoginOf } from '../core/ssh/login';
import { ConnectionPool } from '../core/ssh/pool';
import { compareNames } from '../core/swarm/membership/nodes';
import { nameOf } from '../provider/protocol/urn';
import { SIGNATURE_KEY } from '../provider/protocol/values';
import { withoutConnectionLines } from '../provider/shared/connection-encoding';
import type { Limits } from '../provider/shared/limits';
import type { Target as Environment } from './environment';
import { readEnvironment } from './environment-file';
import { requireState } from './state/presence';

/** A node as recorded in the state. */
export interface Target {
  name: string;
  role: string;
  /** Advertise address. */
  address: string;
  connection: Connection;
  labels?: Record<string, string>;
  /** True if the environment has created its machine. */
  isMade?: boolean;
  /** Longest waits, as the environment file has them. */
  limits?: Partial<Limits>;
}

/** A resource in an exported state. */
export interface Resource {
  urn: string;
  type: string;
  /** What its provider knows it by. */
  id?: string;
  /** Secrets are shown as they are. */
  inputs?: object;
  outputs?: object;
  /** URN and id of its provider, joined by `::`. */
  provider?: string;
  /** URNs of the resources that it needs. */
  dependencies?: string[];
  /** Another one has taken its place, and it is still to be deleted. */
  delete?: boolean;
}

/**
 * Reads an environment's nodes from its state.
 * @param resources of the state, if it has been read already
 * @throws Error if there are none
 */
export function nodesOf(
  { project, environment }: Pick<Environment, 'project' | 'environment'>,
  resources = resourcesOf({ project, environment }),
): Target[] {
  const targets = nodesAmong(resources);
  if (targets.length > 0) return targets;
  throw new Error(`${environment} has no nodes\n  fix: ${commandLine('up', environment)}`);
}

/** Reads the resources of an environment's swarm out of its state. @throws Error if it isn't clear which swarm is meant */
export function resourcesOf(target: Pick<Environment, 'project' | 'environment'>): Resource[] {
  const resources = ofOneSwarm(allResourcesOf(target), target.environment);
  if (resources) return resources;
  throw new Error(
    `the program of ${target.environment} has several swarms, and none is named ${target.environment}\n` +
      '  fix: use docker on a manager of the swarm that you mean; or give each swarm a Pulumi stack of its own',
  );
}

export function allResourcesOf({ project, environment }: Pick<Environment, 'project' | 'environment'>): Resource[] {
  requireState({ project, environment });
  try {
    return resourcesIn(project.pulumi(['stack', 'export', '--show-secrets', '--stack', environment]));
  } catch (error) {
    if (!messageOf(error).startsWith('no stack named')) throw error;
    readEnvironment(project, environment, String);
    throw new Error(`${environment} is not deployed\n  fix: ${commandLine('up', environment)}`, { cause: error });
  }
}

/** Of a program with several swarms, leaves out all but the one with this name; undefined if there is none. */
export function ofOneSwarm(resources: Resource[], name: string): Resource[] | undefined {
  const swarms = resources.filter(({ type }) => type === 'swarm:index:Cluster');
  if (swarms.length < 2) return resources;
  const own = swarms.find(({ urn }) => nameOf(urn) === name);
  return own && resources.filter(({ type, provider }) => !type.startsWith('swarm:index:') || provider === own.provider);
}

/** @param exported by `pulumi stack export --show-secrets` */
export function resourcesIn(exported: string): Resource[] {
  const { deployment } = JSON.parse(exported) as { deployment?: { resources?: Resource[] } };
  const resources = (deployment?.resources ?? []).filter(({ delete: isOld }) => !isOld);
  return resources.map((resource) => ({
    ...resource,
    inputs: decrypted(resource.inputs) as object,
    outputs: decrypted(resource.outputs) as object,
  }));
}

export function nodesAmong(resources: readonly Resource[]): Target[] {
  // The login that machines share is in their provider's configuration.
  const providers = resources.filter(({ type }) => type === 'pulumi:providers:swarm');
  const logins = new Map(providers.map(({ urn, id, inputs }) => [`${urn}::${id}`, inputs as { login?: Connection }]));
  return resources
    .filter(({ type }) => type === 'swarm:index:Node')
    .map(({ inputs, provider = '' }) => {
      const node = withoutConnectionLines({ ...inputs }) as unknown as Target;
      return { ...node, connection: withLoginOf(node.connection, logins.get(provider)?.login ?? {}) };
    })
    .sort((one, other) => compareNames(one.name, other.name));
}

/** Returns the outputs of an environment as `pulumi stack output` shows them, with its secrets hidden. */
export function outputsIn(exported: string): object {
  const hide = (_: string, value: unknown): unknown =>
    isRecordOrList(value) && SIGNATURE_KEY in value ? '[secret]' : value;
  const { deployment } = JSON.parse(exported, hide) as { deployment?: { resources?: Resource[] } };
  return deployment?.resources?.find(({ type }) => type === 'pulumi:pulumi:Stack')?.outputs ?? {};
}

function decrypted(value: unknown): unknown {
  if (!isRecordOrList(value)) return value;
  if (Array.isArray(value)) return value.map(decrypted);
  // An exported secret is an object with a signature, and its value as JSON.
  if (SIGNATURE_KEY in value) return decrypted(JSON.parse((value as { plaintext: string }).plaintext));
  return mapValues(value, decrypted);
}

/**
 * Selects nodes. @param words names and roles, separated by spaces or commas; empty for all @throws Error for unknown
 * words
 */
export function selectNodes(targets: readonly Target[], words: string): Target[] {
  const wanted = words.split(/[\s,]+/).filter(Boolean);
  const unknown = wanted.find((word) => !targets.some(({ name, role }) => word === name || word === role));
  if (unknown !== undefined) {
    const names = targets.map(({ name }) => name).join(', ');
    const option = isPackaged() ? '--nodes' : 'NODES';
    throw new Error(
      `there is no node '${unknown}'\n  fix: set ${option} to manager, worker or any of these names: ${names}`,
    );
  }
  return targets.filter(({ name, role }) => wanted.length === 0 || wanted.includes(name) || wanted.includes(role));
}

/** Prefixes each line of a node's output with its name, so that the lines can be searched and sorted. */
export function prefixLines(name: string, width: number, text: string): string {
  const lines = text.replace(/\n$/, '').split('\n');
  return lines.map((line) => `${name.padEnd(width)}  ${line}`.trimEnd()).join('\n');
}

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

/**
 * Runs a command as root on all targets, and calls `report` for each node when it is done.
 * @param stdin standard input of the command. Default: none
 */
export async function runOn(
  targets: readonly Target[],
  command: string,
  report: (result: NodeResult) => void,
  stdin?: Buffer,
): Promise<NodeResult[]> {
  const pool = new ConnectionPool();
  const results = await Promise.all(
    targets.map(async (target) => {
      const result = await runOnNode(pool, target, command, stdin);
      report(result);
      return result;
    }),
  );
  await pool.close();
  return results;
}

async function runOnNode(
  pool: ConnectionPool,
  { name, connection }: Target,
  command: string,
  stdin?: Buffer,
): Promise<NodeResult> {
  try {
    const ssh = await pool.get(name, { dialErrorLimit: 1, ...connection });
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
