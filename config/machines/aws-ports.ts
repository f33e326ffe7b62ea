/**
 * On AWS, traffic to a published port passes two filters: the security groups, and the rules on the hosts. This file
 * derives both from `machines.publish`, the proxies' ports and `hosts.firewall.allow`, so that they agree.
 *
 * In the `from` of a rule, `members` means all nodes, and a stand-in such as `[unknown:…]` means an output.
 */
import type { IngressRule } from '../../components/machines/aws/security-groups';
import {
  describePorts,
  hasOwnRule,
  namesPort,
  portName,
  type PortRules,
  type ServicePort,
  sourcesOf,
} from '../../core/hosts/published-ports';
import type { AllowedTraffic } from '../../core/hosts/settings';
import { isInNetwork, parseCidr } from '../../core/ip-addresses';
import type { Problem } from '../../core/problem';
import { hasStandIn } from '../../core/stand-ins';
import type { HttpsSettings } from '../https';
import type { AwsMachines } from '../schema';
import type { OutputSetting } from '../stand-ins';

type Entry = Pick<IngressRule, 'port' | 'protocol'>;

export interface AwsPorts {
  /** The ports that the security groups open to networks. */
  publish: IngressRule[];
  /** The ports that the security groups open to the other nodes. */
  amongNodes: Entry[];
  /** The rules for the hosts. */
  onHosts: PortRules;
  /** The combined effect of the security groups and the rules on the hosts. */
  together: PortRules;
  problems: Problem[];
  warnings: Problem[];
}

const EVERYBODY = ['0.0.0.0/0'];

/**
 * Returns the ports to open in the security groups and on the hosts.
 * - A port of `machines.publish` or of a site is opened in both. A firewall rule for exactly that port limits its
 *   sources in both.
 * - A port that only a firewall rule names is opened in the security groups only with `publishedPorts: closed`.
 *   Environment files without that setting rely on the security groups to keep the port closed.
 * @param firewallRules the rules as they are written under `hosts.firewall`. Their `policy` is its `publishedPorts`
 * @param ports the ports that the stacks publish
 * @param sources the outputs for which the rules have stand-ins
 */
export function awsPorts(
  { publish: listed, loadBalancer }: AwsMachines,
  firewallRules: PortRules,
  ports: readonly ServicePort[],
  https: Pick<HttpsSettings, 'ports' | 'nodes'> | undefined,
  sources: readonly OutputSetting[],
): AwsPorts {
  const opened = withProxyPorts(listed, https);
  const openedNames = new Set(opened.map(nameOf));
  const portsWithRule = ports.filter(
    (port) => !port.loopback && firewallRules.allow.some((rule) => namesPort(rule, port)),
  );
  const portsWithOnlyRule = portsWithRule.filter((port) => !openedNames.has(portName(port)));
  const openedByRules = entriesOf(firewallRules.policy === 'closed' ? portsWithOnlyRule : []);
  const publish = [
    ...opened.map((entry) =>
      hasOwnRule(entry.port, entry.protocol, firewallRules) ? narrowed(entry, firewallRules) : entry,
    ),
    ...openedByRules.map((entry) => narrowed({ ...entry, from: EVERYBODY }, firewallRules)),
  ].filter(({ from }) => from.length > 0);
  const amongNodes = entriesOf(portsWithRule).filter((entry) => sourcesAt(entry, firewallRules).includes('members'));
  const onHosts = publish.flatMap(({ port, protocol, from }): AllowedTraffic[] => {
    if (sourcesOf({ published: port, protocol }, firewallRules) === 'anybody') return [];
    // Behind a load balancer, hosts accept any source, as health checks come from the load balancer's own addresses.
    // That is safe, because the nodes' security group admits only the load balancer.
    return [{ port, protocol, ...(!(loadBalancer && protocol === 'tcp') && { from: [...from] }) }];
  });
  const keptClosed = portsWithOnlyRule.filter(
    (port) =>
      firewallRules.policy === 'open' &&
      entriesOf([port]).some((entry) => sourcesAt(entry, firewallRules).some((source) => source !== 'members')),
  );
  return {
    publish: publish.map((entry) => withNetworksOfOutputs(entry, sources)),
    amongNodes,
    onHosts: { ...firewallRules, allow: [...firewallRules.allow, ...onHosts] },
    together: {
      policy: 'closed',
      allow: [
        ...publish.map(({ port, protocol, from }) => ({ port, protocol, from: [...from] })),
        ...amongNodes.map((entry) => ({ ...entry, from: ['members'] })),
      ],
    },
    problems: opened.flatMap((entry) => outputProblems(entry, firewallRules)),
    warnings: describePorts(keptClosed).map((port) => ({
      path: 'hosts.firewall.allow',
      message: `the security groups keep ${port} closed in spite of its rule; add it to machines.publish, or set \`publishedPorts: closed\`, so that rules also open the security groups`,
    })),
  };
}

