/** The rules that open the swarm's ports to the other nodes, in a distribution's own firewall: ufw or firewalld. */
import { isIPv6 } from 'node:net';
import { canonicalAddress } from '../ip-addresses';
import { grouped } from '../records';

export { default as activeFirewallsScript } from './active-firewalls.sh';

export const FIREWALLS = ['ufw', 'firewalld'] as const;
export type Firewall = (typeof FIREWALLS)[number];

/**
 * The scripts recognize this project's rules by this comment in ufw. firewalld has no comments, so there they have a
 * special priority; a negative one is applied first.
 */
export const UFW_COMMENT = "comment 'pulumi-swarm'";
export const FIREWALLD_PRIORITY = 'priority="-2377"';

/** With more addresses than this, the commands that are printed for users have a placeholder instead of the list. */
const MAX_LISTED = 16;

/**
 * Returns the rules that let other nodes in, exactly as `ufw show added` and `firewall-cmd --list-rich-rules` print
 * them. They include the port of managers and ESP, so that a promotion or an encrypted network needs no change.
 */
export function rulesFor(firewall: Firewall, addresses: readonly string[], dataPathPort: number): string[] {
  const distinct = [...new Set(addresses.map(canonicalAddress))];
  return distinct.flatMap((address) => rulesForSource(firewall, address, familyOf(address), dataPathPort));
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
  const loops = [...grouped(addresses, familyOf)].flatMap(([family, ofFamily]) => {
    const rules = rulesForSource(firewall, '$node', family, dataPathPort);
    const loop = `for node in ${ofFamily.length > MAX_LISTED ? '<network of the nodes>' : ofFamily.join(' ')}; do`;
    if (firewall === 'ufw') return [loop, ...rules.map((rule) => `  ufw prepend ${rule}`), 'done'];
    const options = rules.map((rule) => `--add-rich-rule="${rule.replaceAll('"', '')}"`).join(' \\\n    ');
    // Each rule is added twice: for now, and permanently. A reload would apply the permanent rules too, but it also
    // drops those of a running Docker.
    return [
      `${loop} for when in '' --permanent; do`,
      `  firewall-cmd $when --zone=$zone \\\n    ${options}`,
      'done; done',
    ];
  });
  return firewall === 'ufw' ? loops : [`zone=$(${ofDevice}firewall-cmd --get-default-zone)`, ...loops];
}

const familyOf = (address: string): string => (isIPv6(address) ? 'ipv6' : 'ipv4');

function rulesForSource(firewall: Firewall, source: string, family: string, dataPathPort: number): string[] {
  const { tcp, udp } = swarmPorts(dataPathPort);
  const ports = Object.entries({ tcp, udp: udp.sort((one, other) => one - other) });
  if (firewall === 'ufw') {
    const matches = [
      ...ports.map(([protocol, numbers]) => `to any port ${numbers.join(',')} proto ${protocol}`),
      'proto esp',
    ];
    return matches.map((match) => `allow from ${source} ${match} ${UFW_COMMENT}`);
  }
  const matches = ports.flatMap(([protocol, numbers]) =>
    numbers.map((port) => `port port="${port}" protocol="${protocol}"`),
  );
  return [...matches, 'protocol value="esp"'].map(
    (match) => `rule ${FIREWALLD_PRIORITY} family="${family}" source address="${source}" ${match} accept`,
  );
}

/** Source: Docker documentation, "Getting started with Swarm mode", "Open protocols and ports between the hosts". */
export function swarmPorts(dataPathPort: number): Record<'tcp' | 'udp', number[]> {
  return { tcp: [2377, 7946], udp: [7946, dataPathPort] };
}

/** The package that loads this project's firewall rules on kernels without nftables. Docker needs it as well. */
export const FIREWALL_PACKAGE = 'iptables';
