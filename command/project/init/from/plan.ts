/**
 * For `init --from`: decides what the new environment file says about a running swarm. Labels, settings and stacks that
 * such a file can't express are listed apart. settings-text.ts writes the plan as YAML, and report.ts explains it.
 */
import { stackName } from '../../../../config/schema/stack';
import type { ApiNode, ApiSwarm } from '../../../../core/docker/types';
import { type ServicePort, runningPorts } from '../../../../core/hosts/published-ports';
import { cluster } from '../../../../core/settings/cluster';
import {
  checkClusterSettings,
  CLUSTER_DEFAULTS,
  type ClusterSettings,
  clusterSpecFromApi,
} from '../../../../core/swarm/cluster-settings';
import { type VolumePolicies } from '../../../../core/swarm/data/volumes/local';
import { disposableOf } from '../../../../core/swarm/data/volumes/marks';
import { encryptsNetworks } from '../../../../core/swarm/encryption';
import { checkLabels, userLabels } from '../../../../core/swarm/membership/labels';
import { swarmMtu } from '../../../../core/swarm/mtu';
import { addressOf, compareNames, isNameless, nameOf } from '../../../../core/swarm/nodes';
import { stackOf } from '../../../../core/swarm/specs';
import { findStacks, type FoundStack } from '../../../../core/swarm/takeover/found-stacks';
import type { RunningSwarm } from '../../../../core/swarm/takeover/stacks';
import type { SshRoute } from './logins';

/** All that was read from a manager. */
export type FoundSwarm = RunningSwarm & { swarm: ApiSwarm };

export interface PlannedNode {
  name: string;
  role: ApiNode['Spec']['Role'];
  address: string;
  availability: ApiNode['Spec']['Availability'];
  labels: Record<string, string>;
  /** Keys of the labels that are invalid in an environment file. */
  otherLabels: string[];
  /** Undefined if no login has worked. */
  route?: SshRoute;
  /** Why no login has worked. */
  failure?: string;
  /** True for a worker that is down. It is commented out in the file, as `up` would fail on it. */
  isLeftOut: boolean;
}

export interface InitPlan {
  nodes: PlannedNode[];
  /** The settings that differ from the defaults. */
  cluster: ClusterSettings & { encryptNetworks?: true };
  /** Names of settings whose values are invalid in an environment file. */
  otherSettings: string[];
  /** The volumes that are `disposable` by the labels of their services, which an earlier environment has set. */
  volumes: VolumePolicies;
  stacks: FoundStack[];
  /** Names of stacks that are invalid in an environment file. */
  otherStacks: string[];
  ports: ServicePort[];
}

/** @param logins how each node was reached, by node id; a node without an entry is down */
export function planOf(
  running: FoundSwarm,
  logins: ReadonlyMap<string, { route: SshRoute } | { failure: string }>,
): InitPlan {
  // A node without a host name has never reported to the swarm: it is joining, or its join was interrupted.
  const members = running.nodes.filter((node) => !isNameless(node));
  const nodes = members.map((node) => plannedNode(node, logins.get(node.ID)));
  const settings = settingsOf(running);
  // A problem at `defaultAddressPools[1]` counts for the whole setting.
  const otherSettings = checkClusterSettings(settings, (key) => key).map(({ path }) => path.replace(/\[.*/, ''));
  // `nodes` isn't sorted yet, so it has the order of `members`.
  const declaredMembers = members.filter((_, index) => nodes[index]?.isLeftOut === false);
  const stacks = findStacks({ ...running, nodes: declaredMembers }, settings);
  const hasValidName = ({ name }: FoundStack): boolean => stackName.safeParse(name).success;
  return {
    nodes: nodes.sort((one, other) => compareNames(one.role, other.role) || compareNames(one.name, other.name)),
    cluster: Object.fromEntries(Object.entries(settings).filter(([key]) => !otherSettings.includes(key))),
    otherSettings,
    volumes: policiesOf(running),
    stacks: stacks.filter(hasValidName),
    otherStacks: stacks.filter((stack) => !hasValidName(stack)).map(({ name }) => name),
    ports: runningPorts(running.services),
  };
}

function plannedNode(node: ApiNode, login: { route: SshRoute } | { failure: string } | undefined): PlannedNode {
  const { Role: role, Availability: availability, Labels } = node.Spec;
  const all = Object.entries(userLabels(Labels));
  const valid = all.filter(([key, value]) => checkLabels({ [key]: value }, '').length === 0);
  // A single label named `secure` is left out, as Pulumi takes `{ secure: … }` for an encrypted value.
  const looksEncrypted = valid.length === 1 && valid[0]?.[0] === 'secure';
  const labels = looksEncrypted ? [] : valid;
  return {
    name: nameOf(node),
    role,
    address: addressOf(node),
    availability,
    labels: Object.fromEntries(labels),
    otherLabels: all.filter((label) => !labels.includes(label)).map(([key]) => key),
    ...(login && 'route' in login ? { route: login.route } : { failure: login?.failure ?? 'it is down' }),
    isLeftOut: role === 'worker' && node.Status.State === 'down',
  };
}

/** Returns the section `cluster`: the swarm's settings that differ from the defaults. */
function settingsOf({ swarm, networks }: FoundSwarm): InitPlan['cluster'] {
  const { defaultAddressPools, subnetSize, dataPathPort } = cluster.echoed;
  const defaults: Record<string, unknown> = {
    ...CLUSTER_DEFAULTS,
    defaultAddressPools: defaultAddressPools.default,
    subnetSize: subnetSize.default,
    dataPathPort: dataPathPort.default,
  };
  const actual = {
    ...clusterSpecFromApi(swarm.Spec),
    defaultAddressPools: swarm.DefaultAddrPool?.length ? swarm.DefaultAddrPool : undefined,
    subnetSize: swarm.SubnetSize,
    dataPathPort: swarm.DataPathPort,
    mtu: swarmMtu(networks),
    encryptNetworks: encryptsNetworks(swarm.Spec) || undefined,
  };
  const differsFromDefault = ([key, value]: [string, unknown]): boolean =>
    value !== undefined && JSON.stringify(value) !== JSON.stringify(defaults[key]);
  return Object.fromEntries(Object.entries(actual).filter(differsFromDefault));
}

function policiesOf({ services }: FoundSwarm): VolumePolicies {
  const specs = services.map(({ Spec }) => Spec).filter((spec) => stackOf(spec) !== undefined);
  return Object.fromEntries(specs.flatMap(disposableOf).map((volume) => [volume, 'disposable']));
}
