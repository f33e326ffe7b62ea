/**
 * Lets the machines test the network between them: whether the swarm's ports are open, whether each machine sends from
 * its advertise address, and the MTU. Each machine runs a small process (reach.ts). First all of them listen on the
 * swarm's ports, then they contact each other, and last they measure the MTU.
 */
import { randomBytes } from 'node:crypto';
import { messageOf } from '../../../core/errors';
import { type SshConnection } from '../../../core/ssh/session';
import { ETHERNET_MTU } from '../../../core/swarm/mtu';
import { type AddressChoice } from '../../../core/swarm/preflight/advertise-address';
import { type PreflightFinding, swarmPorts, type MachineState } from '../../../core/swarm/preflight/machine';
import { interfaceMtu, interfaceWith, type MeasuredMtu } from '../../../core/swarm/preflight/path-mtu';
import {
  firewallFindings,
  probesOf,
  reachabilityFindings,
  type ReachabilityMember,
  staleFirewallNotes,
  type Probe,
  type ReachabilitySettings,
  type FailedProbe,
} from '../../../core/swarm/preflight/reachability';
import { destinationsOf, sourceFindings } from '../../../core/swarm/preflight/source-address';
import { type OperationContext } from '../../protocol/resource';
import { measureMtus, type PathEnd } from './path-mtu';
import { type PreflightMachine } from './properties';
import { reachCommand, ReachProcess } from './reach';

/** Maximum time in seconds to listen on the ports, as the machines don't start at the same time. */
const LISTEN_SECONDS = { least: 20, perMachine: 0.05 };

/** A machine whose state is known. */
export interface ProbedMachine {
  machine: PreflightMachine;
  /** True if the machine has to pass; the others only represent the existing swarm. */
  isNew: boolean;
  ssh: Pick<SshConnection, 'converse' | 'machine'>;
  /** Address at which the others can reach it now; undefined if it still gets an address in another network. */
  reachableAt: string | undefined;
  /** Its advertise address, or why it has none. */
  choice: AddressChoice;
  state: MachineState;
}

export interface ConnectionReport {
  findings: PreflightFinding[];
  /** MTU of the machines for which it is known, by name. */
  mtus: Map<string, MeasuredMtu>;
}

/**
 * Checks the ports of the new machines, and the source addresses and the MTU of all. A machine that can't take part
 * causes a note.
 */
export async function checkConnections(
  candidates: readonly ProbedMachine[],
  settings: ReachabilitySettings,
  context: Pick<OperationContext, 'signal' | 'status'>,
): Promise<ConnectionReport> {
  // A machine's MTU is the measured one. Without a measurement, its interface's MTU counts, if that is below 1500.
  const mtusWith = (ofPaths = new Map<string, number>()): ConnectionReport['mtus'] => {
    const known = candidates.flatMap(({ machine: { name }, state, reachableAt }): [string, MeasuredMtu][] => {
      const ofInterface = interfaceMtu(state, reachableAt);
      const mtu = ofPaths.get(name) ?? ofInterface;
      if (ofPaths.has(name) || mtu < ETHERNET_MTU) return [[name, { mtu, ofInterface }]];
      return [];
    });
    return new Map(known);
  };
  if (candidates.length < 2) return { findings: [], mtus: mtusWith() };
  context.status('checking the connections between the machines');
  const round = new ConnectionCheck(settings, context.signal);
  try {
    await round.open(candidates);
    const findings = await round.ask();
    const isRefused = findings.some(({ severity }) => severity === 'error');
    return { findings, mtus: mtusWith(isRefused ? undefined : await round.measure()) };
  } finally {
    round.close();
  }
}

class ConnectionCheck {
  private readonly processes = new Map<string, ReachProcess>();
  private readonly members: ReachabilityMember[] = [];
  private readonly ends: PathEnd[] = [];
  /**
   * The machines whose source address is checked, with their advertise address: those that have it on an interface now.
   * Behind NAT, the router sets the source address.
   */
  private readonly senders = new Map<string, string>();
  private readonly notes: PreflightFinding[] = [];

  constructor(
    private readonly settings: ReachabilitySettings,
    private readonly signal: AbortSignal,
  ) {}

