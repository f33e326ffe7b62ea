/**
 * Generates the rules of a host's firewall, as a table of its own (nftables) or as chains of its own (iptables). Both
 * have the same order: accept loopback, established connections and the user's `allow` rules; open the swarm's ports to
 * its nodes only; and with the policy `drop`, drop the rest except for essential traffic. In a list of sources, the
 * word `members` stands for the addresses of all nodes.
 */
import { isIPv6 } from 'node:net';
import { swarmPorts } from '../../../core/hosts/firewalls';
import { type AllowedTraffic, type FirewallSettings } from '../../../core/hosts/settings';
import { canonicalAddress } from '../../../core/ip-addresses';

export interface FirewallRules extends FirewallSettings {
  /** Addresses of all nodes of the swarm. */
  members: readonly string[];
}

/**
 * Placeholders that are filled in on the machine: the port and the client address of the SSH connection. Lines with a
 * client address of the other IP version are removed.
 */
export const SSH_PORT = '{ssh_port}';
const SSH_CLIENT = { 4: '{ssh_client_4}', 6: '{ssh_client_6}' } as const;

export type Family = 4 | 6;

/** Allowed traffic: from anywhere without `from`, and of any kind without `protocol`. */
interface Permit {
  protocol?: 'tcp' | 'udp' | 'icmp';
  port?: number | string;
  from?: readonly string[];
}

/** Returns a table of the family inet, which covers IPv4 and IPv6. Loading it replaces the old table in one step. */
export function nftablesRules(rules: FirewallRules): string {
  const ports = swarmPorts(rules.dataPathPort);
  const membersOnly = (['tcp', 'udp'] as const).map(
    (protocol) => `${protocol} dport { ${ports[protocol].join(', ')} }`,
  );
  // Encrypted overlay networks send their packets as ESP (IPsec), which the policy `drop` would block.
  if (rules.policy === 'drop') membersOnly.push('meta l4proto esp');
  const lines = [
    'iifname "lo" accept',
    'ct state established,related accept',
    ...rules.allow.flatMap((traffic) => nftablesPermits(permitOf(traffic))),
    ...membersOnly.flatMap((match) => [
      `ip saddr @members4 ${match} accept`,
      `ip6 saddr @members6 ${match} accept`,
      `${match} drop`,
    ]),
    ...(rules.policy === 'drop' ? [...essentialTraffic(rules).flatMap(nftablesPermits), 'drop'] : []),
  ];
  const set = (family: Family): string => {
    const elements = ofFamily(rules.members, family);
    return [
      `  set members${family} {`,
      `    type ipv${family}_addr`,
      ...(elements.length > 0 ? [`    elements = { ${elements.join(', ')} }`] : []),
      '  }',
    ].join('\n');
  };
  return [
    // Deleting a missing table is an error, so it is created first.
    'table inet pulumi_swarm',
    'delete table inet pulumi_swarm',
    'table inet pulumi_swarm {',
    set(4),
    set(6),
    '  chain input {',
    '    type filter hook input priority -10; policy accept;',
    ...lines.map((line) => `    ${line}`),
    '  }',
    '}',
    '',
  ].join('\n');
}

/**
 * Returns two chains for iptables-restore (ip6tables-restore), which replaces both in one step. Accepted packets
 * continue through the existing rules.
 */
export function iptablesRules(rules: FirewallRules, family: Family): string {
  const ports = swarmPorts(rules.dataPathPort);
  const chain = '-A PULUMI-SWARM';
  const toMembersChain = '-g PULUMI-SWARM-MEMBERS';
  return [
    '*filter',
    ':PULUMI-SWARM - [0:0]',
    ':PULUMI-SWARM-MEMBERS - [0:0]',
    `${chain} -i lo -j RETURN`,
    `${chain} -m conntrack --ctstate ESTABLISHED,RELATED -j RETURN`,
    ...rules.allow.flatMap((traffic) => iptablesPermits(permitOf(traffic), rules.members, family)),
    ...(['tcp', 'udp'] as const).map(
      (protocol) => `${chain} -p ${protocol} -m multiport --dports ${ports[protocol].join(',')} ${toMembersChain}`,
    ),
    ...(rules.policy === 'drop'
      ? [
          `${chain} -p esp ${toMembersChain}`,
          ...essentialTraffic(rules).flatMap((permit) => iptablesPermits(permit, rules.members, family)),
          `${chain} -j DROP`,
        ]
      : []),
    ...ofFamily(rules.members, family).map((member) => `-A PULUMI-SWARM-MEMBERS -s ${member} -j RETURN`),
    '-A PULUMI-SWARM-MEMBERS -j DROP',
    'COMMIT',
    '',
  ].join('\n');
}

/**
 * Returns the traffic that a machine always needs: ICMP, DHCP for IPv6 (RFC 8415), and SSH, so that nobody is locked
 * out.
 */
function essentialTraffic({ sshFrom }: FirewallRules): Permit[] {
  const ssh = { protocol: 'tcp', port: SSH_PORT } as const;
  return [
    { protocol: 'icmp' },
    { protocol: 'udp', port: 546, from: ['fe80::/10'] },
    ...(sshFrom ? [{ ...ssh, from: [...sshFrom, SSH_CLIENT[4], SSH_CLIENT[6]] }] : [ssh]),
  ];
}

/** A port without a protocol is a TCP port. */
function permitOf({ port, protocol, from }: AllowedTraffic): Permit {
  return { port, protocol: protocol ?? (port === undefined ? undefined : 'tcp'), from };
}

function nftablesPermits({ protocol, port, from }: Permit): string[] {
  const match = nftablesMatch(protocol, port);
  if (!from) return [`${match}accept`];
  return ([4, 6] as const).flatMap((family) => {
    const word = family === 4 ? 'ip' : 'ip6';
    const members = from.includes('members') ? [`@members${family}`] : [];
    return [...members, ...ofFamily(from, family)].map((source) => `${word} saddr ${source} ${match}accept`);
  });
}

function nftablesMatch(protocol: Permit['protocol'], port: Permit['port']): string {
  if (protocol === undefined) return '';
  if (protocol === 'icmp') return 'meta l4proto { icmp, ipv6-icmp } ';
  return port === undefined ? `meta l4proto ${protocol} ` : `${protocol} dport ${port} `;
}

function iptablesPermits({ protocol, port, from }: Permit, members: readonly string[], family: Family): string[] {
  const name = protocol === 'icmp' && family === 6 ? 'ipv6-icmp' : protocol;
  const match = [
    ...(name === undefined ? [] : [`-p ${name}`]),
    ...(port === undefined ? [] : [`--dport ${String(port).replace('-', ':')}`]),
  ].join(' ');
  const sources = from?.flatMap((source) => (source === 'members' ? members : [source]));
  const matches = sources ? ofFamily(sources, family).map((source) => `-s ${source} ${match}`) : [match];
  return matches.map((text) => `-A PULUMI-SWARM ${text.trim()} -j RETURN`);
}

/** Returns the addresses, networks and placeholders of one IP version, in a format that all tools accept. */
export function ofFamily(sources: readonly string[], family: Family): string[] {
  return sources.flatMap((source) => {
    if (source === 'members') return [];
    if (source === SSH_CLIENT[4] || source === SSH_CLIENT[6]) return source === SSH_CLIENT[family] ? [source] : [];
    const [address = '', ...prefix] = source.split('/');
    return isIPv6(address) === (family === 6) ? [[canonicalAddress(address), ...prefix].join('/')] : [];
  });
}
