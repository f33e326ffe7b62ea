/** Applies a filter for published ports as nftables would. test/system/provider/port-filter-scripts has the real kernel do it. */

/** Conditions that the first packet from another computer to a published TCP port doesn't meet. */
const OTHER_TRAFFIC = /ct direction reply|ct state related|iifname|dnat == 0|ip6 saddr|l4proto udp/;

/** True if a filter lets a TCP connection from an IPv4 address through. @throws Error for a rule that it can't read */
export function passesFilter(filter: string, source: string, port: number): boolean {
  const rules = /chain check \{\n([^}]*)\n {2}\}/.exec(filter)?.[1]?.split('\n') ?? [];
  for (const rule of rules.filter((one) => !OTHER_TRAFFIC.test(one))) {
    const pattern =
      /^ *(?:ip saddr ([\d.]+) )?(?:meta l4proto tcp )?(?:ct original proto-dst (\d+)(?:-(\d+))? )?(return|drop)$/;
    const [, from = source, first = port, last = first, verdict] = pattern.exec(rule) ?? [];
    if (verdict === undefined) throw new Error(`the simulation can’t read this rule: ${rule}`);
    if (from === source && Number(first) <= port && port <= Number(last)) return verdict === 'return';
  }
  return true;
}
