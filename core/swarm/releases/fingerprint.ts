/** Makes and compares the fingerprints of services and networks. describe.ts describes the single fields. */
import { diffTrees } from '../../compose/diff';
import { IMAGE_LABEL } from '../../compose/swarm-spec/service';
import { chosenOptions } from '../../docker/network-options';
import type { NetworkRequest } from '../../docker/requests';
import type { ApiNetwork, ApiServiceMode, ServiceSpec } from '../../docker/types';
import { isRecord } from '../../records';
import { withKeptOwners } from '../data/volumes/owners';
import { withoutEncryption } from '../encryption';
import { withoutRuns } from '../schedules/marks';
import { withDeclaredFailureAction } from '../services/failure-action';
import { withoutTimeToStart } from '../services/health-checks';
import { withoutKeepalive } from '../services/keepalive';
import { withoutLogLimit } from '../services/log-limit';
import { modeName } from '../services/mode';
import { describeRest, PARTS, record, set, type Description } from './describe';

/**
 * The declared settings of a service or a network, by their paths in a compose file. Settings without a key in a
 * compose file are under `other`, by their names in the Engine API. Equivalent services have equal fingerprints:
 * defaults, values that swarm adds, settings that a deployment adds, such as the log limit, forced restarts and the
 * runs of scheduled jobs are left out.
 */
export type Fingerprint = Readonly<Record<string, Description>>;

/** Fields of the spec that users don't declare. */
const UNDECLARED = ['Name', 'TaskTemplate.ForceUpdate', 'TaskTemplate.Runtime', 'TaskTemplate.ContainerSpec.Isolation'];

/**
 * Returns the fingerprint of an existing or planned service.
 *
 * @param networkNames the name of each network by its id; a network without a name here keeps its id
 */
export function fingerprintService(spec: ServiceSpec, networkNames: Readonly<Record<string, string>>): Fingerprint {
  // With an empty list, `withKeptOwners` removes the `NoCopy` that a deployment sets on some mounts.
  const declared = withKeptOwners(
    withoutTimeToStart(withoutLogLimit(withoutKeepalive(withoutRuns(withDeclaredFailureAction(spec))))),
    [],
  );
  // Each described field is taken out of this copy. What remains at the end goes under `other`.
  const undescribed = JSON.parse(JSON.stringify(declared)) as Tree;
  const print: Tree = {};
  const { replicas, concurrent } = countsOf(spec.Mode);
  const put = (to: string, description: Description | undefined): void => {
    if (description !== undefined) setAt(print, to.split('.'), description);
  };
  for (const [from, to, describe] of PARTS) put(to, describe(takeAt(undescribed, from.split('.'))));
  put('deploy.mode', modeName(spec.Mode));
  put('deploy.replicas', replicas);
  put('deploy.max_concurrent', concurrent);
  put('networks', networksOf(takeAt(undescribed, ['TaskTemplate', 'Networks']), networkNames));
  for (const path of [...UNDECLARED, 'Mode']) takeAt(undescribed, path.split('.'));
  put('other', record(remainder(undescribed)));
  return print as Fingerprint;
}

/**
 * Upgrades a fingerprint from an older state: each setting under `other` that {@link PARTS} knows moves to its key in a
 * compose file.
 */
export function withComposeKeys({ other, ...known }: Fingerprint): Fingerprint {
  const print = JSON.parse(JSON.stringify(known)) as Tree;
  const rest = new Map(Object.entries((other ?? {}) as Record<string, string>));
  for (const [from, to, describe] of PARTS) {
    const json = rest.get(from);
    const description = json === undefined ? undefined : describe(JSON.parse(json));
    if (description !== undefined) setAt(print, to.split('.'), description);
    rest.delete(from);
  }
  return { ...print, ...(rest.size > 0 && { other: Object.fromEntries(rest) }) };
}

/**
 * Returns the fingerprint of a network, without the encryption that the swarm's setting adds: the Cluster compares
 * that.
 * @param subnets true if the user chose them; subnets that swarm assigned are left out
 */
