/** Lets the machines check whether the ports of the swarm are open between them. */
import { randomBytes } from 'node:crypto';
import { messageOf } from '../../core/errors';
import { type SshConnection } from '../../core/ssh/session';
import { type AddressChoice } from '../../core/swarm/preflight/advertise-address';
import { swarmPorts, type Finding, type MachineState } from '../../core/swarm/preflight/machine';
import {
  firewallFindings,
  probesOf,
  reachabilityFindings,
  type Member,
  type Probe,
  type ReachabilitySettings,
  type FailedProbe,
} from '../../core/swarm/preflight/reachability';
import { type OperationContext } from '../protocol/resource';
import { type PreflightMachine } from './properties';
import { reachCommand, ReachProcess } from './reach';

/** Maximum time in seconds to listen on the ports, as the machines don't start at the same time. */
const LISTEN_SECONDS = { least: 10, perMachine: 0.05 };

/** A machine whose state is known. */
export interface Candidate {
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

/** Checks the connections between machines. A machine that can't take part causes a note. */
export async function checkConnections(
  candidates: readonly Candidate[],
  settings: ReachabilitySettings,
  context: Pick<OperationContext, 'signal' | 'status'>,
): Promise<Finding[]> {
  if (candidates.length < 2 || !candidates.some(({ isNew }) => isNew)) return [];
  context.status('checking the connections between the machines');
  const round = new ConnectionCheck(settings, context.signal);
  try {
    await round.open(candidates);
    return await round.ask();
  } finally {
    round.close();
  }
}

class ConnectionCheck {
  private readonly processes = new Map<string, ReachProcess>();
  private readonly members: Member[] = [];
  private readonly notes: Finding[] = [];

  constructor(
    private readonly settings: ReachabilitySettings,
    private readonly signal: AbortSignal,
  ) {}

  /** Opens all ports before the first machine contacts another one. */
  async open(candidates: readonly Candidate[]): Promise<void> {
    const token = randomBytes(8).toString('hex');
    const seconds = Math.ceil(LISTEN_SECONDS.least + LISTEN_SECONDS.perMachine * candidates.length);
    await Promise.all(
      candidates.map(({ machine: { name, role }, isNew, ssh, choice, reachableAt: address, state }) =>
        this.noteFailure(name, async () => {
          if (!('address' in choice)) throw new Error('it has no advertise address yet');
          if (address === undefined) throw new Error('it does not have its final address yet');
          const command = reachCommand(state);
          if (command === undefined) throw new Error('there is neither Perl nor Python');
          const process = await ReachProcess.start(ssh, command, this.signal);
          this.processes.set(name, process);
          const taken = await process.listen(token, seconds, swarmPorts(role, this.settings));
          const device = state.addresses?.find((one) => one.address === address)?.interface;
          this.members.push({ name, address, role, isNew, taken, firewalls: state.firewalls, device });
        }),
      ),
    );
  }

  async ask(): Promise<Finding[]> {
    const probes = probesOf(this.members, this.settings);
    const byMember = new Map(this.members.map(({ name }): [string, Probe[]] => [name, []]));
    for (const probe of probes) byMember.get(probe.from)?.push(probe);
    const addresses = new Map(this.members.map(({ name, address }) => [name, address]));
    const failures: FailedProbe[] = [];
    await Promise.all(
      [...byMember].map(([name, asked]) =>
        this.noteFailure(name, async () => {
          failures.push(...((await this.processes.get(name)?.ask(asked, addresses)) ?? []));
        }),
      ),
    );
    return [
      ...reachabilityFindings(probes, failures, this.settings),
      ...firewallFindings(this.members, failures, this.settings),
      ...this.notes,
    ];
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

function notChecked(machine: string, cause: string): Finding {
  return {
    machine,
    severity: 'note',
    what: `the connections to other machines were not checked: ${cause}`,
    why: 'a firewall that blocks the swarm would only be noticed later',
    fix: 'check that the swarm’s ports are open between this machine and the others',
  };
}
