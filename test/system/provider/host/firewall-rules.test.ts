/** The firewall's rules as text; what they do to packets is tested in firewall.test.ts. */
import { spawnSync } from 'node:child_process';
import * as fc from 'fast-check';
import { canonicalAddress } from '../../../../core/ip-addresses';
import { iptablesRules, nftablesRules, type FirewallRules } from '../../../../provider/resources/host/firewall-rules';
import { needs } from '../../../support/needs';

needs('namespaces', 'nft', 'iptables');

const rules: FirewallRules = {
  members: ['10.0.0.1', 'fd00::2'],
  dataPathPort: 4799,
  policy: 'drop',
  sshFrom: ['10.0.0.0/24'],
  allow: [{ port: 80 }, { port: '8000-8010', protocol: 'udp', from: ['members', 'fd00::/64'] }, { from: ['10.5.0.1'] }],
};

it('nftables has one table of ours, for both families, replaced as a whole', () => {
  expect(nftablesRules(rules)).toBe(`table inet pulumi_swarm
delete table inet pulumi_swarm
table inet pulumi_swarm {
  set members4 {
    type ipv4_addr
    elements = { 10.0.0.1 }
  }
  set members6 {
    type ipv6_addr
    elements = { fd00::2 }
  }
  chain input {
    type filter hook input priority -10; policy accept;
    iifname "lo" accept
    ct state established,related accept
    tcp dport 80 accept
    ip saddr @members4 udp dport 8000-8010 accept
    ip6 saddr @members6 udp dport 8000-8010 accept
    ip6 saddr fd00::/64 udp dport 8000-8010 accept
    ip saddr 10.5.0.1 accept
    ip saddr @members4 tcp dport { 2377, 7946 } accept
    ip6 saddr @members6 tcp dport { 2377, 7946 } accept
    tcp dport { 2377, 7946 } drop
    ip saddr @members4 udp dport { 7946, 4799 } accept
    ip6 saddr @members6 udp dport { 7946, 4799 } accept
    udp dport { 7946, 4799 } drop
    ip saddr @members4 meta l4proto esp accept
    ip6 saddr @members6 meta l4proto esp accept
    meta l4proto esp drop
    meta l4proto { icmp, ipv6-icmp } accept
    ip6 saddr fe80::/10 udp dport 546 accept
    ip saddr 10.0.0.0/24 tcp dport {ssh_port} accept
    ip saddr {ssh_client_4} tcp dport {ssh_port} accept
    ip6 saddr {ssh_client_6} tcp dport {ssh_port} accept
    drop
  }
}
`);
});

it('iptables has two chains of ours, which never accept, so that existing rules still apply', () => {
  expect(iptablesRules(rules, 4)).toBe(`*filter
:PULUMI-SWARM - [0:0]
:PULUMI-SWARM-MEMBERS - [0:0]
-A PULUMI-SWARM -i lo -j RETURN
-A PULUMI-SWARM -m conntrack --ctstate ESTABLISHED,RELATED -j RETURN
-A PULUMI-SWARM -p tcp --dport 80 -j RETURN
-A PULUMI-SWARM -s 10.0.0.1 -p udp --dport 8000:8010 -j RETURN
-A PULUMI-SWARM -s 10.5.0.1 -j RETURN
-A PULUMI-SWARM -p tcp -m multiport --dports 2377,7946 -g PULUMI-SWARM-MEMBERS
-A PULUMI-SWARM -p udp -m multiport --dports 7946,4799 -g PULUMI-SWARM-MEMBERS
-A PULUMI-SWARM -p esp -g PULUMI-SWARM-MEMBERS
-A PULUMI-SWARM -p icmp -j RETURN
-A PULUMI-SWARM -s 10.0.0.0/24 -p tcp --dport {ssh_port} -j RETURN
-A PULUMI-SWARM -s {ssh_client_4} -p tcp --dport {ssh_port} -j RETURN
-A PULUMI-SWARM -j DROP
-A PULUMI-SWARM-MEMBERS -s 10.0.0.1 -j RETURN
-A PULUMI-SWARM-MEMBERS -j DROP
COMMIT
`);
});

