/**
 * One swarm of today's systems, each reached by sudo: node1 is like Ubuntu 26.04, with ufw; node2 is Debian 12, with
 * firewalld and Docker 20.10; node3 is Debian 13.
 */
import { readFileSync } from 'node:fs';
import { stringify } from 'yaml';
import { rulesFor } from '../../../core/hosts/firewalls';
import { changesOf, Environment, succeed } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { Browser } from '../../support/https/browser';
import { fetchText, lab, labKeyFile } from '../../support/lab';
import { isMarkerSeen } from '../../support/probes/marker';
import { offerUpdate } from '../../support/labs/package-updates';
import { lasting } from '../../support/reliability';
import { labImage } from '../../support/labs/stack-trial';
import { PORT_STACKS, Stranger } from '../../support/probes/stranger';

const ALL = [1, 2, 3];
const EVERY_MINUTE = { schedule: '* * * * *', timeZone: 'Europe/Berlin' };
const firewall = { publishedPorts: 'closed', allow: [{ port: 8080 }] };
const BOOT_ID = 'cat /proc/sys/kernel/random/boot_id';
const UFW_RULES = "ufw show added | sed -n 's/^ufw \\(allow from \\)/\\1/p'";
const FIREWALLD_RULES = 'firewall-cmd --zone=public --list-rich-rules';

/** sshd takes `!` for a locked account; `*` only rules out passwords. */
const ADD_USER = `useradd --create-home --shell /bin/bash --password '*' deploy
cp -r /root/.ssh /home/deploy && chown -R deploy /home/deploy/.ssh
echo 'deploy ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/deploy`;

/** cloud-init goes on until the test writes to the pipe. */
const USER_DATA = `#cloud-config\n${stringify({
  users: [],
  runcmd: [ADD_USER, 'ufw allow 22/tcp', 'ufw --force enable', 'mkfifo /run/go-on', 'cat /run/go-on'],
})}`;

/** Like apt-daily after a first boot: there are no lists yet, and an apt-get has locked them. */
const LOCK_LISTS = `rm -f /var/lib/apt/lists/*Packages*; mkfifo /run/go-on
systemd-run --quiet apt-get update -o 'APT::Update::Pre-Invoke::=touch /run/locked; cat /run/go-on'
until [ -e /run/locked ]; do sleep 1; done`;

