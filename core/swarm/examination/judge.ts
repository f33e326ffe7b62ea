/** The last step of the examination of machines: runs all checks over the collected answers, and lists the faults. */
import type { ApiNode } from '../../docker/types';
import { isManager } from '../nodes';
import { clockFindings } from '../preflight/together';
import { CHECKS } from './checks';
import { lostPeers } from './checks/connections';
import type { Evidence, Fault, Surroundings, SwarmView } from './evidence';
import { stepFix } from './ladder';

export interface ExaminedMachine extends Evidence {
  /** The first fault decides the fix, as the later ones may be its effects. Mild faults come last. */
  faults: Fault[];
  /**
   * Names of some nodes that the machine doesn't know by gossip. That alone is no fault: it is normal for a while after
   * a join or a network partition.
   */
  unknownPeers: string[];
}

export function judgeMachines(machines: readonly Evidence[], environment: string): ExaminedMachine[] {
  const surroundings = surroundingsOf(machines, environment);
  return machines.map((machine) => ({
    ...machine,
    faults: faultsOf(machine, surroundings),
    unknownPeers: lostPeers(machine, machines).map(({ name }) => name),
  }));
}

function faultsOf(machine: Evidence, surroundings: Surroundings): Fault[] {
  const faults = CHECKS.flatMap(({ judge }) => judge(machine, surroundings) ?? []);
  const grave = faults.filter(({ isMild }) => !isMild);
  const mild = faults.filter(({ isMild }) => isMild);
  if (grave.length > 0) return [...grave, ...mild];
  return [...unregistered(machine, surroundings), ...mild];
}

/** Returns the fault of a node that the managers miss, although no check has found a cause. A Ready node has none. */
function unregistered({ inSwarm }: Evidence, { environment }: Surroundings): Fault[] {
  const cause = 'Docker answers, but hasn’t registered with the managers again';
  // A new leader gives each node half a minute.
  if (inSwarm === 'unknown') return [{ cause, fix: 'wait a minute' }];
  if (inSwarm !== 'down' && inSwarm !== 'unreachable') return [];
  return [
    { cause, fix: `wait a minute; if it lasts, ${stepFix('restart', environment)}`, step: 'restart', mayPass: true },
  ];
}

export function surroundingsOf(machines: readonly Evidence[], environment: string): Surroundings {
  const clocks = clockFindings(new Map(machines.map(({ name, answers }) => [name, answers.usage ?? {}])));
  const wrong = clocks.filter(({ severity }) => severity === 'error');
  return { environment, machines, wrongClocks: new Map(wrong.map((finding) => [finding.subject, finding])) };
}

/** @param entry of the node in the managers' list */
export function swarmViewOf(entry: ApiNode | undefined): SwarmView {
  if (!entry) return 'missing';
  const { State: state } = entry.Status;
  if (state === 'unknown') return 'unknown';
  if (state !== 'ready') return 'down';
  return isManager(entry) && entry.ManagerStatus?.Reachability !== 'reachable' ? 'unreachable' : 'ready';
}