  /** Opens all ports before the first machine contacts another one. */
  async open(candidates: readonly ProbedMachine[]): Promise<void> {
    const token = randomBytes(8).toString('hex');
    const seconds = Math.ceil(LISTEN_SECONDS.least + LISTEN_SECONDS.perMachine * candidates.length);
    // Ports are only opened if a machine is new. In a refresh, Docker may be starting, and must find its ports free.
    const checksPorts = candidates.some(({ isNew }) => isNew);
    const dataPath = `udp/${this.settings.dataPathPort}`;
    await Promise.all(
      candidates.map(({ machine: { name, role }, isNew, ssh, choice, reachableAt: address, state }) =>
        this.noteFailure(name, async () => {
          if (!('address' in choice)) throw new Error('it has no advertise address yet');
          if (address === undefined) throw new Error('it does not have its final address yet');
          const command = reachCommand(state);
          if (command === undefined) throw new Error('the machine has neither Perl nor Python');
          const process = await ReachProcess.start(ssh, command, this.signal);
          this.processes.set(name, process);
          // The ports that were free, and on which the process now listens.
          const taken = await process.listen(token, seconds, checksPorts ? swarmPorts(role, this.settings) : []);
          const device = interfaceWith(state, address);
          const { firewalls, hasStaleFirewall, isMember: isInSwarm } = state;
          this.members.push({ name, address, role, isNew, isInSwarm, taken, firewalls, hasStaleFirewall, device });
          if (device !== undefined && address === choice.address) this.senders.set(name, address);
          // The MTU is measured at the overlay networks' port if the process can answer there, and otherwise with
          // pings. A stale firewall, left from a former swarm, admits only that swarm's nodes to the port.
          const answersAt = taken.has(dataPath) && !hasStaleFirewall ? dataPath : 'icmp/0';
          this.ends.push({ name, address, process, answersAt, interfaceMtu: interfaceMtu(state, address) });
        }),
      ),
    );
  }

  /** Lets each machine contact the others, and returns the findings about ports, firewalls and source addresses. */
  async ask(): Promise<PreflightFinding[]> {
    const probes = probesOf(this.members, this.settings);
    const byMember = new Map(this.members.map(({ name }): [string, Probe[]] => [name, []]));
    for (const probe of probes) byMember.get(probe.from)?.push(probe);
    const addresses = new Map(this.members.map(({ name, address }) => [name, address]));
    const failures: FailedProbe[] = [];
    const ofSources: PreflightFinding[] = [];
    const all = [...addresses.values()].sort();
    await Promise.all(
      [...byMember].map(([name, asked]) =>
        this.noteFailure(name, async () => {
          const [process, address] = [this.processes.get(name), this.senders.get(name)];
          if (!process) return;
          failures.push(...(await process.ask(asked, addresses)));
          if (address === undefined) return;
          ofSources.push(...sourceFindings(name, address, await process.sources(destinationsOf(address, all))));
        }),
      ),
    );
    return [
      ...reachabilityFindings(probes, failures, this.settings),
      ...firewallFindings(this.members, failures, this.settings),
      ...staleFirewallNotes(this.members),
      ...ofSources,
      ...this.notes,
    ];
  }

  /** Returns the measured MTU by machine; none at all if a machine fails meanwhile. */
  async measure(): Promise<Map<string, number>> {
    const ends = this.ends.toSorted((one, other) => (one.name < other.name ? -1 : 1));
    return measureMtus(ends).catch(() => {
      this.signal.throwIfAborted();
      return new Map<string, number>();
    });
  }

  close(): void {
    for (const process of this.processes.values()) process.end();
  }

  /** Skips a machine on which the work fails, and adds a note. */
  private async noteFailure(machine: string, work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      this.signal.throwIfAborted();
      this.notes.push(notChecked(machine, messageOf(error)));
    }
  }
}

function notChecked(machine: string, cause: string): PreflightFinding {
  return {
    subject: machine,
    severity: 'note',
    cause: `the connections to other machines were not checked: ${cause}`,
    why: 'a firewall that blocks the swarm would only be noticed later',
    fix: 'check that the swarm’s ports are open between this machine and the others',
  };
}