describe('a swarm of different systems', () => {
  const machines = LabMachines.withDocker('mixed', '10.142.0', '22 8080', 768);
  let environment: Environment;

  const configuration = (numbers: number[], openSwarmPorts: boolean): object =>
    existingEnvironment(
      numbers.map((number) => machines.node(number, number === 1 ? 'manager' : 'worker')),
      {
        ssh: { user: 'deploy', privateKeyFile: labKeyFile, sudo: true },
        hosts: { openSwarmPorts, sysctl: { 'vm.max_map_count': 262_144 }, ...(openSwarmPorts && { firewall }) },
        cluster: { encryptNetworks: true },
        backup: {
          repository: `sftp:root@${machines.get(3).address}:/srv/backups`,
          password: 'of a test',
          privateKey: readFileSync(labKeyFile, 'utf8'),
          hostKey: machines.get(3).hostKey,
          volumes: { web_notes: {} },
        },
        stacks: {
          web: { compose: 'test/matrix/hosts/mixed.compose.yaml', services: { tick: EVERY_MINUTE } },
          ...PORT_STACKS,
        },
        https: { issuer: 'internal', image: labImage('caddy:1'), sites: { 'web.home.arpa': 'web_web:80' } },
      },
    );
  const onEach = (command: string, numbers = ALL): Promise<string[]> =>
    Promise.all(numbers.map(async (number) => (await machines.run(number, command)).join(' ')));
  const waitOn = (number: number, condition: string): Promise<string> =>
    machines.shell.run(machines.get(number), `until ${condition}; do sleep 1; done`, 900);
  const addressesOf = (...numbers: number[]): string[] => numbers.map((number) => machines.get(number).address);

  /** @param ofUfw numbers of the nodes that node1 lets in @param ofFirewalld those that node2 lets in */
  const expectRules = async (ofUfw: number[], ofFirewalld: number[]): Promise<void> => {
    expect((await machines.run(1, UFW_RULES)).sort()).toEqual(rulesFor('ufw', addressesOf(...ofUfw), 4789).sort());
    const wanted = rulesFor('firewalld', addressesOf(...ofFirewalld), 4789).sort();
    for (const when of ['', '--permanent']) {
      expect((await machines.run(2, `${FIREWALLD_RULES} ${when}`)).sort()).toEqual(wanted);
    }
  };
  /** The routing mesh of each node has to reach the tasks on all three, through both firewalls. */
  const expectAnswers = async (): Promise<void> => {
    for (const number of ALL) {
      const ask = async (): Promise<string> => fetchText(`http://${machines.get(number).forward}:8080/cgi-bin/lbtest`);
      const answers = new Set<string>();
      for (let request = 0; request < 6; request++) answers.add(await ask());
      expect(answers.size).toBe(3);
    }
  };
  /** The proxy of each node has to answer by itself, with a certificate of the internal authority. */
  const expectHttps = async (): Promise<void> => {
    const { access } = await environment.outputs<{ access: { https: { rootCertificate: string } } }>();
    const browser = new Browser('mixed');
    browser.roots.push(access.https.rootCertificate);
    const failures = async (): Promise<string[]> => {
      const asked = addressesOf(...ALL).map((one) => browser.ask({ url: 'https://web.home.arpa/', addresses: [one] }));
      return (await Promise.all(asked)).flatMap((answer) => (answer.status === 200 ? [] : JSON.stringify(answer)));
    };
    try {
      expect(await lasting(failures)).toEqual([]);
    } finally {
      browser.close();
    }
  };
  const expectClosed = async (): Promise<void> => {
    for (const number of ALL) await new Stranger(machines).expectOnly(number, [22, 80, 443, 8080]);
  };

  beforeAll(async () => {
    await lab(['prepare', 'systems'], {});
    await machines.start();
    await Promise.all([
      machines.bootSystem(1, 'ubuntu', USER_DATA).then(() => waitOn(1, '[ -p /run/go-on ]')),
      machines
        .bootSystem(2, 'debian12')
        .then(() => machines.run(2, `${ADD_USER}\nsystemctl enable --quiet --now firewalld\n${LOCK_LISTS}`)),
      machines.boot(3).then(() => machines.run(3, `apt-get -qq -y install --no-install-recommends sudo\n${ADD_USER}`)),
    ]);
    environment = await Environment.create('e2e-mixed', configuration(ALL, false));
  });

  afterAll(async () => {
    await machines.end();
    environment.forget();
  });

  it('has uutils, sudo-rs, netplan and a cloud-init that still runs on node1', async () => {
    const facts =
      'df --version | head -n 1; sudo --version 2>&1; networkctl status vec0 | grep Network.File; cloud-init status';
    expect((await machines.run(1, facts)).join('\n')).toMatch(/uutils.*\nsudo-rs.*\n.*netplan.*\nstatus: running$/);
  });

  it('is refused while ufw and firewalld are closed, with commands that add the rules', async () => {
    const { succeeded, text } = await environment.up();
    expect(succeeded).toBe(false);
    expect(text).toMatch(/node1 +error: ufw is active .*set hosts.openSwarmPorts: true/);
    expect(text).toMatch(/node2 +error: firewalld is active /);
    expect(text).not.toMatch(/MB free|unknown/);
    for (const number of [1, 2]) {
      const [, commands = 'false'] = new RegExp(`On node${number}, as root:\\n([^]*?\\bdone)\\n`).exec(text) ?? [];
      await machines.run(number, `set -e\n${commands}`);
    }
    await expectRules(ALL, ALL);
    await machines.run(1, `${UFW_RULES} | xargs -L 1 ufw delete`);
    await machines.run(2, 'rm /etc/firewalld/zones/public.xml; firewall-cmd --reload');
    await expectRules([], []);
  });

  it('comes up with one setting, after waiting for cloud-init and for the lock of apt', async () => {
    environment.configure(configuration(ALL, true));
    const waiting = [/waiting for cloud-init to finish/, /waiting for another package manager to finish/];
    const released: Promise<string[]>[] = [];
    const onMessage = (message: string): void => {
      for (const [index, pattern] of waiting.entries()) {
        if (pattern.test(message)) released[index] ??= machines.run(index + 1, 'command -v dockerd; : >/run/go-on');
      }
    };
    succeed(await environment.up({ onMessage }));
    expect(await Promise.all(released)).toEqual([[], []]);
    await expectRules([2, 3], [1, 3]);
    expect(await onEach("docker version --format '{{.Server.Version}}'")).toEqual([
      expect.stringMatching(/^(2[89]|[3-9]\d)\./),
      expect.stringMatching(/^20\.10\./),
      expect.stringMatching(/^26\./),
    ]);
    await expectAnswers();
  });

  it('serves a site by HTTPS through both firewalls, also from the proxy on Docker 20.10', expectHttps);

  it('shows a stranger no other published port, although Docker forwards them past ufw and firewalld', expectClosed);

  it('encrypts what tasks send, between all three versions of Docker', async () => {
    for (const node of [2, 3]) {
      expect(await isMarkerSeen(machines, { node: 1, service: 'ports_web' }, { node, service: 'ports_web' })).toBe(
        false,
      );
    }
  });

  it('has no drift but a rule that was deleted by hand, which a refresh puts back', async () => {
    await machines.run(1, `ufw delete allow from ${machines.get(3).address} proto esp`);
    expect(changesOf(succeed(await environment.up({ refresh: true })))).toEqual(['update Host node1-members']);
    await expectRules([2, 3], [1, 3]);
  });

  it('backs up a volume and the state of the swarm on node1, and restores the volume', async () => {
    const file = '/var/lib/docker/volumes/web_notes/_data/file';
    await machines.run(1, `echo saved >${file}`);
    const text = await environment.command('backup');
    expect(text).toMatch(/done +node1: volume web_notes: saved in \d+ s \(\d+B\)$/m);
    expect(text).toMatch(/done +node1: state of the swarm: saved /m);
    await machines.run(1, `echo damaged >${file}`);
    await environment.command('restore', '--volume', 'web_notes');
    expect(await machines.run(1, `cat ${file}`)).toEqual(['saved']);
  });

  it('is updated with a reboot of both machines with a firewall, whose rules last', async () => {
    const before = await onEach(BOOT_ID);
    await Promise.all(ALL.map((number) => offerUpdate(machines, number, number !== 3)));
    expect(await environment.command('update')).toContain('3 of 3 nodes updated, 2 of them rebooted; 0 failed');
    machines.shell.renew();
    const after = await onEach(BOOT_ID);
    expect(ALL.filter((_, index) => after[index] !== before[index])).toEqual([1, 2]);
    expect(await onEach("dpkg-query -W -f '${Version}' lab-notes")).toEqual(['2', '2', '2']);
    await expectRules([2, 3], [1, 3]);
    await expectClosed();
    expect(changesOf(succeed(await environment.up({ refresh: true })))).toEqual([]);
    await expectAnswers();
    await expectHttps();
  });

  it('has started the job once for each minute, also for those of the update, unless a drain stopped it', async () => {
    const times = '{{.CreatedAt.Unix}} {{index .Spec.Labels "pulumi-swarm.run.due"}}';
    const problems = async (): Promise<string[]> => {
      const starts = (await onEach('cat /var/tmp/tick 2>/dev/null | wc -l')).reduce((sum, one) => sum + Number(one), 0);
      const [line = ''] = await machines.run(1, `docker service inspect web_tick --format '${times}'`);
      const [created = 0, due = 0] = line.split(' ').map(Number);
      const minutes = Math.floor((due - created) / 60);
      const isRight = due * 1000 > Date.now() && starts <= minutes && starts >= minutes - ALL.length;
      return isRight ? [] : [`${starts} starts in ${minutes} minutes, the next is due at ${due}`];
    };
    expect(await lasting(problems)).toEqual([]);
  });

  it('lets a removed node in for one more hour, by rules that end by themselves', async () => {
    environment.configure(configuration([1, 2], true));
    succeed(await environment.up());
    expect(await machines.run(1, "docker node ls --format '{{.Hostname}} {{.Status}}'")).toEqual([
      'node1 Ready',
      'node2 Ready',
    ]);
    const { address } = machines.get(3);
    expect((await machines.run(1, UFW_RULES)).join()).not.toContain(address);
    expect((await machines.run(2, `${FIREWALLD_RULES} --permanent`)).join()).not.toContain(address);
    expect(await machines.run(2, `${FIREWALLD_RULES} | grep -c '"-1".*${address}'`)).toEqual(['5']);
    const lingering = `iptables -w -S ufw-before-input | grep -c ${address} || true`;
    expect(await machines.run(1, lingering)).toEqual(['3']);
    const endTheHour = "systemctl list-timers --no-legend 'run-*' | awk '{ print $NF }' | xargs systemctl start --wait";
    expect(await machines.run(1, `${endTheHour}; ${lingering}`)).toEqual(['0']);
  });

  it('lets firewalld restart, and has its own rules back afterwards', async () => {
    await machines.run(2, 'systemctl restart firewalld');
    await waitOn(2, '! systemctl list-jobs | grep -q pulumi-swarm');
    const check = 'firewall-cmd --state && sh /etc/pulumi-swarm/ports/load --check && iptables -w -S INPUT';
    expect(await machines.run(2, check)).toContain('-A INPUT -j PULUMI-SWARM');
  });

  it.each(['firewall-cmd --reload', 'systemctl stop firewalld'])('has its own rules back after %s', async (command) => {
    await machines.run(2, command);
    const lost =
      'sh /etc/pulumi-swarm/ports/load --check || echo ports; iptables -w -C INPUT -j PULUMI-SWARM || echo firewall';
    expect(await lasting(() => machines.run(2, lost))).toEqual([]);
  });
});
