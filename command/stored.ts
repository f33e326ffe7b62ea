/** Reads an environment's state, which says how to reach its nodes whatever kind of machine they are. */
import { readFileSync } from 'node:fs';
import { commandLine } from '../core/command-line';
import type { StackModel } from '../core/compose/model';
import { wavesOf } from '../core/compose/order';
import { messageOf, withFix } from '../core/errors';
import { type Exposure, type PortRules, servicePorts } from '../core/hosts/published-ports';
import { servedNames } from '../core/https/route-labels';
import { HTTPS_STACK, PROXY_LABEL, PROXY_SERVICE } from '../core/https/sites';
import { grouped, isRecordOrList, mapValues } from '../core/records';
import { type Connection } from '../core/ssh/connection';
import { withLoginOf } from '../core/ssh/login';
import { withoutConnectionLines } from '../core/state/connection-encoding';
import { stackEncoding } from '../core/state/stack-encoding';
import { nameOf } from '../core/state/urn';
import { SIGNATURE_KEY, type PropertyMap } from '../core/state/values';
import { compareNames } from '../core/swarm/membership/nodes';
import type { Limits } from '../operations/access/limits';
import type { Logins } from '../operations/access/registry-logins';
import { describeImage, type PendingChange } from '../operations/health/pending';
import { type DeployedHttps } from '../operations/health/read-certificates';
import type { StackOrder } from '../operations/power/stop-order';
import { readEnvironment } from './project/environment-file';
import { requireState, stateFiles } from './project/state/presence';
import { type NamedEnvironment } from './target';

/** The format of Pulumi's state files. Source: pulumi/pulumi, apitype.DeploymentSchemaVersionCurrent. */
const STATE_VERSION = 3;

/** A node as recorded in the state. */
export interface StoredNode {
  name: string;
  role: string;
  /** Advertise address. */
  address: string;
  connection: Connection;
  labels?: Record<string, string>;
  availability?: string;
  /** True if the environment has created its machine. */
  isMade?: boolean;
  /** Longest waits, as the environment file has them. */
  limits?: Partial<Limits>;
}