/** Replaces the stand-ins in `from` by their outputs, which go into `fromOutputs`. */
function withNetworksOfOutputs(entry: IngressRule, sources: readonly OutputSetting[]): IngressRule {
  const outputs = sources.filter(({ standIn }) => entry.from.includes(standIn));
  if (outputs.length === 0) return entry;
  const from = entry.from.filter((source) => !hasStandIn(source));
  return { ...entry, from, fromOutputs: outputs.map(({ value }) => value.apply(asNetwork)) };
}

/**
 * Refuses a port that `machines.publish` limits to some networks if its firewall rule has an output as a source. The
 * two would have to be intersected, and a preview can't tell how many networks result, each of which is a resource.
 */
function outputProblems(entry: IngressRule, rules: PortRules): Problem[] {
  const hasOutput = hasOwnRule(entry.port, entry.protocol, rules) && sourcesAt(entry, rules).some(hasStandIn);
  if (!hasOutput || isForEverybody(entry)) return [];
  const message =
    `limits port ${nameOf(entry)} to some networks, which can't be combined with the output in its rule under ` +
    `hosts.firewall.allow; set \`from: [${EVERYBODY.join()}]\` here, as that rule limits the security groups too`;
  return [{ path: 'machines.publish', message }];
}

function isForEverybody({ from }: IngressRule): boolean {
  return EVERYBODY.every((network) => from.includes(network));
}

function asNetwork(source: string): string {
  return source.includes('/') ? source : `${source}/${source.includes(':') ? 128 : 32}`;
}

/** Opens the ports of the proxies to everyone, unless `publish` has networks for them. */
function withProxyPorts(
  publish: AwsMachines['publish'],
  https: Pick<HttpsSettings, 'ports' | 'nodes'> | undefined,
): IngressRule[] {
  const ofProxies = (https?.ports ?? []).map((port) => {
    const listed = publish.find((entry) => entry.port === port && entry.protocol === 'tcp');
    return { port, protocol: 'tcp' as const, from: listed?.from ?? EVERYBODY, machines: https?.nodes };
  });
  return [...publish.filter(({ port, protocol }) => protocol !== 'tcp' || !https?.ports.includes(port)), ...ofProxies];
}

function nameOf({ port, protocol }: Entry): string {
  return portName({ published: port, protocol });
}

/** Lists number and protocol of each port once, without ports that have no fixed number or use SCTP. */
function entriesOf(ports: readonly ServicePort[]): Entry[] {
  const entries = ports.flatMap(({ published: port, protocol }) =>
    port === undefined || protocol === 'sctp' ? [] : [{ port, protocol }],
  );
  return [...new Map(entries.map((entry) => [nameOf(entry), entry])).values()];
}

function sourcesAt({ port, protocol }: Entry, rules: PortRules): readonly string[] {
  const sources = sourcesOf({ published: port, protocol }, rules);
  return sources === 'anybody' ? [...EVERYBODY, '::/0'] : sources;
}

/**
 * Intersects the sources of a port with the sources that the rules allow. Two CIDR networks are either nested or
 * disjoint, so the intersection has the inner network of each nested pair: 10.1.0.0/16 for that and 10.0.0.0/8.
 */
function narrowed(entry: IngressRule, rules: PortRules): IngressRule {
  const sources = sourcesAt(entry, rules);
  const allowedNetworks = sources.filter((source) => source !== 'members' && !hasStandIn(source)).map(asNetwork);
  // An output can't be intersected yet, so it is only kept for a port that is otherwise open to everybody.
  // `outputProblems` refuses the other case.
  const outputs = isForEverybody(entry) ? sources.filter(hasStandIn) : [];
  const isInside = (inner: string, outer: string): boolean => {
    const [one, other] = [parseCidr(inner), parseCidr(outer)];
    return one !== undefined && other !== undefined && one.prefix >= other.prefix && isInNetwork(one.address, other);
  };
  const inside = (some: readonly string[], all: readonly string[]): string[] =>
    some.filter((inner) => all.some((outer) => isInside(inner, outer)));
  return {
    ...entry,
    from: [...new Set([...inside(entry.from, allowedNetworks), ...inside(allowedNetworks, entry.from), ...outputs])],
  };
}
