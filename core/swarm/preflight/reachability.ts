/**
 * Before machines join a swarm, preflight tests whether they reach each other on the swarm's ports: each machine (a
 * "member") listens on those ports, and the others connect. This file plans the tests, and turns failures into
 * findings. "The set-up" is the configuration of the hosts that follows preflight, and may change their firewalls.
 */
import { commandsFor, type Firewall } from '../../hosts/firewalls';
import { grouped } from '../../records';
import { WITHOUT_ENCRYPTION } from '../encryption';
import { portName } from './findings';
import { type PreflightFinding, swarmPorts, type MachineRole, type PreflightSettings, type SwarmPort } from './machine';

/** A machine that takes part in the tests. */
export interface ReachabilityMember extends MachineRole {
  /** Its advertise address. */
  address: string;
  /** The ports on which the test's own listener runs. The other ports are in use by Docker or the kernel. */
  taken: ReadonlySet<SwarmPort>;
  /** True if it has to be tested. Connections between two members that were tested before are skipped. */
  isNew: boolean;
  /** Set if it is in a swarm already. It may still have to be tested (`isNew`), as when it gets another role. */
  isInSwarm?: true;
  /** Its active firewalls. Default: none. */
  firewalls?: readonly Firewall[];
  /** Set if it has the rules of a former swarm. The set-up replaces them, so connections to it are not tested. */
  hasStaleFirewall?: true;
  /** The network interface with its address, if that is known. */
  device?: string;
}

/** A connection test: can `from` reach `to` on this port? */
export interface Probe {
  from: string;
  to: string;
  port: SwarmPort;
}

/** A failed test, with the reason: `no answer`, `connection refused`. */
export interface FailedProbe extends Probe {
  why: string;
}

export interface ReachabilitySettings extends PreflightSettings {
  /**
   * True if the set-up of the machines opens the swarm's ports to new members. Then a connection from a new member to
   * an older one may fail now, and is not tested.
   */
  setupOpensPorts: boolean;
  /**
   * True if the set-up opens the ports in ufw and firewalld. Connections to their machines are not tested. Default:
   * false.
   */
  setupOpensFirewalls?: boolean;
}

/**
 * Number of machines besides the managers that a machine is tested with. All pairs of 1,000 machines would be three
 * million connections, and a firewall that blocks a machine or a subnet shows in a sample as well.
 */
const PARTNERS = 16;

/** Returns at most {@link PARTNERS} values, evenly spread: neighbours in the list tend to share a rack. */
export function sampleOf<T>(values: readonly T[], offset = 0): T[] {
  if (values.length <= PARTNERS) return [...values];
  const at = (step: number): number => (offset + Math.floor((step * values.length) / PARTNERS)) % values.length;
  return Array.from({ length: PARTNERS }, (_, step) => values[at(step)] as T);
}

/**
 * Lists the tests: each member tries all managers and a sample of the workers. At least one of the two has to be new.
 * If the set-up opens the ports, the target has to be new, and a machine outside the swarm doesn't try one inside it,
 * whose firewall is still closed to it.
 */
export function probesOf(members: readonly ReachabilityMember[], settings: ReachabilitySettings): Probe[] {
  const portsTo = new Map(members.map((member) => [member, answeredPorts(member, settings)]));
  const managers = members.filter(({ role }) => role === 'manager');
  const workers = members.filter(({ role }) => role !== 'manager');
  const needsTest = (from: ReachabilityMember, to: ReachabilityMember): boolean => {
    if (!settings.setupOpensPorts) return from.isNew || to.isNew;
    const isShutOut = to.isInSwarm === true && !from.isInSwarm;
    return to.isNew && !isShutOut;
  };
  return members.flatMap((from, index) =>
    [...managers, ...sampleOf(workers, index)]
      .filter((to) => to !== from && needsTest(from, to))
      .flatMap((to) => (portsTo.get(to) ?? []).map((port) => ({ from: from.name, to: to.name, port }))),
  );
}

/**
 * Returns the ports to test on a member; none if the set-up is going to change its firewall. Docker ignores UDP from
 * machines outside its swarm, so a port other than TCP is only tested if the test's own listener has it.
 */
function answeredPorts(member: ReachabilityMember, settings: ReachabilitySettings): SwarmPort[] {
  const { role, taken, firewalls = [], hasStaleFirewall } = member;
  if (hasStaleFirewall) return [];
  if (settings.setupOpensFirewalls && firewalls.length > 0) return [];
  return swarmPorts(role, settings).filter((port) => port.startsWith('tcp/') || taken.has(port));
}

/**
 * Returns as few findings as possible: for members that nobody reaches, for members that reach nobody, and for single
 * pairs.
 */
export function reachabilityFindings(
  probes: readonly Probe[],
  failures: readonly FailedProbe[],
  settings: PreflightSettings,
): PreflightFinding[] {
  const rows = new Map<string, { between: string; why: string; ports: SwarmPort[] }>();
  for (const port of swarmPorts('manager', settings)) {
    const asked = probes.filter((probe) => probe.port === port);
    const failed = failures.filter((failure) => failure.port === port);
    for (const { between, why } of summarize(asked, failed)) {
      const key = JSON.stringify([between, why]);
      const row = rows.get(key) ?? { between, why, ports: [] };
      rows.set(key, { ...row, ports: [...row.ports, port] });
    }
  }
  return [...rows.values()].map(({ between, why, ports }) => finding(between, why, ports, settings));
}

