/** The checks of preflight that compare machines with each other: clocks, addresses, swarms and architectures. */
import { dockerArchitecture } from '../../docker/architectures';
import { grouped } from '../../records';
import { type MachineRole, type MachineState, type PreflightFinding } from './machine';

/**
 * Clock differences that are an error or a warning. Certificates of nodes are valid from an hour before their creation,
 * but Raft time-outs, leases and logs need clocks that agree.
 */
const CLOCK_LIMITS = { errorSeconds: 30, warningSeconds: 5 };

const THIS_COMPUTER = 'this computer';

interface Clock {
  machine: string;
  aheadSeconds: number;
}

/**
 * Returns a finding for each clock that differs from the median. This computer's clock counts too, so that the machines
 * aren't refused if only this computer is wrong.
 * @param concerned names of the machines to check; the others only count for the median
 */
export function clockFindings(
  states: ReadonlyMap<string, Pick<MachineState, 'clockAheadSeconds'>>,
  concerned: ReadonlySet<string> = new Set(states.keys()),
): PreflightFinding[] {
  const clocks = [...states].flatMap(([machine, { clockAheadSeconds: aheadSeconds }]): Clock[] =>
    aheadSeconds === undefined ? [] : [{ machine, aheadSeconds }],
  );
  const all = [{ machine: THIS_COMPUTER, aheadSeconds: 0 }, ...clocks];
  const median = medianOf(all.map(({ aheadSeconds }) => aheadSeconds));
  return all
    .filter(({ machine }) => machine === THIS_COMPUTER || concerned.has(machine))
    .flatMap((clock) => clockFinding(clock, clock.aheadSeconds - median));
}

/** Returns the median. For an even number of values, the one closer to this computer's clock. */
function medianOf(values: readonly number[]): number {
  const sorted = [...values].sort((one, other) => one - other);
  const [low = 0, high = 0] = [sorted[Math.ceil(sorted.length / 2) - 1], sorted[Math.floor(sorted.length / 2)]];
  return Math.abs(low) <= Math.abs(high) ? low : high;
}

function clockFinding({ machine }: Clock, difference: number): PreflightFinding[] {
  const seconds = Math.round(Math.abs(difference));
  if (seconds <= CLOCK_LIMITS.warningSeconds) return [];
  const isThisComputer = machine === THIS_COMPUTER;
  const direction = difference > 0 ? 'ahead of' : 'behind';
  return [
    {
      subject: machine,
      severity: seconds > CLOCK_LIMITS.errorSeconds && !isThisComputer ? 'error' : 'warning',
      cause: `its clock is ${seconds} s ${direction} ${isThisComputer ? 'those of the machines' : 'the others'}`,
      why: isThisComputer
        ? 'times in logs can’t be compared'
        : 'certificates and the managers’ consensus need clocks that agree',
      fix: 'correct it, for instance with systemd-timesyncd',
    },
  ];
}

/**
 * Returns a finding for each machine whose advertise address another one has too, such as virtual machines behind
 * separate routers.
 * @param addresses by machine
 * @param concerned names of the machines to check
 */
export function sharedAddresses(
  addresses: ReadonlyMap<string, string>,
  concerned: ReadonlySet<string> = new Set(addresses.keys()),
): PreflightFinding[] {
  const byAddress = grouped([...addresses], ([, address]) => address);
  return [...addresses].flatMap(([machine, address]): PreflightFinding[] => {
    const others = (byAddress.get(address) ?? []).filter(([name]) => name !== machine);
    if (!concerned.has(machine) || others.length === 0) return [];
    return [
      {
        subject: machine,
        severity: 'error',
        cause: `it has the same advertise address as ${others.map(([name]) => name).join(', ')}: ${address}`,
        why: 'nodes reach one another at this address',
        fix: 'set `address` for each of them',
      },
    ];
  });
}

/**
 * Returns a finding for each declared worker that is a manager of an existing swarm, if none of the declared managers
 * is a manager yet: they would create a second swarm, and the existing one would have to be given up.
 * @param concerned names of the machines to check: those that are new here, because the others may be in the
 * environment's own swarm
 */
export function secondSwarm(
  machines: readonly MachineRole[],
  states: ReadonlyMap<string, MachineState>,
  concerned: ReadonlySet<string>,
): PreflightFinding[] {
  const managers = machines.filter(({ role }) => role === 'manager');
  // An unreachable machine may be a manager of the existing swarm.
  if (!managers.every(({ name }) => states.get(name)?.managesSwarm === false)) return [];
  const existingManagers = [...concerned].filter((name) => states.get(name)?.managesSwarm);
  return existingManagers.map((machine) => ({
    subject: machine,
    severity: 'error',
    cause: 'it is a manager of an existing swarm, but none of the managers in the environment file manages that swarm',
    why: 'the declared managers would create a second swarm, and the existing swarm would be lost',
    fix:
      'declare it as a manager to adopt its swarm, and change the managers in a later run; or, if that swarm is not needed, ' +
      'run on the machine: docker swarm leave --force',
  }));
}

/** Returns a note for each architecture if the machines have different ones. */
export function mixedArchitectures(states: ReadonlyMap<string, MachineState>): PreflightFinding[] {
  const machines = new Map<string, string[]>();
  for (const [name, state] of states) {
    if (state.architecture === undefined) continue;
    const architecture = dockerArchitecture(state);
    machines.set(architecture, [...(machines.get(architecture) ?? []), name]);
  }
  if (machines.size < 2) return [];
  return [...machines].map(([architecture, names]) => ({
    subject: names.join(', '),
    severity: 'note',
    cause: `its architecture is ${architecture}, others differ`,
    why: 'a service only runs on architectures that its image supports',
    fix: 'use images for all architectures, or constrain services by node.platform.arch',
  }));
}
