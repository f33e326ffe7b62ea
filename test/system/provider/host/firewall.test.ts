/** The firewall for real: in a network namespace whose packets come from a member, from a stranger and from an admin. */
import * as fs from 'node:fs';
import type { HostScript } from '../../../../core/hosts/script';
import type { FirewallRules } from '../../../../provider/resources/host/firewall-rules';
import { firewall, noFirewall } from '../../../../provider/resources/host/parts';
import { END, NETWORK, PROBES } from '../../../support/probes/firewall-probes';
import { MachineRoot, SILENT_SUCCESS, type RunResult } from '../../../support/hosts/machine-root';
import { needs } from '../../../support/needs';

needs('nft', 'iptables');

/** Probes for ESP, in which encrypted overlay networks send their packets. */
const ESP = ['member esp 50', 'stranger esp 50', 'member esp 50 v6', 'stranger esp 50 v6'];
const UNIT = 'systemd/system/pulumi-swarm-firewall.service';
const RESTARTER = 'pulumi-swarm-firewall-restart.service';

const rules = (more: Partial<FirewallRules> = {}): FirewallRules => ({
  members: ['10.9.0.1', '10.9.0.2', 'fd09::2'],
  dataPathPort: 4789,
  policy: 'accept',
  allow: [],
  ...more,
});

let root: MachineRoot;
beforeEach(() => {
  root = new MachineRoot();
  fs.mkdirSync(root.etc('systemd/system'), { recursive: true });
  root.install('modprobe', 'exit 0');
  // Does what the unit says, as systemd would.
  root.install(
    'systemctl',
    `echo "$*" >>$LOG/systemctl
     case "$*" in restart* | reload-or-restart*) sed -n 's/^ExecStart=//p' /etc/${UNIT} | while read -r line; do eval "$line" || exit 1; done ;;
       disable*) for unit; do :; done; [ -e "/etc/systemd/system/$unit" ] ;; esac`,
  );
  root.install('systemd-run', 'echo "$*" >>$LOG/timers');
});
afterEach(() => {
  root.remove();
});

/** @param probes "who protocol port [v6]", the port of ESP being its own number @returns each with what became of it */
function probe(probes: string[], ...concerns: HostScript[]): string[] {
  const script = `${PROBES}${probes.map((line, index) => `probe ${line} >$LOG/${index} &\n`).join('')}${END}`;
  expect(run({ script: NETWORK }, ...concerns, { script })).toEqual(SILENT_SUCCESS);
  return probes.map((_, index) => root.log(String(index)).join());
}

/** Over an SSH connection from the admin to the machine. */
function run(...concerns: HostScript[]): RunResult {
  root.environment.SSH_CONNECTION = '10.9.0.4 50000 10.9.0.1 2222';
  return root.apply(...concerns);
}

