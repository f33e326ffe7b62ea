/** Hosts are made ready as an environment file says, on two lab machines, by the real Pulumi engine. */
import { readFileSync } from 'node:fs';
import { Agreements } from '../../../core/agreements';
import { type SshConnection } from '../../../core/ssh/session';
import { Access } from '../../../operations/access/access';
import { StaticAddressResource, type StaticAddressInputs } from '../../../provider/resources/static-address/resource';
import { Environment, succeed } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { labKeyFile } from '../../support/lab';

const INSTALL_BROKEN_PACKAGE = `
  mkdir -p /tmp/shop/DEBIAN && cd /tmp
  printf '%s\\n' 'Package: shop' 'Version: 1' 'Architecture: all' 'Depends: in-no-repository' >shop/DEBIAN/control
  dpkg-deb --build shop && dpkg --install --force-depends shop.deb`;

describe('the hosts of an environment', () => {
  const machines = LabMachines.withDocker('hoa', '10.86.0', '22 2222');
  let environment: Environment;

  const HOSTS = {
    entries: true,
    packages: ['dnsutils'],
    sshKeys: ['root', 'odroid'],
    sysctl: { 'vm.max_map_count': 262144 },
    kernelModules: ['nfs'],
  };
  /** Node 1 is given its address for good, so it is reached there: through node 2, as the lab has no other way to it. */
  const config = (hosts: object): object => {
    const { forward, hostKey } = machines.get(2);
    const atAddress = { host: undefined, jumpHost: { host: forward, hostKey }, network: { prefixLength: 24 } };
    const nodes = [
      machines.node(1, 'manager', atAddress),
      machines.node(2, 'worker', { packages: ['gpg'], port: 2222 }),
    ];
    return existingEnvironment(nodes, { hosts });
  };
  /** Fails rather than ask for anything. */
  const ssh = (from: number, user: string, to: string): Promise<string[]> =>
    machines.run(from, `su -l ${user} -c 'ssh -o BatchMode=yes ${user}@${to} "id -un; hostname"'`);

  beforeAll(async () => {
    await machines.start();
    await machines.boot(1, 2);
    await Promise.all([1, 2].map((number) => machines.run(number, "useradd -m -p '*' -s /bin/bash odroid")));
    const ports = "printf 'Port 22\\nPort 2222\\n' >/etc/ssh/sshd_config.d/ports.conf";
    await Promise.all([machines.run(2, `${ports} && systemctl restart ssh`), runNetworkd(machines)]);
    environment = await Environment.create('e2e-hosts', config(HOSTS));
  });

  afterAll(async () => {
    await machines.end();
    environment.forget();
  });

  it('are set up by one run', async () => {
    const { operations } = succeed(await environment.up());
    expect(operations).toContain('create StaticAddress node1');
  });

  it('have their fixed address in their permanent network settings', async () => {
    expect(await machines.run(1, 'grep -h Address= /etc/systemd/network/*')).toEqual(['Address=10.86.0.11/24']);
  });

  it('know each other by name', async () => {
    expect(await machines.run(1, 'getent hosts node2')).toEqual([expect.stringMatching(/^10\.86\.0\.12 +node2$/)]);
    expect(await machines.run(2, 'getent hosts node1')).toEqual([expect.stringMatching(/^10\.86\.0\.11 +node1$/)]);
  });

  it('have the shared packages, and one has its own in addition', async () => {
    for (const number of [1, 2]) expect(await machines.run(number, 'dig -v 2>&1')).toHaveLength(1);
    expect(await machines.run(2, 'command -v gpg')).toEqual(['/usr/bin/gpg']);
    expect(await machines.run(1, 'command -v gpg || echo none')).toEqual(['none']);
  });

  it.each(['root', 'odroid'])('let %s log in from each to each without a password or a question', async (user) => {
    expect(await ssh(1, user, 'node2')).toEqual([user, 'node2']);
    expect(await ssh(2, user, '10.86.0.11')).toEqual([user, 'node1']);
    expect(await ssh(1, user, 'node1')).toEqual([user, 'node1']);
  });

  it('know each other’s SSH ports', async () => {
    expect(await machines.run(1, 'ssh -G node2 | grep "^port "')).toEqual(['port 2222']);
    expect(await machines.run(2, 'ssh -G node1 | grep "^port "')).toEqual(['port 22']);
  });

  it('have the kernel parameters and modules', async () => {
    expect(await machines.run(2, 'cat /proc/sys/vm/max_map_count; ls -d /sys/module/nfs')).toEqual([
      '262144',
      '/sys/module/nfs',
    ]);
  });

  it('stay as they are when run again', async () => {
    const outcome = succeed(await environment.up());
    expect(outcome.operations).toEqual([]);
  });

  it('keep a user’s package that lacks a dependency: the run stops and names it, and goes on once it is removed', async () => {
    await machines.run(1, INSTALL_BROKEN_PACKAGE);
    environment.configure(config({ ...HOSTS, packages: ['dnsutils', 'gpg'] }));
    expect((await environment.up()).text).toMatch(/node1: .*repair would remove shop\b.*\n\s+fix: install what they/);
    expect(await machines.run(1, "dpkg-query -W -f '${db:Status-Status}' shop")).toEqual(['installed']);
    await machines.run(1, 'dpkg --remove shop');
    succeed(await environment.up());
    expect(await machines.run(1, 'command -v gpg')).toEqual(['/usr/bin/gpg']);
  });

  it('show their private keys nowhere in plain text', async () => {
    const [key] = await machines.run(1, 'sed -n 2p /root/.ssh/id_ed25519_swarm');
    const state = environment.stateFiles();
    expect([state.includes('node2'), state.includes(key ?? ''), state.includes('PRIVATE KEY')]).toEqual([
      true,
      false,
      false,
    ]);
  });

  it('lose what is taken out of the file', async () => {
    environment.configure(config({ ...HOSTS, sshKeys: ['root'], kernelModules: [] }));
    succeed(await environment.up());
    const left =
      'ls /home/odroid/.ssh; grep -c ssh-ed25519 /home/odroid/.ssh/authorized_keys; ls /etc/modules-load.d/swarm*';
    expect(await machines.run(1, left)).toEqual(['authorized_keys', 'config', '0', '/etc/modules-load.d/swarm.conf']);
    expect(await ssh(1, 'root', 'node2')).toEqual(['root', 'node2']);
  });

  describe('when one is given another address', () => {
    const access = new Access();
    const addresses = new StaticAddressResource(access, 10);
    const said: string[] = [];
    const say = (message: string): void => void said.push(message);
    const context = {
      urn: '',
      agreements: new Agreements(''),
      signal: new AbortController().signal,
      status: say,
      info: say,
      warn: say,
    };
    /** Node 1, through node 2: the lab forwards to the address that it has had so far. */
    const inputs = (address: string): StaticAddressInputs => {
      const privateKey = readFileSync(labKeyFile, 'utf8');
      const [first, second] = [machines.get(1), machines.get(2)];
      const proxy = { host: second.forward, hostKey: second.hostKey, privateKey };
      const connection = { host: address, hostKey: first.hostKey, privateKey, proxy };
      return { name: 'node1', address, prefixLength: 24, foundAt: first.address, connection };
    };

    const reached = (by = access): Promise<SshConnection> => {
      const { name, connection } = inputs('10.86.0.31');
      return by.ssh({ name, connection: { ...connection, dialErrorLimit: 60 } }, context);
    };
    /** What networkd is told, and what it has made of it. */
    const network = async (ssh: SshConnection): Promise<string[]> => {
      const files = 'ls /etc/systemd/network /run/systemd/network | grep network$';
      const addresses = "ip -4 -o address show vec0 | awk '{ print $4 }'";
      return (await ssh.run('looking', `${files}; ${addresses}`)).trim().split('\n');
    };
    const FIXED = ['05-swarm.network', '10-netplan-vec0.network', '10.86.0.31/24'];

    afterAll(() => access.close());

    it('it is refused for a running manager, which keeps working', async () => {
      await expect(addresses.create(inputs('10.86.0.31'), context)).rejects.toThrow(
        /it is a running manager at 10\.86\.0\.11, and the other managers would not learn about 10\.86\.0\.31/,
      );
      expect(await machines.run(1, "docker node ls --format '{{.Hostname}} {{.Status}}'")).toContain('node2 Ready');
      await machines.run(1, 'docker swarm leave --force');
    });

    it('the machine takes its old address back if it isn’t reached at the new one', async () => {
      await expect(addresses.create(inputs('10.87.0.31'), context)).rejects.toThrow(
        /^node1: setting the address 10\.87\.0\.31 failed: it could not be reached at 10\.87\.0\.31 within 10 s .*; it has restored its old settings and answers at 10\.86\.0\.11\n {2}fix: /,
      );
      expect(await machines.run(1, 'hostname')).toEqual(['node1']);
    });

    it('the machine keeps its own address if the new one belongs to another machine', async () => {
      await expect(addresses.create(inputs('10.86.0.1'), context)).rejects.toThrow(
        /another machine has the address 10\.86\.0\.1 already\n {2}fix: nothing was changed/,
      );
    });

    it('the machine is reached at the new address, and keeps it permanently', async () => {
      const { outputs } = await addresses.create(inputs('10.86.0.31'), context);
      expect(outputs).toEqual({ name: 'node1', address: '10.86.0.31' });
      expect(await network(await reached())).toEqual(FIXED);
    });

    it('the machine has the address after a restart too, and no leftovers of a trial that the restart has ended', async () => {
      const ssh = await reached();
      const bootId = 'cat /proc/sys/kernel/random/boot_id';
      const before = await ssh.run('looking', bootId);
      const soon = '--on-active=8 --timer-property=AccuracySec=100ms';
      await ssh.run('restarting soon', `systemd-run --quiet ${soon} systemctl reboot --force`);
      const elsewhere = { ...inputs('10.87.0.31'), foundAt: '10.86.0.31' };
      await expect(addresses.create(elsewhere, context)).rejects.toThrow(/it could not be reached at 10\.87\.0\.31 /);
      const later = new Access();
      const again = await reached(later);
      const [after, found] = [await again.run('looking', bootId), await network(again)];
      await later.close();
      expect(after).not.toBe(before);
      expect(found).toEqual(FIXED);
    });
  });
});

/** Tells networkd at each boot what the machine has had so far, in a file below /run, as netplan's own does. */
const GENERATOR = '/etc/systemd/system-generators/netplan';
const NETPLAN = `#!/bin/sh
mkdir -p /run/systemd/network
printf "[Match]\\nName=vec0\\n[Network]\\nAddress=10.86.0.11/24\\n" >/run/systemd/network/10-netplan-vec0.network
`;

/** Has systemd-networkd run the network of node 1, as netplan tells it. */
async function runNetworkd(machines: LabMachines): Promise<void> {
  const commands = [
    'apt-get -qq install -y --no-install-recommends udev >/dev/null 2>&1',
    `printf '%s' '${NETPLAN}' >${GENERATOR} && chmod +x ${GENERATOR} && ${GENERATOR}`,
    'systemctl start systemd-udevd && udevadm trigger --settle --subsystem-match=net',
    'systemctl enable --quiet --now systemd-networkd',
    'timeout 30 /usr/lib/systemd/systemd-networkd-wait-online -i vec0',
  ];
  await machines.run(1, commands.join(' && '));
}