it('with policy accept, only the swarm’s ports are dropped, and not ESP from other machines', () => {
  const open: FirewallRules = { ...rules, policy: 'accept', sshFrom: undefined };
  expect(nftablesRules(open).match(/.*drop$/gm)).toEqual([
    '    tcp dport { 2377, 7946 } drop',
    '    udp dport { 7946, 4799 } drop',
  ]);
  expect(iptablesRules(open, 4)).not.toContain('-A PULUMI-SWARM -j DROP');
  expect(`${nftablesRules(open)}${iptablesRules(open, 6)}`).not.toMatch(/esp|ssh/);
});

describe('for any firewall settings', () => {
  const address = fc.oneof(fc.ipV4(), fc.ipV6());
  const network = fc.oneof(
    address,
    fc.tuple(fc.ipV4(), fc.integer({ min: 0, max: 32 })).map((parts) => parts.join('/')),
    fc.constant('members'),
  );
  const port = fc.integer({ min: 1, max: 65535 });
  const allowed = fc.record(
    {
      port: fc.oneof(
        port,
        fc
          .tuple(port, port)
          .map(([one, other]) => [one, other].sort((a, b) => a - b))
          .filter(([one, other]) => one !== other)
          .map((pair) => pair.join('-')),
      ),
      protocol: fc.constantFrom('tcp' as const, 'udp' as const),
      from: fc.array(network, { minLength: 1, maxLength: 3 }),
    },
    { requiredKeys: [] },
  );
  const anyRules: fc.Arbitrary<FirewallRules> = fc.record(
    {
      members: fc.uniqueArray(address, { minLength: 1, maxLength: 5 }),
      dataPathPort: fc.integer({ min: 1024, max: 49151 }),
      policy: fc.constantFrom('accept' as const, 'drop' as const),
      sshFrom: fc.array(fc.oneof(fc.ipV4(), fc.ipV6()), { minLength: 1, maxLength: 2 }),
      allow: fc.array(allowed, { maxLength: 3 }),
    },
    { requiredKeys: ['members', 'dataPathPort', 'policy', 'allow'] },
  );
  const filled = (text: string, family: 4 | 6 | undefined): string =>
    text
      .replaceAll('{ssh_port}', '22')
      .replaceAll('{ssh_client_4}', '192.0.2.1')
      .replaceAll('{ssh_client_6}', family === 4 ? '192.0.2.1' : '2001:db8::1');
  /** In a network namespace, so that nothing of the computer's is looked at. */
  const isAccepted = (command: string[], input: string): string => {
    const { status, stderr } = spawnSync('unshare', ['--net', ...command], { input, encoding: 'utf8' });
    return status === 0 ? 'accepted' : `${stderr}\n${input}`;
  };

  it('nft, iptables and ip6tables accept the rules', async () => {
    await fc.assert(
      fc.property(anyRules, (any) => {
        expect(isAccepted(['nft', '--check', '--file', '-'], filled(nftablesRules(any), undefined))).toBe('accepted');
        expect(isAccepted(['iptables-restore', '--test'], filled(iptablesRules(any, 4), 4))).toBe('accepted');
        expect(isAccepted(['ip6tables-restore', '--test'], filled(iptablesRules(any, 6), 6))).toBe('accepted');
      }),
      { numRuns: 15 },
    );
  });

  it('each machine of the swarm is listed once as a member, for both tools', async () => {
    await fc.assert(
      fc.property(anyRules, (any) => {
        const chains = [...iptablesRules(any, 4).split('\n'), ...iptablesRules(any, 6).split('\n')];
        const members = chains.flatMap((line) => /^-A PULUMI-SWARM-MEMBERS -s (\S+) -j RETURN$/.exec(line)?.[1] ?? []);
        const elements = [...nftablesRules(any).matchAll(/elements = \{ (.*) \}/g)].flatMap(([, list = '']) =>
          list.split(', '),
        );
        const wanted = any.members.map(canonicalAddress).sort();
        expect([members.sort(), elements.sort()]).toEqual([wanted, wanted]);
      }),
    );
  });
});
