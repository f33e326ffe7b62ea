/** Reads the verdict for `status`: within 15 s, and also without a leader. */
import { StepError } from '../../core/errors';
import { CONNECTING } from '../../core/ssh/errors/dial-errors';
import type { ExaminedMachine } from '../../core/swarm/examination/judge';
import { areManagersGone } from '../../core/swarm/examination/quorum';
import { examineWithManagers, patienceFor } from '../examination/with-managers';
import { NoManager } from '../no-manager';
import { askManagers, examine } from '.';
import { askMachines, type HealthAccess } from './answers';
import { Deadline } from './deadline';
import type { DeclaredEnvironment } from './declared';
import { type LeaderlessHealth, leaderlessHealth } from './leaderless';
import { sparingSilent } from './machines';
import type { Health } from './verdict';

/** Leaves a second of 15 for printing, and for closing the connections. */
const STATUS_SECONDS = 14;

/** The questions get this time however long the command took to start. */
const SHORTEST_SECONDS = 10;

export interface StatusReading {
  /** @throws NoManager if no machine answers, or if the swarm may be gone */
  health: Promise<Health | LeaderlessHealth>;
  /** Returns the names of the machines, or else the subjects, that the reading waits for now. */
  awaited: () => string[];
}

/** @param spentSeconds the time that the user has waited already */
export async function beginStatus(
  declared: DeclaredEnvironment,
  given: HealthAccess,
  spentSeconds = 0,
): Promise<StatusReading> {
  const patience = await patienceFor(declared.nodes, given);
  const deadline = new Deadline(Math.max(SHORTEST_SECONDS, patience * STATUS_SECONDS - spentSeconds));
  const ask = async () => {
    const reading = await askManagers(declared, given);
    return { ...reading, nodes: reading.snapshot.nodes };
  };
  const { examination, managers } = examineWithManagers(declared.nodes, ask, given, patience);
  let hasAskedManagers = false;
  const health = managers.then(async (result) => {
    hasAskedManagers = true;
    if ('error' in result) return withoutLeader(declared, await examination.machines, result.error);
    const { deployments, snapshot } = result.answer;
    const access = sparingSilent(given, declared.nodes, examination);
    return examine(
      declared,
      deployments,
      snapshot,
      access,
      (questions) => askMachines(questions, given, examination, deadline),
      deadline,
    );
  });
  const awaited = (): string[] => {
    const machines = [...examination.awaited, ...(hasAskedManagers ? [] : ['a manager with quorum'])];
    return machines.length > 0 ? machines : [...deadline.awaited];
  };
  return { health, awaited };
}

function withoutLeader(
  { name, nodes }: DeclaredEnvironment,
  machines: readonly ExaminedMachine[],
  error: unknown,
): LeaderlessHealth {
  const isAnyThere = machines.some(({ answers }) => !answers.loginFailure);
  if (isAnyThere && !areManagersGone(machines)) return leaderlessHealth(name, machines);
  if (error instanceof NoManager) throw error;
  const managers = nodes.filter(({ role }) => role === 'manager');
  throw new NoManager(
    managers,
    managers.map((manager) =>
      failureOf(
        machines.find((machine) => machine.name === manager.name),
        manager.name,
      ),
    ),
  );
}

function failureOf(machine: ExaminedMachine | undefined, subject: string): StepError {
  const { code, cause, fix } = machine?.answers.loginFailure ?? { cause: 'it manages no swarm' };
  return new StepError({ subject, step: CONNECTING, code: code === 'time-limit' ? 'unreachable' : code, cause, fix });
}