export function fingerprintNetwork(network: ApiNetwork | NetworkRequest, subnets: boolean): Fingerprint {
  const { Driver, Attachable, Internal, Labels, Options, IPAM } = withoutEncryption(network);
  const settings: Record<string, Description | undefined> = {
    driver: Driver,
    driver_opts: record(chosenOptions(Options ?? null)),
    attachable: Attachable ? 'true' : undefined,
    internal: Internal ? 'true' : undefined,
    labels: record(Labels),
    ipam_driver: IPAM?.Driver === 'default' ? undefined : IPAM?.Driver,
    subnets: subnets ? set((IPAM?.Config ?? []).flatMap(({ Subnet }) => Subnet ?? [])) : undefined,
  };
  return Object.fromEntries(Object.entries(settings).filter(([, value]) => value !== undefined)) as Fingerprint;
}

/** Returns true if the services or networks are equivalent. */
export function isSame(one: Fingerprint, other: Fingerprint): boolean {
  return diffTrees(one, other, () => false).length === 0;
}

/** Names the settings in which two services differ, such as `image` or `deploy.placement`. */
export function changedSettings(one: Fingerprint, other: Fingerprint): string[] {
  const settings = diffTrees(one, other, () => false).map(({ keys }) => {
    // This label repeats the image's name, so its change is no change of the user's labels.
    if (keys.includes(IMAGE_LABEL)) return 'image';
    return keys.slice(0, keys[0] === 'deploy' || keys[0] === 'other' ? 2 : 1).join('.');
  });
  return [...new Set(settings)];
}

function countsOf({ Replicated, ReplicatedJob, Global, GlobalJob }: ApiServiceMode): {
  replicas?: string;
  concurrent?: string;
} {
  if (Global ?? GlobalJob) return {};
  if (!ReplicatedJob) return { replicas: String(Replicated?.Replicas ?? 1) };
  const { MaxConcurrent = 1, TotalCompletions = MaxConcurrent } = ReplicatedJob;
  const concurrent = MaxConcurrent === TotalCompletions ? undefined : String(MaxConcurrent);
  return { replicas: String(TotalCompletions), concurrent };
}

/** Returns the aliases by network name. The list of aliases can be empty. */
function networksOf(value: unknown, names: Readonly<Record<string, string>>): Description | undefined {
  const networks = (value ?? []) as { Target: string; Aliases?: string[]; [more: string]: unknown }[];
  const entries = networks.map(({ Target, Aliases, ...more }): [string, string[]] => {
    const rest = describeRest(more);
    const lines = [...(set(Aliases) ?? [])];
    if (rest !== '') lines.push(rest);
    return [names[Target] ?? Target, lines];
  });
  if (entries.length === 0) return undefined;
  return Object.fromEntries(entries.sort(([one], [other]) => (one < other ? -1 : 1)));
}

type Tree = Record<string, unknown>;

/** Removes the value at a path and returns it. */
function takeAt(tree: Tree, [key = '', ...rest]: readonly string[]): unknown {
  const inner = tree[key];
  if (rest.length > 0) return isRecord(inner) ? takeAt(inner, rest) : undefined;
  Reflect.deleteProperty(tree, key);
  return inner;
}

function setAt(tree: Tree, [key = '', ...rest]: readonly string[], value: unknown): void {
  if (rest.length === 0) tree[key] = value;
  else setAt((tree[key] ??= {}) as Tree, rest, value);
}

/** Describes all remaining values, by path. */
function remainder(value: unknown, path: readonly string[] = []): Record<string, string> {
  if (isRecord(value)) {
    return Object.assign(
      {},
      ...Object.entries(value).map(([key, inner]) => remainder(inner, [...path, key])),
    ) as Record<string, string>;
  }
  const rest = describeRest(value);
  return rest === '' ? {} : { [path.join('.')]: rest };
}
