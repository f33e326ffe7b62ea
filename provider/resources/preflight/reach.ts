/**
 * Checks the connections between machines. A process on each machine listens on the free ports of the swarm, answers on
 * them, and contacts the other machines. Its protocol consists of lines:
 *
 *     listen TOKEN SECONDS tcp/2377 udp/4789 esp      → bound tcp/2377 udp/4789     (the ports that were free)
 *     ask 10.0.0.2 tcp/2377 udp/4789, and so on; go 3 → silent 10.0.0.2 udp/4789 no answer, and so on; done
 *     ask 10.0.0.2 udp/4789/1400 icmp/0/1400; go 1.5  → the same, for packets of 1400 bytes and a wait of 1.5 s
 *     route 10.0.0.2 10.9.0.3                         → from 10.0.0.1 -             (source addresses; -: no route)
 *
 * The process only answers packets that contain the token. It ends and closes all sockets when its standard input
 * closes, also after a lost connection, or when its time is over.
 */
import { createInterface } from 'node:readline/promises';
import { type Duplex } from 'node:stream';
import { grouped } from '../../../core/records';
import { type SshConnection } from '../../../core/ssh/session';
import { quote } from '../../../core/ssh/shell';
import { type MachineState, type SwarmPort } from '../../../core/swarm/preflight/machine';
import { type Probe, type FailedProbe } from '../../../core/swarm/preflight/reachability';
import { within } from '../../../core/time-limit';
import perl from './reach.pl';
import python from './reach.py';

/** Seconds for a slow machine or connection, in addition to the time of the process itself. */
const SLACK_SECONDS = 10;

/** Returns the command for a machine, depending on its installed programs; undefined without Perl and Python. */
export function reachCommand({ programs }: MachineState): string | undefined {
  // Perl starts faster than Python, but is only used on Debian and its relatives, whose perl-base has all that is
  // needed. Elsewhere, Perl may lack its Socket module.
  if (programs.has('apt-get') && programs.has('perl')) return `env LC_ALL=C perl -e ${quote(perl)}`;
  const interpreter = ['python3', 'platform-python'].find((name) => programs.has(name));
  if (interpreter === undefined) return undefined;
  const path = interpreter === 'python3' ? interpreter : '/usr/libexec/platform-python';
  return `env LC_ALL=C ${path} -c ${quote(python)}`;
}

/** The process on one machine. */
export class ReachProcess {
  private readonly lines: AsyncIterator<string>;
  private failure = new Error('the process ended without an answer');

  private constructor(
    private readonly machine: string,
    private readonly stream: Duplex,
    private readonly signal: AbortSignal,
  ) {
    const reader = createInterface({ input: stream });
    this.lines = reader[Symbol.asyncIterator]();
    stream
      .on('error', (error) => (this.failure = error))
      .on('close', () => {
        reader.close();
      });
  }

  static async start(
    ssh: Pick<SshConnection, 'converse' | 'machine'>,
    command: string,
    signal: AbortSignal,
  ): Promise<ReachProcess> {
    const stream = await ssh.converse('checking the connections to other machines', command, signal);
    return new ReachProcess(ssh.machine, stream, signal);
  }

  /** Listens on ports. @returns the ports that were free */
  async listen(token: string, seconds: number, ports: readonly SwarmPort[]): Promise<ReadonlySet<SwarmPort>> {
    this.send(`listen ${token} ${seconds} ${ports.join(' ')}`);
    const [, ...taken] = (await this.receive()).split(' ');
    return new Set(taken);
  }

  /** Contacts other machines. @param addresses by name @returns the ports that did not answer */
  async ask(
    probes: readonly Probe[],
    addresses: ReadonlyMap<string, string>,
    seconds = ASK_SECONDS,
  ): Promise<FailedProbe[]> {
    if (probes.length === 0) return [];
    const byAddress = grouped(probes, ({ to }) => addresses.get(to) ?? to);
    this.send(
      ...[...byAddress].map(([address, ofAddress]) => `ask ${address} ${ofAddress.map(({ port }) => port).join(' ')}`),
      `go ${seconds}`,
    );
    const failures: FailedProbe[] = [];
    for (;;) {
      const [word, address = '', port = '', ...why] = (await this.receive()).split(' ');
      if (word === 'done') return failures;
      failures.push({ from: this.machine, to: byAddress.get(address)?.[0]?.to ?? address, port, why: why.join(' ') });
    }
  }

  /** Returns the address that the machine sends from, for each destination with a route. Sends no packet. */
  async sources(destinations: readonly string[]): Promise<Map<string, string>> {
    this.send(`route ${destinations.join(' ')}`);
    const [, ...sources] = (await this.receive()).split(' ');
    const pairs = destinations.map((destination, index): [string, string] => [destination, sources[index] ?? '-']);
    return new Map(pairs.filter(([, source]) => source !== '-'));
  }

  /** Ends the process, which closes the ports. */
  end(): void {
    this.stream.end();
  }

  private send(...lines: string[]): void {
    this.stream.write(lines.map((line) => `${line}\n`).join(''));
  }

  private async receive(): Promise<string> {
    const line = await within({ signal: this.signal, seconds: SLACK_SECONDS + ASK_SECONDS }, () => this.lines.next());
    if (line.done) throw this.failure;
    return line.value;
  }
}

/** Seconds that the process waits for answers. */
const ASK_SECONDS = 5;
