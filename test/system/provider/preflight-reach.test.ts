/** The scripts by which preflight has machines ask one another, run for real: as root, in network namespaces of their own. */
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { Duplex } from 'node:stream';
import { type Probe } from '../../../core/swarm/preflight/reachability';
import { measureMtus } from '../../../provider/resources/preflight/path-mtu';
import { reachCommand, ReachProcess } from '../../../provider/resources/preflight/reach';
import { fit } from '../../unit/core/swarm/preflight/builders';
import { until } from '../../unit/ssh/server';
import { needs } from '../../support/needs';

needs('namespaces', 'ip', 'nft', 'iptables', 'perl');

const { signal } = new AbortController();

/** Two machines with a cable between them: network namespaces `a` at 10.0.0.1 and `b` at 10.0.0.2. */
class Cable {
  private constructor(private readonly holder: ChildProcess) {}

  static async lay(): Promise<Cable> {
    const script = `set -e; mkdir -p /run/netns; mount -t tmpfs none /run/netns; ip netns add a; ip netns add b
      ip link add eth0 netns a type veth peer name eth0 netns b
      for one in a:1 b:2; do
        ip -n \${one%:*} address add 10.0.0.\${one#*:}/24 dev eth0; ip -n \${one%:*} link set eth0 up; ip -n \${one%:*} link set lo up
      done; echo laid; exec cat`;
    const holder = spawn('unshare', ['--net', '--mount', 'sh', '-c', script], { stdio: ['pipe', 'pipe', 'inherit'] });
    await once(holder.stdout, 'data');
    return new Cable(holder);
  }

  /** The arguments that make `nsenter` run a command on a machine. */
  private at(machine: string, command: string): string[] {
    const namespaces = ['--target', String(this.holder.pid), '--mount', '--net'];
    return [...namespaces, 'ip', 'netns', 'exec', machine, 'sh', '-c', command];
  }

  run(machine: string, command: string): string {
    return execFileSync('nsenter', this.at(machine, command), { encoding: 'utf8' });
  }

  async start(machine: string, program: 'perl' | 'python3'): Promise<{ process: ReachProcess; child: ChildProcess }> {
    const programs = new Set(program === 'perl' ? ['apt-get', 'perl'] : ['python3']);
    const command = reachCommand(fit({ programs })) ?? '';
    const child = spawn('nsenter', this.at(machine, command), { stdio: ['pipe', 'pipe', 'inherit'] });
    // @ts-expect-error Node.js documents this pair for its own streams too, but its types only allow web streams.
    const stream = Duplex.from({ readable: child.stdout, writable: child.stdin });
    const converse = (): Promise<Duplex> => Promise.resolve(stream);
    return { child, process: await ReachProcess.start({ machine, converse }, command, signal) };
  }

  /** A firewall in front of a machine that lets a port's packets go nowhere; of what ip has, without iptables or nft. */
  block(machine: string, protocol: string, port: number): void {
    const local = `ip rule show pref 10 | grep -q . || { ip rule add pref 10 lookup local; ip rule del pref 0; }`;
    this.run(machine, `${local}; ip rule add pref 5 iif eth0 ipproto ${protocol} dport ${port} blackhole`);
  }

  listening(machine: string): string {
    return this.run(machine, 'ss -Hlntuw').trim();
  }

  async cut(): Promise<void> {
    this.holder.stdin?.end();
    await once(this.holder, 'exit');
  }
}

