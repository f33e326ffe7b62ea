import { hostFailures } from '../../../../provider/resources/host/check';
import { partsOf } from '../../../../provider/resources/host/parts';

it('a firewall needs only a policy, which is all that the schema requires of programs in other languages', () => {
  const connection = { host: 'node1', hostKey: 'ssh-ed25519 AAAA', password: 'word' };
  const inputs = { name: 'node1', connection, firewall: { policy: 'accept' as const } };
  expect(hostFailures(inputs)).toEqual([]);
  const [firewall] = partsOf(inputs, [{ name: 'node1', address: '10.9.0.1' }]);
  expect(firewall?.setupScripts[0]?.variables?.NFTABLES_RULES).toContain('udp dport { 7946, 4789 }');
});
