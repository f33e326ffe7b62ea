/**
 * The scripts that open the swarm's ports, with stand-ins for ufw and firewall-cmd that keep their rules in files.
 * test/matrix/hosts/mixed.test.ts has the real ones.
 */
import { mkdirSync } from 'node:fs';
import { commandsFor, rulesFor } from '../../../../core/hosts/firewalls';
import { partsOf, type Part } from '../../../../provider/resources/host/parts';
import { parseSettings, type HostState } from '../../../../provider/resources/host/read-settings';
import { MachineRoot, SILENT_SUCCESS, type RunResult } from '../../../support/hosts/machine-root';
import { needs } from '../../../support/needs';
import { settingsScript } from '../../../support/hosts/scripts';

needs('iptables');

const UFW = `echo "$*" >>$LOG/calls
case $1 in
  show) echo 'Added user rules:'; sed 's/^/ufw /' /etc/ufw/rules ;;
  prepend) shift; echo "$*" | sed "s/comment \\(.*\\)/comment '\\1'/" >>/etc/ufw/rules ;;
  delete) shift; sed -i "/^$* comment/d" /etc/ufw/rules ;;
esac`;

const FIREWALL_CMD = `file=$LOG/now
case "$*" in *--permanent*) file=$LOG/permanent ;; *--timeout=1h) file=$LOG/hour ;; esac
touch $file
for option; do case $option in
  --zone=*) echo "$option" >>$LOG/zones ;;
  --get-zone-of-interface=lo) echo internal ;;
  --get-default-zone) echo public ;;
  --list-all-zones) printf 'public (active)\\n  rich rules: \\n\\trule service name="ftp" accept\\ninternal\\n'; sed 's/^/\\t/' $file ;;
  --add-rich-rule=*) echo "\${option#*=}" >>$file ;;
  --remove-rich-rule=*) sed -i "/^\${option#*=}$/d" $file ;;
esac; done`;

const [OWN, SECOND, THIRD] = ['10.9.0.1', '10.9.0.2', 'fd00::3'];

let root: MachineRoot;
beforeEach(() => {
  root = new MachineRoot();
  mkdirSync(root.etc('ufw'));
  root.write('ufw/rules', 'allow 22/tcp\n');
  root.install('ufw', UFW);
  root.install('firewall-cmd', FIREWALL_CMD);
  root.install('systemctl', 'exit 3');
  for (const name of ['iptables', 'ip6tables', 'systemd-run']) root.install(name, `echo ${name} "$*" >>$LOG/hour`);
});
afterEach(() => {
  root.remove();
});

const partsWith = (addresses: string[]): Part[] =>
  partsOf(
    { name: OWN, connection: { host: OWN }, openSwarmPorts: {} },
    addresses.map((address) => ({ name: address, address })),
  );
const ADDRESS = `ip address add ${OWN} dev lo\n`;
const open = (...others: string[]): RunResult =>
  root.apply({ script: ADDRESS }, ...partsWith([OWN, ...others]).flatMap(({ setupScripts }) => setupScripts));
const inspect = (...addresses: string[]): HostState =>
  parseSettings(root.run(ADDRESS + settingsScript('node1', partsWith(addresses))).stdout);

it('openSwarmPorts changes nothing where neither firewall is active', () => {
  root.write('ufw/ufw.conf', 'ENABLED=no\n');
  expect(open(SECOND)).toEqual(SILENT_SUCCESS);
  expect([root.log('calls'), root.log('now'), inspect(OWN, SECOND)]).toEqual([[], [], { found: {}, wanted: {} }]);
});

describe('with ufw', () => {
  beforeEach(() => {
    root.write('ufw/ufw.conf', 'ENABLED=yes\n');
  });

  it('lets the other nodes in, keeps other rules, and finds the same in a refresh', () => {
    expect(inspect(OWN, SECOND).found).toEqual({ 'openSwarmPorts.ufw': 'no rules' });
    expect(open(SECOND)).toEqual(SILENT_SUCCESS);
    expect(root.read('ufw/rules').trim().split('\n')).toEqual([
      'allow 22/tcp',
      "allow from 10.9.0.2 proto esp comment 'pulumi-swarm'",
      "allow from 10.9.0.2 to any port 2377,7946 proto tcp comment 'pulumi-swarm'",
      "allow from 10.9.0.2 to any port 4789,7946 proto udp comment 'pulumi-swarm'",
    ]);
    expect(inspect().found).toEqual(inspect(OWN, SECOND).wanted);
  });

  it('lets a removed node in for one more hour', () => {
    open(SECOND, THIRD);
    expect(open(SECOND)).toEqual(SILENT_SUCCESS);
    expect(root.read('ufw/rules')).not.toContain(THIRD);
    const rule = 'ufw6-before-input -s fd00::3 -p tcp -m multiport --dports 2377,7946 -j ACCEPT';
    expect(root.log('hour').slice(2, 4)).toEqual([
      `systemd-run --quiet --collect --on-active=1h ip6tables -w -D ${rule}`,
      `ip6tables -w -I ${rule}`,
    ]);
  });

  it('fills the chains again and repeats a change that has failed on the lock of iptables, five times at most', () => {
    root.write('ufw/user.rules', 'of IPv4\n');
    root.write('ufw/user6.rules', 'of IPv6\n');
    for (const name of ['iptables-restore', 'ip6tables-restore']) root.install(name, 'cat >>$LOG/restored');
    root.install('ufw', `[ $1 = show ] || [ -e $LOG/restored ] || exit 1\n${UFW}`);
    expect(open(SECOND)).toEqual(SILENT_SUCCESS);
    expect(root.log('restored')).toEqual(['of IPv4', 'of IPv6']);
    expect(inspect().found).toEqual(inspect(OWN, SECOND).wanted);
    root.install('ufw', '[ $1 = show ]');
    expect(open(THIRD).status).toBe(1);
    expect(root.log('restored')).toHaveLength(2 + 2 * 5);
  });

  it('fails if the rules cannot be listed, instead of taking them for none', () => {
    root.install('ufw', 'exit 1');
    expect(open(SECOND).stderr).toContain("the rules of ufw are unknown: they can't be listed");
  });

  it('gets the same rules by the commands that preflight prints', () => {
    root.run(commandsFor('ufw', [SECOND, THIRD], 4789).join('\n'));
    expect(inspect().found).toEqual(inspect(OWN, SECOND, THIRD).wanted);
  });
});

it('with firewalld, changes the zone of the node’s interface now and permanently, and lets a removed node in for an hour', () => {
  root.install('systemctl', 'exit 0');
  open(SECOND, THIRD);
  expect(open(SECOND)).toEqual(SILENT_SUCCESS);
  const rules = rulesFor('firewalld', [SECOND], 4789).sort();
  expect([root.log('now'), root.log('permanent')]).toEqual([rules, rules]);
  expect(new Set(root.log('zones'))).toEqual(new Set(['--zone=internal']));
  expect(root.log('hour')).toEqual(
    Array(5).fill(expect.stringMatching(/^rule priority="-1" family="ipv6" source address="fd00::3" /)),
  );
  expect(inspect().found).toEqual(inspect(OWN, SECOND).wanted);
});