/** A resource in an exported state. */
export interface StoredResource {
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

/** Reads the resources of an environment's swarm out of its state. @throws Error if it isn't clear which swarm is meant */
export function resourcesOf(target: NamedEnvironment, exported = exportState(target)): StoredResource[] {
  const resources = ofOneSwarm(resourcesIn(exported), target.environment);
  if (resources) return resources;
  throw new Error(
    withFix(
      `the program of ${target.environment} has several swarms, and none is named ${target.environment}`,
      'use docker on a manager of the swarm that you mean; or give each swarm a Pulumi stack of its own',
    ),
  );
}

export function allResourcesOf(target: NamedEnvironment): StoredResource[] {
  return resourcesIn(exportState(target));
}

/** True if a run had begun a step when the state was written: it is still running, or was killed. */
export function hasPendingOperations(exported: string): boolean {
  const { deployment } = JSON.parse(exported) as { deployment?: { pending_operations?: unknown[] } };
  return (deployment?.pending_operations?.length ?? 0) > 0;
}

/** Returns the state as JSON, with its secrets. @throws Error if the environment has none */
export function exportState({ project, environment }: NamedEnvironment): string {
  requireState({ project, environment });
  try {
    return project.pulumi(['stack', 'export', '--show-secrets', '--stack', environment]);
  } catch (error) {
    if (!messageOf(error).startsWith('no stack named')) throw error;
    readEnvironment(project, environment, String);
    throw new Error(withFix(`${environment} is not deployed`, commandLine('up', environment)), { cause: error });
  }
}

/** Returns the resources with their secrets encrypted, and those that are still to be deleted; none if that fails. */
export function encryptedResourcesOf(target: NamedEnvironment): StoredResource[] {
  const resources = deploymentInFile(target)?.resources;
  if (resources) return resources;
  const { status, stdout } = target.project.tryPulumi(['stack', 'export', '--stack', target.environment]);
  if (status !== 0) return [];
  return (JSON.parse(stdout) as { deployment?: { resources?: StoredResource[] } }).deployment?.resources ?? [];
}

/** Reads a state from its folder, which saves a start of Pulumi. Undefined for other backends and unknown formats. */
export function deploymentInFile(target: NamedEnvironment): { resources?: StoredResource[] } | undefined {
  const files = stateFiles(target);
  try {
    const { version, checkpoint } = JSON.parse(files ? readFileSync(files.state, 'utf8') : '{}') as {
      version?: number;
      checkpoint?: { latest?: { resources?: StoredResource[] } };
    };
    return version === STATE_VERSION ? checkpoint?.latest : undefined;
  } catch {
    // Pulumi may know better, or says what is wrong.
    return undefined;
  }
}

/** Of a program with several swarms, leaves out all but the one with this name; undefined if no swarm has it. */
export function ofOneSwarm(resources: StoredResource[], name: string): StoredResource[] | undefined {
  const swarms = resources.filter(({ type }) => type === 'swarm:index:Cluster');
  if (swarms.length < 2) return resources;
  const own = swarms.find(({ urn }) => nameOf(urn) === name);
  return own && resources.filter(({ type, provider }) => !type.startsWith('swarm:index:') || provider === own.provider);
}

/** @param exported by `pulumi stack export`; without `--show-secrets`, secrets are hidden */
export function resourcesIn(exported: string): StoredResource[] {
  const { deployment } = JSON.parse(exported) as { deployment?: { resources?: StoredResource[] } };
  const resources = (deployment?.resources ?? []).filter(({ delete: isOld }) => !isOld);
  return resources.map((resource) => ({
    ...resource,
    inputs: decrypted(resource.inputs) as object,
    outputs: decrypted(resource.outputs) as object,
  }));
}

export function nodesAmong(resources: readonly StoredResource[]): StoredNode[] {
  // The login that machines share is in their provider's configuration.
  const providers = resources.filter(({ type }) => type === 'pulumi:providers:swarm');
  const logins = new Map(providers.map(({ urn, id, inputs }) => [`${urn}::${id}`, inputs as { login?: Connection }]));
  return resources
    .filter(({ type }) => type === 'swarm:index:Node')
    .map(({ inputs, provider = '' }) => {
      const node = withoutConnectionLines({ ...inputs }) as unknown as StoredNode;
      return { ...node, connection: withLoginOf(node.connection, logins.get(provider)?.login ?? {}) };
    })
    .sort((one, other) => compareNames(one.name, other.name));
}

/** Returns the outputs of an environment as `pulumi stack output` shows them, with its secrets hidden. */
export function outputsIn(exported: string): object {
  const hide = (_: string, value: unknown): unknown =>
    isRecordOrList(value) && SIGNATURE_KEY in value ? '[secret]' : value;
  const { deployment } = JSON.parse(exported, hide) as { deployment?: { resources?: StoredResource[] } };
  return deployment?.resources?.find(({ type }) => type === 'pulumi:pulumi:Stack')?.outputs ?? {};
}

function decrypted(value: unknown): unknown {
  if (!isRecordOrList(value)) return value;
  if (Array.isArray(value)) return value.map(decrypted);
  // An exported secret is an object with a signature, and its value as JSON.
  if (!(SIGNATURE_KEY in value)) return mapValues(value, decrypted);
  const { plaintext } = value as { plaintext?: string };
  return plaintext === undefined ? '[secret]' : decrypted(JSON.parse(plaintext));
}

const STACK = 'swarm:index:Stack';

/** A stack as recorded in the state. */
export interface StoredStack {
  urn: string;
  name: string;
  /** True if its last deployment has failed. */
  hasFailed: boolean;
  model?: StackModel;
  convergeTimeoutSeconds?: number;
  portRules?: PortRules;
  /** Secret. */
  registries?: Logins;
  /** Names of the stacks that it depends on. */
  needs: string[];
}

/** @param resources of an environment's state */
export function stacksAmong(resources: readonly StoredResource[]): StoredStack[] {
  const stacks = resources.filter(({ type }) => type === STACK);
  const names = new Map(stacks.map(({ urn, inputs }) => [urn, nameIn(inputs)]));
  return stacks.map(({ urn: own, inputs, outputs, dependencies = [] }) => {
    const { deployed } = (outputs ?? {}) as { deployed?: object };
    const hasFailed = deployed !== undefined && Object.keys(deployed).length === 0;
    const { model, convergeTimeoutSeconds, portRules, registries } = stackEncoding.decode(
      inputs as PropertyMap,
    ) as Partial<StoredStack>;
    const needs = dependencies.flatMap((urn) => names.get(urn) ?? []);
    return { urn: own, name: nameIn(inputs), hasFailed, model, convergeTimeoutSeconds, portRules, registries, needs };
  });
}

/** Returns the declared ports of each stack, with their rules. */
export function exposuresOf(stacks: readonly StoredStack[]): Exposure[] {
  return stacks.map(({ name, model, portRules }) => ({ ports: servicePorts(name, model), rules: portRules }));
}

/** @param resources of an environment's state */
export function stackOrders(resources: readonly StoredResource[]): StackOrder[] {
  return stacksAmong(resources).map(({ name, model, needs }) => {
    const startGroups = wavesOf(model?.services ?? {}).map((services) => services.map((each) => `${name}_${each}`));
    return { name, needs, startGroups };
  });
}

function nameIn(inputs: object | undefined): string {
  return (inputs as { name: string }).name;
}

/** Returns undefined if the environment has no sites. Doesn't use its outputs, which a failed run removes. */
export function httpsAmong(resources: readonly StoredResource[]): DeployedHttps | undefined {
  const stack = stacksAmong(resources).find(({ name }) => name === HTTPS_STACK);
  const sites = servedNames(stack?.model?.services[PROXY_SERVICE]?.labels ?? {});
  const proxies = nodesAmong(resources).filter(({ labels }) => labels?.[PROXY_LABEL.key] === PROXY_LABEL.value);
  return sites.length > 0
    ? { sites: sites.sort((one, other) => compareNames(one.name, other.name)), proxies }
    : undefined;
}

/** Lists the nodes that have rules for published ports. */
export function filteringNodesAmong(resources: readonly StoredResource[]): StoredNode[] {
  const names = new Set(
    resources.filter(({ type }) => type === 'swarm:index:PortFilter').map(({ inputs }) => nameIn(inputs)),
  );
  return nodesAmong(resources).filter(({ name }) => names.has(name));
}

/** Returns the built images of the last `up`, by the names of the machines. */
export function builtImagesAmong(resources: readonly StoredResource[]): Map<string, string[]> {
  const all = resources.filter(({ type }) => type === 'swarm:index:NodeImage');
  const byMachine = [...grouped(all, ({ inputs }) => nameIn(inputs))];
  return new Map(byMachine.map(([name, own]) => [name, own.map(({ inputs }) => (inputs as { image: string }).image)]));
}

/** Lists the changes that a run has left for nodes that were down. */
export function pendingAmong(resources: readonly StoredResource[]): PendingChange[] {
  return resources.flatMap(({ type, inputs, outputs }) => {
    if (!outputs || !('isPending' in outputs)) return [];
    // A refresh marks a filter that has the current rules beside earlier ones. The verdict asks the node about those.
    if (type === 'swarm:index:PortFilter' && !('applied' in outputs)) return [];
    const { image = '', stack = '' } = inputs as { image?: string; stack?: string };
    const lacks = {
      'swarm:index:NodeImage': describeImage(image),
      'swarm:index:PortFilter': 'the current rules for published ports',
      'swarm:index:Host': 'the current rules of its firewall',
      'swarm:index:Scheduler': `the timer for the schedules of ${stack}`,
      'swarm:index:Backup': 'the current settings of its backups',
    }[type];
    return lacks === undefined ? [] : [{ node: nameIn(inputs), lacks }];
  });
}
