/**
 * Shared folders, the firewall and a disk for Docker, on a swarm of two lab machines. Each test goes on from where the one
 * before has left them.
 * @steps
 */
import { spawnSync } from 'node:child_process';
import { changesOf, Environment, succeed } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { fetchText } from '../../support/lab';

const DOCKER_DISK = { device: '/dev/ubdc', filesystem: 'xfs' };
/** Status of `timeout`: neither let in nor refused. */
const TIMED_OUT = '124';
const STACKS = {
  web: { compose: 'test/support/compose/web.yaml', variables: { REPLICAS: '2' } },
  quiet: { compose: 'test/matrix/hosts/encrypted.compose.yaml' },
};

const HOSTS = {
  nfs: {
    server: 'node1',
    exports: [{ path: '/srv/share', options: ['rw', 'sync', 'no_subtree_check', 'no_root_squash'] }],
    mounts: [
      { source: '/srv/share', target: '/mnt/share' },
      // As of a server that is no member: nobody else exports this folder.
      { server: '10.85.0.11', source: '/srv/outside', target: '/mnt/outside', folders: ['made/here'] },
    ],
  },
  firewall: { policy: 'drop' },
  dockerDisk: DOCKER_DISK,
  sysctl: { 'vm.max_map_count': 262144 },
  kernelModules: ['dummy'],
};
const EXPORT_BY_HAND = '/srv/outside 10.85.0.0/24(rw,no_subtree_check,no_root_squash)';

