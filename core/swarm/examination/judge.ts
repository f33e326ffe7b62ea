/** Turns the answers of machines into their faults. */
import type { ApiNode } from '../../docker/types';
import { isManager } from '../nodes';
import { clockFindings } from '../preflight/together';
import { CHECKS } from './checks';
import { lostPeers } from './checks/connections';
import type { Evidence, Fault, Surroundings, SwarmView } from './evidence';
import { stepFix } from './ladder';

export interface ExaminedMachine extends Evidence {
  /** The first one has the fix. The others may be its effects. */
  faults: Fault[];
  /** Names of some nodes that it doesn't know by gossip. That alone is no fault, as it passes after a join or a partition. */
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
  return [
    ...(grave.length > 0 ? grave : unregistered(machine, surroundings)),
    ...faults.filter(({ isMild }) => isMild),
  ];
}

/** For a node that isn't Ready, although no check has found a cause. */
function unregistered({ inSwarm }: Evidence, { environment }: Surroundings): Fault[] {
  const cause = 'Docker answers, but hasn’t registered with the managers again';
  // A new leader gives each node half a minute.
  if (inSwarm === 'unknown') return [{ cause, fix: 'wait a minute' }];
  if (inSwarm !== 'down' && inSwarm !== 'unreachable') return [];
  return [{ cause, fix: `wait a minute; if it lasts, ${stepFix('restart', environment)}`, step: 'restart' }];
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