describe('the reachability probes between members', () => {
  const PORTS = ['tcp/2377', 'tcp/7946', 'udp/7946', 'udp/4789', 'esp'];
  const ADDRESSES = new Map([
    ['a', '10.0.0.1'],
    ['b', '10.0.0.2'],
  ]);
  const questions = (from: string, to: string): Probe[] => PORTS.map((port) => ({ from, to, port }));
  let cable: Cable;
  const others: Cable[] = [];
  const ends: (() => void)[] = [];
  const startBoth = async (
    one: 'perl' | 'python3' = 'perl',
    other: 'perl' | 'python3' = 'perl',
    between = cable,
  ): Promise<[ReachProcess, ReachProcess]> => {
    const [a, b] = await Promise.all([between.start('a', one), between.start('b', other)]);
    ends.push(
      ...[a, b].map(({ process }) => () => {
        process.end();
      }),
    );
    return [a.process, b.process];
  };

  beforeEach(async () => {
    cable = await Cable.lay();
  });
  afterEach(async () => {
    for (const end of ends.splice(0)) end();
    await Promise.all([cable, ...others.splice(0)].map((one) => one.cut()));
  });

  it.each([
    ['perl', 'perl'],
    ['perl', 'python3'],
    ['python3', 'perl'],
    ['python3', 'python3'],
  ] as const)('are answered on all ports, %s and %s', async (one, other) => {
    const [a, b] = await startBoth(one, other);
    const taken = await Promise.all([a, b].map((process) => process.listen('token', 20, PORTS)));
    expect(taken.map((ports) => [...ports])).toEqual([PORTS, PORTS]);
    expect(await Promise.all([a.ask(questions('a', 'b'), ADDRESSES), b.ask(questions('b', 'a'), ADDRESSES)])).toEqual([
      [],
      [],
    ]);
  });

  it('report what is blocked, and in which direction', async () => {
    const findBlocked = async (program: 'perl' | 'python3', between: Cable): Promise<void> => {
      between.block('b', 'udp', 4789);
      between.block('b', 'tcp', 7946);
      const [a, b] = await startBoth(program, program, between);
      await Promise.all([a, b].map((process) => process.listen('token', 20, PORTS)));
      expect([program, await a.ask(questions('a', 'b'), ADDRESSES)]).toEqual([
        program,
        [
          { from: 'a', to: 'b', port: 'tcp/7946', why: 'no answer' },
          { from: 'a', to: 'b', port: 'udp/4789', why: 'no answer' },
        ],
      ]);
      expect([program, await b.ask(questions('b', 'a'), ADDRESSES)]).toEqual([program, []]);
    };
    // Side by side, as each waits seconds for answers that don't come.
    others.push(await Cable.lay());
    await Promise.all([findBlocked('perl', cable), ...others.map((other) => findBlocked('python3', other))]);
  });

  it.each(['perl', 'python3'] as const)('tell the source address of each route, %s', async (program) => {
    cable.run('a', 'ip address add 10.0.0.9/24 dev eth0 && ip route add 10.0.0.3 dev eth0 src 10.0.0.9');
    cable.run('a', 'ip address add fd00::1/64 dev eth0 nodad');
    const [a] = await startBoth(program, program);
    await a.listen('token', 20, []);
    expect(await a.sources([])).toEqual(new Map());
    expect(Object.fromEntries(await a.sources(['10.0.0.2', '10.5.0.1', '10.0.0.3', 'fd00::2']))).toEqual({
      '10.0.0.2': '10.0.0.1',
      '10.0.0.3': '10.0.0.9',
      'fd00::2': 'fd00::1',
    });
  });

  it('measure the MTU of a path that silently drops larger packets, by UDP and by ICMP', async () => {
    const measure = async (program: 'perl' | 'python3', answersAt: string): Promise<object> => {
      const between = await Cable.lay();
      others.push(between);
      // A veth drops frames over its MTU, and allows 4 more bytes for a VLAN tag.
      between.run('b', 'ip link set eth0 mtu 1373');
      const processes = await startBoth(program, program, between);
      await Promise.all(processes.map((process) => process.listen('token', 20, PORTS)));
      // Only a sends: the kernel of b would refuse what exceeds its own interface.
      const unanswered = {
        ask: (probes: readonly Probe[]) => Promise.resolve(probes.map((one) => ({ ...one, why: '' }))),
      };
      return Object.fromEntries(
        await measureMtus([
          { name: 'a', address: '10.0.0.1', process: processes[0], answersAt, interfaceMtu: 1500 },
          { name: 'b', address: '10.0.0.2', process: unanswered, answersAt, interfaceMtu: 1500 },
        ]),
      );
    };
    const ways = (['perl', 'python3'] as const).flatMap((one) => ['udp/4789', 'icmp/0'].map((at) => measure(one, at)));
    expect(await Promise.all(ways)).toEqual(ways.map(() => ({ a: 1377, b: 1377 })));
  });

  it.each(['perl', 'python3'] as const)('leave alone a port that another program uses, %s', async (program) => {
    const [a] = await startBoth(program, program);
    const engine = await cable.start('b', 'perl');
    await engine.process.listen('other', 20, ['tcp/7946', 'udp/4789']);
    const { process } = await cable.start('b', program);
    ends.push(
      () => {
        engine.process.end();
      },
      () => {
        process.end();
      },
    );
    expect([...(await process.listen('token', 20, PORTS))]).toEqual(['tcp/2377', 'udp/7946', 'esp']);
    await a.listen('token', 20, PORTS);
    const asked = questions('a', 'b').filter(({ port }) => port.startsWith('tcp/'));
    expect(await a.ask(asked, ADDRESSES)).toEqual([]);
  });

  it.each(['perl', 'python3'] as const)('release every port when the connection ends, %s', async (program) => {
    const { child, process } = await cable.start('a', program);
    await process.listen('token', 20, PORTS);
    expect(cable.listening('a').split('\n').length).toBeGreaterThanOrEqual(4);
    process.end();
    await once(child, 'exit');
    expect(cable.listening('a')).toBe('');
  });

  it.each(['perl', 'python3'] as const)('release every port at their timeout, %s', async (program) => {
    const { process } = await cable.start('a', program);
    await process.listen('token', 1, PORTS);
    await until(() => cable.listening('a') === '');
    process.end();
  });
});