/**
 * Returns a finding for each active firewall: a note if the set-up opens it, else an error if a test of it has failed.
 */
export function firewallFindings(
  members: readonly ReachabilityMember[],
  failures: readonly FailedProbe[],
  { dataPathPort, setupOpensFirewalls }: ReachabilitySettings,
): PreflightFinding[] {
  const unreached = new Set(failures.map(({ to }) => to));
  const addresses = members.map(({ address }) => address).sort();
  return members.flatMap(({ name: machine, isNew, firewalls = [], device }) =>
    firewalls.flatMap((firewall): PreflightFinding[] => {
      const cause = `${firewall} is active`;
      if (setupOpensFirewalls) {
        const why = 'connections to it were not checked';
        if (!isNew) return [];
        return [{ subject: machine, severity: 'note', cause, why, fix: 'nothing: the set-up opens the swarm’s ports' }];
      }
      if (!unreached.has(machine)) return [];
      const fix = 'set hosts.openSwarmPorts: true, or run the commands below';
      const commands = commandsFor(firewall, addresses, dataPathPort, device).join('\n');
      return [
        {
          subject: machine,
          severity: 'error',
          cause,
          why: 'it may be what keeps the swarm’s ports closed',
          fix,
          commands,
        },
      ];
    }),
  );
}

export function staleFirewallNotes(members: readonly ReachabilityMember[]): PreflightFinding[] {
  return members
    .filter(({ isNew, hasStaleFirewall }) => isNew && hasStaleFirewall)
    .map(({ name }) => ({
      subject: name,
      severity: 'note',
      cause: 'it has the firewall rules of a former swarm',
      why: 'connections to it were not checked',
      fix: 'nothing: the set-up replaces these rules',
    }));
}

/**
 * Summarizes the failed tests of one port. If nobody reaches node3, for example, all those failures become one entry,
 * `every other → node3`. Failures with different reasons stay apart.
 * @param asked all tests of that port, with the successful ones
 */
export function summarize(
  asked: readonly Probe[],
  failures: readonly FailedProbe[],
): { between: string; why: string; covers: FailedProbe[] }[] {
  const groups = [...grouped(failures, ({ why }) => why)].map(([why, alike]) => ({ why, alike }));
  return groups.flatMap(({ why, alike }) => {
    if (alike.length > 1 && alike.length === asked.length)
      return [{ between: 'every node → every other', why, covers: alike }];
    const unreached = completelyFailed(asked, alike, ({ to }) => to);
    const remaining = alike.filter(({ to }) => !unreached.has(to));
    const reachingNobody = completelyFailed(asked, remaining, ({ from }) => from);
    const pairs = remaining.filter(({ from }) => !reachingNobody.has(from));
    return [
      ...[...unreached].map(([to, covers]) => ({ between: `every other → ${to}`, why, covers })),
      ...[...reachingNobody].map(([from, covers]) => ({ between: `${from} → every other`, why, covers })),
      ...pairs.map((pair) => ({ between: `${pair.from} → ${pair.to}`, why, covers: [pair] })),
    ];
  });
}

/** Returns the groups of at least two tests that all failed, by key. */
function completelyFailed(
  asked: readonly Probe[],
  failures: readonly FailedProbe[],
  key: (probe: Probe) => string,
): Map<string, FailedProbe[]> {
  const counts = grouped(asked, key);
  const groups = [...grouped(failures, key)];
  return new Map(groups.filter(([name, group]) => group.length > 1 && group.length === counts.get(name)?.length));
}

/** The firewalls of some clouds, such as DigitalOcean's, have rules only for TCP, UDP and ICMP. */
const WITHOUT_ESP = `; if the cloud’s firewall has no rule for it, use hosts.firewall in its place, or private addresses; ${WITHOUT_ENCRYPTION}`;

function finding(between: string, why: string, ports: SwarmPort[], settings: PreflightSettings): PreflightFinding {
  const names = listed(ports.map(portName));
  return {
    subject: between,
    severity: 'error',
    cause: why === 'no answer' ? `${names} ${ports.length > 1 ? 'get' : 'gets'} no answer` : `${names}: ${why}`,
    why: [...new Set(ports.map((port) => purpose(port, settings)))].join('; '),
    fix: `open ${names} between members (firewall, security group)${ports.join() === 'esp' ? WITHOUT_ESP : ''}`,
  };
}

/** Returns what doesn't work without the port. */
function purpose(port: SwarmPort, { dataPathPort }: PreflightSettings): string {
  if (port === 'tcp/2377') return 'it could not join the swarm or receive tasks';
  if (port === 'esp') return 'encrypted overlay networks between them would not work';
  if (port === `udp/${dataPathPort}`) return 'overlay networks between them would not work';
  return 'containers could not find services on the other node';
}

function listed(names: readonly string[]): string {
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1) ?? ''}`;
}