describe.each(['nftables', 'iptables'])('the firewall with %s', (backend) => {
  beforeEach(() => {
    // A kernel that can't do nftables.
    if (backend === 'iptables') root.install('nft', 'exit 1');
  });

  it('lets only members reach the swarm’s ports, and leaves other ports and ESP alone', () => {
    const ports = ['tcp 2377', 'tcp 7946', 'udp 7946', 'udp 4789'];
    const all = ['member', 'stranger'].flatMap((who) => ports.map((port) => `${who} ${port}`));
    const others = ['stranger tcp 2377 v6', 'member tcp 2377 v6', 'stranger tcp 80'];
    expect(probe([...all, ...others, ...ESP], firewall(rules()))).toEqual([
      ...ports.map((port) => `member ${port} open`),
      ...ports.map((port) => `stranger ${port} closed`),
      'stranger tcp 2377 v6 closed',
      'member tcp 2377 v6 open',
      'stranger tcp 80 open',
      ...ESP.map((line) => `${line} open`),
    ]);
  });

  it('with policy drop only lets in what is listed, and SSH at its actual port', () => {
    const allow = [{ port: 80 }, { port: '8000-8001', protocol: 'udp' as const, from: ['10.9.0.4/32'] }];
    const probes = ['stranger tcp 80', 'stranger tcp 81', 'stranger tcp 2222', 'stranger tcp 22', 'stranger tcp 2377'];
    const more = ['admin udp 8001', 'stranger udp 8001', 'member tcp 2377', 'stranger tcp 80 v6', 'stranger tcp 81 v6'];
    expect(probe([...probes, ...more, ...ESP], firewall(rules({ policy: 'drop', allow })))).toEqual([
      'stranger tcp 80 open',
      'stranger tcp 81 closed',
      'stranger tcp 2222 open',
      'stranger tcp 22 closed',
      'stranger tcp 2377 closed',
      'admin udp 8001 open',
      'stranger udp 8001 closed',
      'member tcp 2377 open',
      'stranger tcp 80 v6 open',
      'stranger tcp 81 v6 closed',
      'member esp 50 open',
      'stranger esp 50 closed',
      'member esp 50 v6 open',
      'stranger esp 50 v6 closed',
    ]);
  });

  it('always lets in the address that SSH comes from, listed or not', () => {
    const settings = rules({ policy: 'drop', sshFrom: ['10.9.0.2'] });
    expect(probe(['admin tcp 2222', 'member tcp 2222', 'stranger tcp 2222'], firewall(settings))).toEqual([
      'admin tcp 2222 open',
      'member tcp 2222 open',
      'stranger tcp 2222 closed',
    ]);
  });

  it('lets a new member in, and a removed one for one more hour, so that it can leave the swarm', () => {
    const [before, after] = [rules(), rules({ members: ['10.9.0.1', '10.9.0.3'] })];
    const probes = ['member tcp 2377', 'member tcp 2377 v6', 'stranger tcp 2377', 'admin tcp 2377'];
    expect(probe(probes, firewall(before), firewall(after))).toEqual([
      'member tcp 2377 open',
      'member tcp 2377 v6 open',
      'stranger tcp 2377 open',
      'admin tcp 2377 closed',
    ]);
    expect(root.log('timers')).toEqual([
      expect.stringMatching(/--on-active=1h systemctl restart pulumi-swarm-firewall\.service$/),
    ]);
    const later = { script: 'systemctl restart pulumi-swarm-firewall.service\n' };
    expect(probe(probes, firewall(before), firewall(after), later)).toEqual([
      'member tcp 2377 closed',
      'member tcp 2377 v6 closed',
      'stranger tcp 2377 open',
      'admin tcp 2377 closed',
    ]);
  });

  it('keeps existing rules in force, also when ours are loaded twice and removed', () => {
    const own = { script: 'iptables -A INPUT -p tcp --dport 81 -j DROP\n' };
    const probes = ['member tcp 2377', 'stranger tcp 2377', 'stranger tcp 81', 'member tcp 81'];
    expect(probe(probes, own, firewall(rules()), firewall(rules()))).toEqual([
      'member tcp 2377 open',
      'stranger tcp 2377 closed',
      'stranger tcp 81 closed',
      'member tcp 81 closed',
    ]);
    const list = { script: 'iptables -S\nnft list tables 2>/dev/null || true\n' };
    const { stdout } = run(
      own,
      list,
      firewall(rules()),
      firewall(rules()),
      noFirewall,
      { script: 'echo after\n' },
      list,
    );
    const [first, second] = stdout.split('after\n');
    expect(second).toBe(first);
    expect(fs.readdirSync(root.etc('systemd/system'))).toEqual([]);
    expect(fs.existsSync(root.etc('pulumi-swarm/firewall'))).toBe(false);
  });

  it('loads its rules at boot, before the network and Docker, and after services that flush rules', () => {
    expect(run(firewall(rules())).status).toBe(0);
    expect(root.read(UNIT)).toMatch(/^Before=network-pre\.target docker\.service/m);
    expect(root.read(UNIT)).toMatch(/^After=.*nftables\.service/m);
    expect(root.log('systemctl')).toContain(`enable --quiet pulumi-swarm-firewall.service ${RESTARTER}`);
  });

  it('loads its rules again when a service that flushes rules is reloaded', () => {
    expect(run(firewall(rules())).status).toBe(0);
    const commands = (key: string): string[] | null => root.read(UNIT).match(new RegExp(`(?<=^${key}=).*`, 'gm'));
    expect(commands('ReloadPropagatedFrom')).toEqual([expect.stringContaining('nftables.service')]);
    expect(commands('ExecReload')).toEqual(commands('ExecStart'));
  });

  it('loads its rules again when such a service has stopped, and leaves the other drop-ins of that alone', () => {
    const folder = 'systemd/system/nftables.service.d';
    expect(run(firewall(rules())).status).toBe(0);
    expect(root.read(`${folder}/pulumi-swarm-firewall.conf`)).toMatch(
      /^ExecStopPost=-.* pulumi-swarm-firewall\.service$/m,
    );
    fs.writeFileSync(root.etc(`${folder}/override.conf`), '');
    expect(run(noFirewall).status).toBe(0);
    expect(fs.readdirSync(root.etc(folder))).toEqual(['override.conf']);
  });

  it('loads its rules again when such a service has started, and is part of none, as they stop each other', () => {
    expect(run(firewall(rules())).status).toBe(0);
    expect(root.read(`systemd/system/${RESTARTER}`)).toMatch(
      /^ExecStart=.* restart pulumi-swarm-firewall\.service$[^]*^WantedBy=nftables\.service .*firewalld\.service$/m,
    );
    expect(root.read(UNIT)).not.toContain('PartOf=');
  });
});

