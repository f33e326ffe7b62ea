/**
 * What goes wrong on the way to a swarm, on existing machines: each fault names the machine, the step, the cause and
 * the fix. Those of all machines are told together, before anything is changed on any of them.
 */
import { execFileSync } from 'node:child_process';
import { type EngineEvent } from '@pulumi/pulumi/automation';
import { machineFindings } from '../../../core/swarm/preflight/findings';
import { readState } from '../../../provider/resources/preflight/machine-state';
import { Environment, messageIn } from '../../support/environment';
import { lab, labKeyFile, machineSettings, machineUp, Shell, type LabMachine } from '../../support/lab';
import { type Outcome } from '../../support/pulumi/outcome';

const LAB = { LAB: 'faults', LAB_SUBNET: '10.75.0' };
/** The lab's disks are 4 GiB; what is left of it after this can't hold Docker. */
const FILL = 'fallocate -l "$(( $(df -Pm / | awk \'NR == 2 { print $4 }\') - 100 ))M" /filler';
/** As a firewall that somebody has set up before. */
const BLOCK = 'iptables -w -A INPUT -p udp --dport 4789 -j DROP';

describe('an environment of existing machines', () => {
  const shell = new Shell();
  let environment: Environment;
  let good: LabMachine, strange: LabMachine, full: LabMachine;

  const node = ({ name, address, forward, hostKey }: LabMachine, role = 'worker', more: object = {}): object => ({
    ...{ name, role, address, host: forward, hostKey },
    ...more,
  });
  const config = (nodes: object[]): object => ({
    machines: { kind: 'existing' },
    ssh: { privateKeyFile: labKeyFile },
    engine: { daemon: { 'insecure-registries': ['registry.lab:5000'] } },
    nodes,
  });
  const machine = (index: number): Promise<LabMachine> =>
    machineUp({ ...LAB, ...machineSettings(`node${index}`, `10.75.0.1${index}`) });

  beforeAll(async () => {
    await lab(['down'], LAB);
    await lab(['network', 'up'], LAB);
    [good, strange, full] = await Promise.all([machine(1), machine(2), machine(3)]);
    await Promise.all([shell.run(full, `${FILL}; date -s '-2 minutes'`), shell.run(good, BLOCK)]);
    environment = await Environment.create('e2e-faults', config([node(good, 'manager')]));
  });

  afterAll(async () => {
    await shell.close();
    await lab(['down'], LAB);
    environment.forget();
  });

  describe('with five machines of which each has something wrong', () => {
    let outcome: Outcome;
    /** Columns are filled up with spaces. */
    let text: string;

    beforeAll(async () => {
      const silent = { ...good, name: 'node4', address: '10.75.0.14', forward: '127.75.0.14' };
      const locked = { ...good, name: 'node5', address: '10.75.0.15' };
      environment.configure(
        config([
          node(good, 'manager'),
          node(strange, 'worker', { hostKey: good.hostKey }),
          node(full),
          node(silent),
          node(locked, 'worker', { user: 'nobody' }),
        ]),
      );
      outcome = await environment.up();
      text = outcome.text.replaceAll(/ +/g, ' ');
    });

    it('fails with one table of all', () => {
      expect(outcome.succeeded).toBe(false);
      expect(text).toMatch(
        /preflight found 6 errors; no machine was changed\s+MACHINE FINDING WHY IT MATTERS WHAT TO DO/,
      );
    });

    it.each([
      ['a wrong host key', /node2 error: connecting over SSH /],
      ['a full disk', /node3 error: no space on disk: \d+ MB /],
      ['a wrong clock', /node3 error: its clock is 1[12]\d s behind /],
      ['a closed port, by who can’t reach whom', /node3 → node1 error: udp 4789 gets no answer overlay networks /],
      ['a machine that does not answer', /node4 error: connecting over SSH /],
      ['a refused login', /node5 error: connecting over SSH /],
    ])('names %s', (_fault, message) => {
      expect(text).toMatch(message);
    });

    it('shows both fingerprints of the host key, and what to do', () => {
      expect(text).toMatch(/SHA256:[^]*SHA256:/);
    });

    it('shows no stack trace and no key', () => {
      expect(outcome.text).not.toMatch(/^\s+at .*\.[jt]s:\d+/m);
      expect(outcome.text).not.toContain('PRIVATE KEY');
    });

    it.each([() => good, () => strange, () => full])('leaves the machines as they were', async (machine) => {
      expect(await shell.run(machine(), 'command -v dockerd || echo none')).toContain('none');
      expect(await shell.run(machine(), 'ls /etc/modules-load.d/swarm.conf || echo none')).toContain('none');
      expect(await shell.run(machine(), "ss -Hlntup '( sport = 2377 or sport = 7946 or sport = 4789 )'")).toBe('');
    });
  });

  it('is set up completely once the faults are fixed, also after a Ctrl-C in the middle', async () => {
    await shell.run(full, "rm /filler; date -s '+2 minutes'");
    await shell.run(good, BLOCK.replace('-A', '-D'));
    environment.configure(config([node(good, 'manager'), node(strange), node(full)]));
    const isJoining = (event: EngineEvent): boolean => messageIn(event).includes('joining as worker');
    expect((await environment.up({ interruptWhen: isJoining })).succeeded).toBe(false);
    const outcome = await environment.up();
    expect(outcome.text).not.toMatch(/error:/);
    expect(outcome.succeeded).toBe(true);
    const list = await shell.run(good, "docker node ls --format '{{.Hostname}} {{.Status}}'");
    expect(list.trim().split('\n').sort()).toEqual(['node1 Ready', 'node2 Ready', 'node3 Ready']);
  });

  it('forms no second swarm beside that of a machine which is to be a worker', async () => {
    const state = await environment.destroy();
    expect(state.text).not.toMatch(/error:/);
    await shell.run(strange, 'docker swarm init --advertise-addr 10.75.0.12');
    environment.configure(config([node(good, 'manager'), node(strange)]));
    const outcome = await environment.up();
    expect(outcome.succeeded).toBe(false);
    expect(outcome.text).toMatch(/node2 +error: it is a manager of an /);
    expect(await shell.run(good, "docker info --format '{{.Swarm.LocalNodeState}}'")).toContain('inactive');
  });

  it('refuses a machine that is a member of another swarm, and says which', async () => {
    const id = (await shell.run(strange, "docker info --format '{{.Swarm.Cluster.ID}}'")).trim();
    environment.configure(config([node(good, 'manager')]));
    expect((await environment.up()).succeeded).toBe(true);
    environment.configure(config([node(good, 'manager'), node(strange)]));
    const outcome = await environment.up();
    expect(outcome.succeeded).toBe(false);
    expect(outcome.text).toContain(
      `node2: joining the swarm failed: it is a member of another swarm (${id}, with managers at ${strange.address})`,
    );
    expect(await shell.run(strange, "docker info --format '{{.Swarm.Cluster.ID}}'")).toContain(id);
  });

  it('leaves existing machines as they are when it is destroyed: out of the swarm, Docker in place', async () => {
    const outcome = await environment.destroy();
    expect(outcome.succeeded).toBe(true);
    expect(await shell.run(good, "docker info --format '{{.Swarm.LocalNodeState}}'")).toContain('inactive');
  });
});

describe('a kernel that can’t carry a swarm', () => {
  const lacking = ['ip_vs', 'vxlan'].filter((name) => {
    const script = `[ -d /sys/module/${name} ] || modprobe -n -q ${name} || zcat /proc/config.gz 2>/dev/null | grep -qi "^CONFIG_${name}=y"`;
    try {
      execFileSync('sh', ['-c', script], { stdio: 'ignore' });
      return false;
    } catch {
      return true;
    }
  });
  const test = lacking.includes('ip_vs') ? it : it.skip;

  test('is refused before anything is changed (needs this computer’s own kernel to lack ip_vs)', async () => {
    const local = {
      run: (_step: string, command: string, { stdin = '' }: { stdin?: string }) =>
        Promise.resolve(execFileSync('sh', ['-c', command], { input: stdin, encoding: 'utf8' })),
    };
    const settings = { dataPathPort: 4789, encryptedNetworks: false };
    const state = await readState(local, settings, new AbortController().signal);
    const findings = machineFindings({ name: 'this computer', role: 'worker' }, state, settings);
    expect(findings.map(({ cause, why }) => `${cause}: ${why}`)).toContainEqual(
      expect.stringMatching(/its kernel .* lacks ip_vs: needed for the routing mesh/),
    );
  });
});