describe('hosts that share folders behind a firewall', () => {
  const machines = new LabMachines('sta', '10.85.0', '22 8080', 512, 1024);
  let environment: Environment;

  const config = (more: object = { hosts: HOSTS }): object =>
    existingEnvironment([machines.node(1, 'manager'), machines.node(2, 'worker')], {
      stacks: STACKS,
      ...more,
    });
  /** What is mounted where Docker and containerd keep their data. */
  const storage = (number: number): Promise<string[]> =>
    machines.run(
      number,
      'for folder in "$(docker info -f {{.DockerRootDir}})" /var/lib/containerd; do findmnt --raw --noheadings --output SOURCE,FSTYPE "$folder"; done',
    );
  /** Whether a member is let in to node1. */
  const memberReaches = async (port: number): Promise<boolean> => {
    const [status] = await machines.run(
      2,
      `timeout 3 bash -c 'exec 3<>/dev/tcp/10.85.0.11/${port}' 2>/dev/null; echo $?`,
    );
    return status !== TIMED_OUT;
  };
  /** Whether the computer that the lab is on is let in, which is in the lab's network and no member. */
  const strangerReaches = (address: string, port: number): boolean => {
    const connect = ['timeout', '3', 'bash', '-c', `exec 3<>/dev/tcp/${address}/${port}`];
    return String(spawnSync('ip', ['netns', 'exec', 'lab-sta', ...connect]).status) !== TIMED_OUT;
  };

  beforeAll(async () => {
    await machines.start();
    await machines.boot(1, 2);
    // Every machine of the world has it; those of the lab do without, as it takes time at each boot.
    const udev = 'apt-get -qq install udev >/dev/null 2>&1; systemctl start systemd-udevd systemd-udev-trigger';
    await Promise.all([machines.run(1, udev), machines.run(2, udev)]);
    await machines.run(
      1,
      `mkdir -p /srv/outside /etc/exports.d; echo '${EXPORT_BY_HAND}' >/etc/exports.d/hand.exports`,
    );
    environment = await Environment.create('e2e-storage', config());
    succeed(await environment.up());
  });

  afterAll(async () => {
    await machines.end();
    environment.forget();
  });

  it.each([1, 2])('have Docker’s and containerd’s storage on a disk of its own (node%i)', async (number) => {
    const volume = '/dev/mapper/pulumi_swarm-docker';
    expect(await storage(number)).toEqual([`${volume} xfs`, `${volume}[/containerd-root] xfs`]);
    expect(await machines.run(number, 'ls /var/lib/docker/containerd-root')).toContain(
      'io.containerd.metadata.v1.bolt',
    );
  });

  it('read on one what was written on another', async () => {
    await machines.run(2, 'echo from node2 >/mnt/share/note');
    expect(await machines.run(1, 'cat /mnt/share/note /srv/share/note')).toEqual(['from node2', 'from node2']);
  });

  it('mount what an outside server exports, with the folders that they ask for in it', async () => {
    await machines.run(2, 'echo from node2 >/mnt/outside/made/here/note');
    expect(await machines.run(1, 'cat /srv/outside/made/here/note /mnt/outside/made/here/note')).toEqual([
      'from node2',
      'from node2',
    ]);
  });

  it('let members in on the swarm’s ports, and others only to SSH and to what services publish', async () => {
    const ports = [2377, 7946, 2049, 22];
    expect(await Promise.all(ports.map(memberReaches))).toEqual([true, true, true, true]);
    expect(ports.map((port) => strangerReaches('10.85.0.11', port))).toEqual([false, false, false, true]);
    expect(strangerReaches('10.85.0.12', 8080)).toBe(true);
    expect(await fetchText(`http://${machines.get(2).forward}:8080/`)).toContain('httpd');
  });

  it('show manual changes, and nothing else, as drift, and are repaired', async () => {
    expect(changesOf(succeed(await environment.up({ refresh: true })))).toEqual([]);
    const firewall = 'nft delete table inet pulumi_swarm || iptables -w -D INPUT -j PULUMI-SWARM';
    await machines.run(2, `sysctl -qw vm.max_map_count=65530; { ${firewall}; } 2>/dev/null`);
    await machines.run(2, 'systemctl stop mnt-share.automount mnt-share.mount');
    const { text, ...outcome } = succeed(await environment.up({ refresh: true }));
    expect(changesOf({ text, ...outcome }).sort()).toEqual(['update Host node2', 'update Host node2-members']);
    expect(text).toContain('sysctl.vm.max_map_count: 65530 => 262144 (was changed by hand)');
    expect(text).toMatch(/nfs\.mounts\./);
    expect(text).toMatch(/firewall: rules \w+, not in force => rules \w+ \(was changed by hand\)/);
    expect(await machines.run(2, 'sysctl -n vm.max_map_count; cat /mnt/share/note')).toEqual(['262144', 'from node2']);
    expect(strangerReaches('10.85.0.12', 2377)).toBe(false);
    expect(changesOf(succeed(await environment.up({ refresh: true })))).toEqual([]);
  });

  it('carry encrypted networks', async () => {
    const inspect = (format: string): string =>
      `docker inspect --format '${format}' $(docker ps --quiet --filter name=quiet_quiet | head -n 1)`;
    const [address = ''] = await machines.run(
      2,
      inspect('{{(index .NetworkSettings.Networks "quiet_secret").IPAddress}}'),
    );
    const ask = `nsenter --net --target $(${inspect('{{.State.Pid}}')}) curl -sS --max-time 20 http://${address}/`;
    expect(await machines.run(1, ask)).toContainEqual(expect.stringContaining('httpd'));
    expect(await machines.run(1, "ip -s xfrm state | grep -c '[1-9][0-9]*(packets)'")).not.toEqual(['0']);
  });

  it('work as before after a power cut, whichever is back first', async () => {
    await Promise.all([machines.off(1), machines.off(2)]);
    await machines.boot(2);
    expect(await machines.run(2, 'findmnt --noheadings --output FSTYPE /mnt/share')).toEqual(['autofs']);
    await machines.boot(1);
    // A server that was away lets nobody read before all who have been there are back, node1 itself among them, or 90 s.
    const read = (number: number, note: string) => machines.run(number, `timeout 60 cat ${note}`);
    const notes = [read(2, '/mnt/share/note'), read(1, '/mnt/outside/made/here/note')];
    expect((await Promise.all(notes)).flat()).toEqual(['from node2', 'from node2']);
    const up = "until docker node ls | grep -c ' Ready ' | grep -qx 2; do sleep 0.5; done; cat /mnt/share/note";
    expect(await machines.run(1, `timeout 60 sh -c "${up}"`)).toEqual(['from node2']);
    expect([strangerReaches('10.85.0.11', 2377), await memberReaches(2377)]).toEqual([false, true]);
    expect(await machines.run(2, 'sysctl -n vm.max_map_count; ls -d /sys/module/dummy')).toEqual([
      '262144',
      '/sys/module/dummy',
    ]);
    for (const number of [1, 2]) expect(await storage(number)).toHaveLength(2);
    expect(changesOf(succeed(await environment.up({ refresh: true })))).toEqual([]);
  });

  it('lose shares and firewall when the file ends them, and lose no data', async () => {
    environment.configure(config({ hosts: { dockerDisk: DOCKER_DISK, firewall: false } }));
    succeed(await environment.up());
    expect(
      await machines.run(2, 'findmnt /mnt/share || findmnt /mnt/outside || iptables -w -S | grep SWARM || true'),
    ).toEqual([]);
    expect(await machines.run(1, 'exportfs; findmnt /mnt/share || cat /srv/share/note')).toEqual([
      expect.stringMatching(/^\/srv\/outside\s/),
      'from node2',
    ]);
    expect(strangerReaches('10.85.0.11', 2377)).toBe(true);
    for (const number of [1, 2]) expect(await storage(number)).toHaveLength(2);
  });
});
