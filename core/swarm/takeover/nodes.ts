/** Compares machines that are in use already with their entries in the environment file. */
import type { ApiNode, NodeSpec } from '../../docker/types';
import type { PortRules } from '../../hosts/published-ports';
import { canonicalAddress, isInNetwork, parseCidr } from '../../ip-addresses';
import { targetLabels, userLabels, contentLabels, type OtherLabels } from '../membership/labels';
import { addressOf, hostnameOf, isAt, nameOf } from '../nodes';
import { matchesConstraints } from '../services/constraints';
import { isWanted } from '../services/tasks';
import type { SwarmSnapshot } from '../snapshot';
import { yamlText, type Harm } from './harm';

/** The settings of a node. Without `availability`, it is unknown what becomes of its labels and availability. */
export interface NodeToTakeOver {
  name: string;
  role: NodeSpec['Role'];
  labels?: Record<string, string>;
  otherLabels?: OtherLabels;
  availability?: NodeSpec['Availability'];
}

/** @param hostname the machine's current one */
export function renameHarms(name: string, hostname: string): Harm[] {
  if (hostname.toLowerCase() === name.toLowerCase()) return [];
  const effect = `rename the machine ${hostname} to ${name}`;
  return [{ entry: `node ${name}`, effect, keep: [`name: ${yamlText(hostname)}`] }];
}

export interface MemberAddresses {
  /** The advertise address that the run would take. */
  chosen: string;
  /** The address that its engine advertises. */
  advertised: string;
  /** Those of its interfaces; undefined if they are unknown. */
  own?: readonly string[];
}

/**
 * Finds a member that its swarm knows by another address. It would keep that address, so the firewall would shut it out,
 * and the checks wouldn't find its machine.
 * @param encrypts true if the run encrypts networks between several nodes, which fails behind NAT (preflight/nat.ts)
 */
export function addressHarms(
  name: string,
  node: ApiNode,
  { chosen, advertised, own }: MemberAddresses,
  encrypts: boolean,
): Harm[] {
  if (advertised === '' || advertised === canonicalAddress(chosen)) return [];
  const isBehindNat = own?.includes(advertised) === false;
  const breaksEncryption = isBehindNat && encrypts;
  if (isAt(node, { address: chosen }) && !breaksEncryption) return [];
  const entry = `node ${name}`;
  const effect = `use the address ${chosen}, although the node advertises ${advertised}`;
  const encryption = {
    entry,
    effect: 'encrypt its networks, which then pass no traffic through NAT',
    keep: ['under cluster: encryptNetworks: false'],
  };
  return [{ entry, effect, keep: [`address: ${advertised}`] }, ...(breaksEncryption ? [encryption] : [])];
}

/**
 * Lists the labels, role and availability that an existing node would lose, and the tasks that would have to leave it.
 * @param engineLabels the labels that its engine gets. Default: they are unchanged
 */
export function memberHarms(
  node: ApiNode,
  declared: NodeToTakeOver,
  swarm: Pick<SwarmSnapshot, 'services' | 'tasks'>,
  engineLabels?: Record<string, string>,
): Harm[] {
  const after = afterRun(node, declared, engineLabels);
  const harm = (effect: string, ...keep: string[]): Harm => ({ entry: `node ${declared.name}`, effect, keep });
  const [now, next] = [node.Spec, after.Spec];
  const harms = Object.entries(userLabels(now.Labels)).flatMap(([key, value]) => {
    const other = next.Labels?.[key];
    if (other === value) return [];
    const effect = other === undefined ? `drop the label ${key}=${value}` : `set the label ${key}=${value} to ${other}`;
    return harm(effect, `labels: { ${yamlText(key)}: ${yamlText(value)} }`);
  });
  if (now.Role === 'manager' && next.Role === 'worker') harms.push(harm('demote it to a worker', 'role: manager'));
  const keepAvailability = `availability: ${now.Availability}`;
  if (now.Availability !== 'active' && next.Availability === 'active') {
    harms.push(harm(`let it take tasks, although it is set to ${now.Availability}`, keepAvailability));
  }
  const busy = new Set(swarm.tasks.filter((task) => task.NodeID === node.ID && isWanted(task)).map((t) => t.ServiceID));
  const services = swarm.services.filter(({ ID }) => busy.has(ID));
  if (now.Availability !== 'drain' && next.Availability === 'drain' && services.length > 0) {
    const names = services.map(({ Spec }) => Spec.Name).sort();
    harms.push(harm(`drain it, which stops its tasks of ${names.join(', ')}`, keepAvailability));
  }
  const evicted = services.flatMap(({ Spec }) => {
    const broken = (Spec.TaskTemplate.Placement?.Constraints ?? []).filter(
      (constraint) => matchesConstraints(node, [constraint]) && !matchesConstraints(after, [constraint]),
    );
    if (broken.length === 0) return [];
    const effect = `stop its tasks of ${Spec.Name}, which need ${broken.join(' and ')}`;
    return harm(effect, ...broken.flatMap((constraint) => keepMatching(node, constraint)));
  });
  return [...harms, ...evicted];
}

/**
 * Returns the setting that keeps a node matching a constraint. Returns nothing if the harm for a rename, a lost label
 * or a demotion suggests that setting already.
 */
function keepMatching({ Spec }: ApiNode, constraint: string): string[] {
  if (/^\s*node\.role/i.test(constraint)) return Spec.Role === 'worker' ? ['role: worker'] : [];
  if (/^\s*engine\./i.test(constraint)) return ['the labels of /etc/docker/daemon.json under engine.daemon.labels'];
  const label = /^\s*node\.labels\.([^\s=!]+)/i.exec(constraint)?.[1];
  return label === undefined || Spec.Labels?.[label] !== undefined ? [] : [`leave ${label} out of its labels`];
}

function afterRun(node: ApiNode, declared: NodeToTakeOver, engineLabels?: Record<string, string>): ApiNode {
  const { name, role, labels = {}, otherLabels = 'remove', availability } = declared;
  const own = targetLabels(userLabels(node.Spec.Labels), labels, [], availability ? otherLabels : 'keep');
  const Engine = { ...node.Description.Engine, ...(engineLabels && { Labels: engineLabels }) };
  return {
    ...node,
    Description: { ...node.Description, Hostname: name, Engine },
    Spec: {
      Role: role,
      Availability: availability ?? node.Spec.Availability,
      Labels: { ...own, ...contentLabels(node.Spec.Labels) },
    },
  };
}

/** @param others the members that the file doesn't name: its firewall opens the swarm's ports to its own nodes only */
export function firewallHarms(others: readonly ApiNode[], { allow }: Pick<PortRules, 'allow'>): Harm[] {
  const admitted = allow.flatMap(({ port, protocol, from = [] }) => ((port ?? protocol) === undefined ? from : []));
  return others
    .filter((node) => node.Status.State !== 'down' && !admitted.some((source) => includes(source, addressOf(node))))
    .map((node) => ({
      entry: 'hosts.firewall',
      effect: `shut the node ${nameOf(node)} out of the swarm`,
      keep: [
        `under nodes: - { name: ${yamlText(hostnameOf(node))}, role: ${node.Spec.Role}, address: ${addressOf(node)} }`,
        `or, with all its own ports open, under allow: - { from: [${addressOf(node)}] }`,
      ],
    }));
}

/** @param source an address or a network */
function includes(source: string, address: string): boolean {
  const network = parseCidr(source);
  return network ? isInNetwork(address, network) : canonicalAddress(source) === canonicalAddress(address);
}
