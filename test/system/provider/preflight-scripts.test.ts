/** The script by which preflight looks at a machine, run for real: as root, in network namespaces of its own. */
import { execFileSync } from 'node:child_process';
import { release } from 'node:os';
import { chooseAdvertiseAddress } from '../../../core/swarm/preflight/advertise-address';
import { machineFindings } from '../../../core/swarm/preflight/findings';
import { type MachineState, type Plans } from '../../../core/swarm/preflight/machine';
import { clockFindings } from '../../../core/swarm/preflight/together';
import { readState } from '../../../provider/resources/preflight/machine-state';
import { needs } from '../../support/needs';
import { certificateOf } from '../../support/simulation/docker/certificate';
import { fit, settings } from '../../unit/core/swarm/preflight/builders';

needs('namespaces', 'ip', 'perl');

const { signal } = new AbortController();

const CERTIFICATES = '/var/lib/docker/swarm/certificates';
const MANAGER = certificateOf('a'.repeat(25), 'b'.repeat(25));
/** As much of one as tells its role. */
const WORKER = `-----BEGIN CERTIFICATE-----\n${Buffer.from('swarm-worker').toString('base64')}\n-----END CERTIFICATE-----`;

describe('the preflight script', () => {
  /** @param before commands that make the machine one to look at */
  const lookAfter = (before: string, plans: Plans = {}): Promise<MachineState> => {
    const run = (_step: string, command: string, { stdin = '' }: { stdin?: string | Buffer } = {}): Promise<string> => {
      const inside = `${before}; ${command}; [ -z "\${COPROC_PID-}" ] || kill "$COPROC_PID"`;
      const env = { ...process.env, SSH_CONNECTION: '10.0.0.1 50000 10.0.0.7 2222' };
      const options = { input: stdin, encoding: 'utf8', env } as const;
      return Promise.resolve(execFileSync('unshare', ['--net', '--mount', 'bash', '--norc', '-c', inside], options));
    };
    return readState({ run }, { ...settings, ...plans }, signal);
  };

  it('reports the facts of the machine, and that all ports are free', async () => {
    const state = await lookAfter('true');
    expect(state).toMatchObject({ kernel: release(), isRoot: true, clockAheadSeconds: 0, portOwners: new Map() });
    expect(state.diskFreeMegabytes).toBeGreaterThan(0);
    expect(state.programs).toContain('perl');
    expect(state.features?.get('overlay')).toMatch(/^(loaded|available|builtin|missing)$/);
    expect(state.controlGroups?.controllers).toContain('memory');
  });

  it('reports the addresses and the SSH port, also under sudo', async () => {
    const network = 'ip link add eth0 type veth; ip address add 10.0.0.7/24 dev eth0; ip link set eth0 up';
    const { addresses, sshPort } = await lookAfter(`${network}; unset SSH_CONNECTION`);
    expect([addresses, sshPort]).toEqual([[{ interface: 'eth0', address: '10.0.0.7' }], 2222]);
  });

  it('reports the free space for Docker’s data folder, even if that doesn’t exist yet', async () => {
    const disk = 'mount -t tmpfs -o size=7m none /srv';
    expect(await lookAfter(disk, { dataRoot: '/srv/docker/data' })).toMatchObject({ dataRootFreeMegabytes: 7 });
  });

  it.each([
    ['a manager', MANAGER, '/var/lib/docker', '{}', true],
    ['a manager whose Docker is elsewhere', MANAGER, '/srv/docker', '{ "data-root": "/srv/docker" }', true],
    ['a worker', WORKER, '/var/lib/docker', '{}', false],
  ])('recognizes %s of a swarm by its certificate', async (_what, certificate, root, daemon, managesSwarm) => {
    const folder = `${root}/swarm/certificates`;
    const commands = [
      ...['/etc', '/var/lib', '/srv'].map((place) => `mount -t tmpfs none ${place}`),
      `mkdir -p /etc/docker ${folder}; echo '${daemon}' >/etc/docker/daemon.json`,
      `echo '${certificate}' >${folder}/swarm-node.crt`,
    ];
    expect(await lookAfter(commands.join('; '))).toMatchObject({ managesSwarm });
  });

  it('names the program that has a port of the swarm', async () => {
    const listen =
      'perl -MIO::Socket::INET -e \'$| = 1; $s = IO::Socket::INET->new(LocalPort => 7946, Listen => 1); print "on\\n"; sleep 20\' </dev/null';
    const { portOwners } = await lookAfter(`coproc ${listen}; read -r <&"\${COPROC[0]}"`);
    expect(portOwners).toEqual(new Map([['tcp/7946', 'perl']]));
  });

  it('reports the names that the machine can’t resolve', async () => {
    const { namesNotFound } = await lookAfter('true', { names: ['localhost', 'nowhere.invalid', 'gone.invalid'] });
    expect(namesNotFound?.toSorted()).toEqual(['gone.invalid', 'nowhere.invalid']);
  });

  /** Returns commands that replace programs by a script. */
  const replacing = (names: string, script: string): string =>
    `mount -t tmpfs none /boot; for name in ${names}; do printf '#!/bin/sh\\n%s\\n' '${script}' >/boot/$name; done; ` +
    'chmod +x /boot/*; export PATH=/boot:$PATH';

  it('reports the free space with the df of uutils, which knows no -m', async () => {
    const df = replacing('df', 'case $1 in -*m*) exit 1 ;; esac; exec /usr/bin/df "$@"');
    const state = await lookAfter(`mount -t tmpfs -o size=7m none /var/lib; ${df}`);
    expect(state.diskFreeMegabytes).toBe(7);
  });

  it('gives one warning and no false finding if its probes fail', async () => {
    const certificate = `mount -t tmpfs none /var/lib; mkdir -p ${CERTIFICATES}; echo '${MANAGER}' >${CERTIFICATES}/swarm-node.crt`;
    const broken = replacing('df id uname date ip awk timeout base64', 'exit 127');
    const state = await lookAfter(`${certificate}; ${broken}; exec 2>/dev/null`, { names: ['localhost'] });
    const machine = { ...state, programs: fit().programs, features: undefined, hasNameServer: true };
    const findings = machineFindings({ name: 'node1', role: 'manager' }, machine, settings);
    expect(findings.filter(({ cause }) => !cause.startsWith('control groups'))).toMatchObject([
      {
        severity: 'warning',
        cause:
          'unknown: user (id), architecture (uname), clock (date), free space under /var/lib (df), ports in use (ls, awk), ' +
          'name resolution (timeout, getent), role in an existing swarm (base64), kernel features (modprobe)',
      },
    ]);
    expect(clockFindings(new Map([['node1', state]]))).toEqual([]);
    expect(chooseAdvertiseAddress(state.addresses, 'node1')).toMatchObject({
      cause: 'its addresses are unknown: `ip address` failed',
    });
    expect(chooseAdvertiseAddress(state.addresses, 'node1', '10.0.0.7')).toEqual({ address: '10.0.0.7' });
  });

  describe('reports each kernel feature that a swarm needs', () => {
    /** @param configuration what `zcat` prints of it */
    const featuresOf = async (configuration: string): Promise<MachineState['features']> => {
      const programs = {
        modprobe: 'echo insmod /lib/modules/1/kernel/net/xt_mark.ko.zst; echo builtin xt_nat; exit 1',
        zcat: configuration,
      };
      const files = Object.entries(programs).map(
        ([name, body]) => `printf '#!/bin/sh\\n%s\\n' '${body}' >/boot/${name}; chmod +x /boot/${name}`,
      );
      const empty = ['/sys/module', '/boot'].map((folder) => `mount -t tmpfs none ${folder}`);
      const commands = [...empty, 'mkdir /sys/module/ip_vs', ...files];
      return (await lookAfter([...commands, 'export PATH=/boot:$PATH'].join('; '))).features;
    };

    it('as loaded, a module, built in, or missing', async () => {
      const configuration = ['NET=y', 'IP_VS_NFCT=y', 'VXLAN=y', 'VETH=m'].map((line) => `echo CONFIG_${line}`);
      const features = await featuresOf(configuration.join('; '));
      const names = ['ip_vs', 'xt_mark', 'xt_nat', 'vxlan', 'IP_VS_NFCT', 'veth', 'IP_VS_PROTO_TCP'];
      expect(names.map((name) => `${name} ${features?.get(name) ?? 'not told'}`)).toEqual([
        ...['ip_vs loaded', 'xt_mark available', 'xt_nat builtin', 'vxlan builtin', 'IP_VS_NFCT builtin'],
        ...['veth missing', 'IP_VS_PROTO_TCP missing'],
      ]);
    });

    it('as unknown if only the kernel’s configuration has it and that can’t be read', async () => {
      const features = await featuresOf('exit 1');
      expect([features?.get('IP_VS_NFCT'), features?.get('xt_nat'), features?.get('vxlan')]).toEqual([
        ...['unknown', 'builtin', 'missing'],
      ]);
    });
  });
});
