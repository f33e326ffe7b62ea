/** The rules that open the swarm's ports in a firewall that a distribution brings. */
import { isIPv6 } from 'node:net';
import { canonicalAddress } from '../ip-addresses';
import { grouped } from '../records';

export { default as activeFirewallsScript } from './active-firewalls.sh';

export const FIREWALLS = ['ufw', 'firewalld'] as const;
export type Firewall = (typeof FIREWALLS)[number];

/** By these, the scripts recognize our rules. firewalld has no comments; it applies a negative priority first. */
export const UFW_COMMENT = "comment 'pulumi-swarm'";
export const FIREWALLD_PRIORITY = 'priority="-2377"';

/** With more addresses, commands for users have a placeholder. */
const MAX_LISTED = 16;

/**
 * Returns the rules that let other nodes in, exactly as `ufw show added` and `firewall-cmd --list-rich-rules` print them.
 * They include the port of managers and ESP, so that a promotion or an encrypted network needs no change.
 */
export function rulesFor(firewall: Firewall, addresses: readonly string[], dataPathPort: number): string[] {
  const distinct = [...new Set(addresses.map(canonicalAddress))];
  return distinct.flatMap((address) => rulesOfOne(firewall, address, familyOf(address), dataPathPort));
}

/**
 * Returns shell commands that add the same rules by hand.
 * @param device the network interface with the machine's own address; default: firewalld's default zone is changed
 */
export function commandsFor(
  firewall: Firewall,
  addresses: readonly string[],
  dataPathPort: number,
  device?: string,
): string[] {
  const ofDevice = device === undefined ? '' : `firewall-cmd --get-zone-of-interface=${device} 2>/dev/null || `;
  const loops = [...grouped(addresses, familyOf)].flatMap(([family, own]) => {
    const rules = rulesOfOne(firewall, '$node', family, dataPathPort);
    const loop = `for node in ${own.length > MAX_LISTED ? '<network of the nodes>' : own.join(' ')}; do`;
    if (firewall === 'ufw') return [loop, ...rules.map((rule) => `  ufw prepend ${rule}`), 'done'];
    const options = rules.map((rule) => `--add-rich-rule="${rule.replaceAll('"', '')}"`).join(' \\\n    ');
    // A reload would apply the permanent rules too, but it also drops those of a running Docker.
    return [
      `${loop} for when in '' --permanent; do`,
      `  firewall-cmd $when --zone=$zone \\\n    ${options}`,
      'done; done',
    ];
  });
  return firewall === 'ufw' ? loops : [`zone=$(${ofDevice}firewall-cmd --get-default-zone)`, ...loops];
}

const familyOf = (address: string): string => (isIPv6(address) ? 'ipv6' : 'ipv4');

function rulesOfOne(firewall: Firewall, source: string, family: string, dataPathPort: number): string[] {
  const { tcp, udp } = swarmPorts(dataPathPort);
  const ports = Object.entries({ tcp, udp: udp.sort((one, other) => one - other) });
  if (firewall === 'ufw') {
    const matches = [...ports.map(([protocol, own]) => `to any port ${own.join(',')} proto ${protocol}`), 'proto esp'];
    return matches.map((match) => `allow from ${source} ${match} ${UFW_COMMENT}`);
  }
  const matches = ports.flatMap(([protocol, own]) => own.map((port) => `port port="${port}" protocol="${protocol}"`));
  return [...matches, 'protocol value="esp"'].map(
    (match) => `rule ${FIREWALLD_PRIORITY} family="${family}" source address="${source}" ${match} accept`,
  );
}

/** Source: Docker documentation, "Getting started with Swarm mode", "Open protocols and ports between the hosts". */
export function swarmPorts(dataPathPort: number): Record<'tcp' | 'udp', number[]> {
  return { tcp: [2377, 7946], udp: [7946, dataPathPort] };
}

/** Loads our rules on kernels without nftables. Docker needs it as well. */
export const FIREWALL_PACKAGE = 'iptables';