it('a machine whose kernel gains nftables has its rules there only', () => {
  root.install('nft', 'exit 1');
  const learn = { script: `rm ${root.folder}/bin/nft; hash -r\n` };
  const list = { script: 'iptables -S INPUT; nft list tables\n' };
  const { stdout, status } = run(firewall(rules()), learn, firewall(rules()), list);
  expect([status, stdout]).toEqual([0, expect.not.stringContaining('PULUMI-SWARM')]);
  expect(stdout).toContain('table inet pulumi_swarm');
});

it('the rules of the former tool stay in force until those of the new one are loaded', () => {
  root.install('nft', 'exit 1');
  const learn = { script: `rm ${root.folder}/bin/nft; hash -r\n` };
  const watch = { script: 'systemctl() { [ "$1" != restart ] || iptables -S INPUT; command systemctl "$@"; }\n' };
  const { stdout, status } = run(firewall(rules()), learn, watch, firewall(rules()));
  expect([status, stdout]).toEqual([0, expect.stringContaining('-A INPUT -j PULUMI-SWARM')]);
});

describe('with iptables and firewalld', () => {
  beforeEach(() => {
    root.install('nft', 'exit 1');
    root.install('firewall-cmd', 'exit 0');
  });

  it('the rules are loaded again whenever firewalld has reloaded', () => {
    root.install('busctl', `iptables -F; echo '{"member":"Reloaded"}' | tee $LOG/busctl`);
    const follow = { script: `sed -n 's/^ExecStart=//p' /etc/${UNIT.replace('.', '-firewalld.')} | sh\n` };
    expect(probe(['stranger tcp 2377'], firewall(rules()), follow)).toEqual(['stranger tcp 2377 closed']);
    expect(root.log('busctl')).toHaveLength(1);
  });

  it('removing the firewall leaves no unit', () => {
    expect(run(firewall(rules()), noFirewall)).toEqual(SILENT_SUCCESS);
    expect(fs.readdirSync(root.etc('systemd/system'))).toEqual([]);
  });
});

it('an interrupted removal of the firewall is completed', () => {
  const cutOff = { script: `rm /etc/${UNIT}\n` };
  expect(run(firewall(rules()), cutOff, noFirewall)).toEqual(SILENT_SUCCESS);
  expect(fs.existsSync(root.etc('pulumi-swarm/firewall'))).toBe(false);
});

it('removing the firewall does nothing on a machine that never had ours', () => {
  expect(run(noFirewall)).toEqual({ status: 0, stdout: '', stderr: '' });
  expect(root.log('systemctl')).toEqual([]);
});

it('rules that can’t be loaded are an error that says why', () => {
  root.install('nft', 'exit 1');
  root.install('iptables-restore', 'exit 4');
  root.install('journalctl', 'echo "iptables-restore: unable to initialize table filter"');
  const { status, stderr } = run(firewall(rules()));
  expect(status).toBe(1);
  expect(stderr).toBe(
    "node1: set up the firewall failed: the rules can't be loaded: iptables-restore: unable to initialize table filter\n" +
      '  fix: find out which kernel module is missing, or remove hosts.firewall from the environment file\n',
  );
});
