/**
 * Reads the health of an environment for `status`. It asks the managers and examines the machines at the same time. If
 * the swarm has no leader, the report is made from the machines' answers alone (leaderless.ts).
 *
 * It ends within 15 s, unless slow machines are still answering (deadline.ts), or a relay hangs (../examination/ask.ts).
 */
import { StepError } from '../../core/errors';
import { CONNECTING } from '../../core/ssh/errors/dial-errors';
import type { ExaminedMachine } from '../../core/swarm/examination/judge';
import { areManagersGone } from '../../core/swarm/examination/quorum';
import { within } from '../../core/time-limit';
import { examineWithManagers, patienceFor, unlessLeaderless } from '../examination/with-managers';
import { NoManager } from '../no-manager';
import { askManagers, examine } from '.';
import { type AskMachines, askMachines, type HealthAccess } from './answers';
import { Deadline } from './deadline';
import type { DeclaredEnvironment, DeclaredStack } from './declared';
import { type LeaderlessHealth, leaderlessHealth } from './leaderless';
import { skippingUnreachable } from './machines';
import type { Health } from './verdict';

/** Leaves a second of 15 for printing, and for closing the connections. */
const STATUS_SECONDS = 14;

/** The checks on the machines get at least this time after the last answer, be it the managers' or that of a check. */
const SILENCE_SECONDS = 6;

export interface StatusReading {
  /** @throws NoManager if no machine answers, or if the swarm may be gone */
  health: Promise<Health | LeaderlessHealth>;
  /** Returns what the reading waits for now: names of machines, or else subjects such as `the published ports`. */
  awaited: () => string[];
}

/** @param spentSeconds the time that the user has waited already */
export async function beginStatus(
  declared: DeclaredEnvironment,
  given: HealthAccess,
  spentSeconds = 0,
): Promise<StatusReading> {
  // A factor for all time limits, above 1 for large swarms.
  const patience = await patienceFor(declared.nodes, given);
  const end = Date.now() + (patience * STATUS_SECONDS - spentSeconds) * 1000;
  const { examination, managers } = examineWithManagers(declared.nodes, given, patience);
  const access = skippingUnreachable(given, declared.nodes, examination);
  // This needs its own limit: a leader that is just losing its quorum still lists the nodes, and then stops answering.
  const reading = within({ seconds: (end - Date.now()) / 1000, signal: given.signal }, () =>
    askManagers(declared, access),
  );
  // Prevents an unhandled rejection: without a leader, `reading` is never awaited.
  reading.catch(() => undefined);
  let deadline: Deadline | undefined;
  const readAll = async (): Promise<Health> => {
    const { deployments, snapshot } = await reading;
    deadline = new Deadline((end - Date.now()) / 1000, patience * SILENCE_SECONDS);
    const ask: AskMachines = (questions) => askMachines(questions, given, examination, deadline);
    return examine(declared, deployments, snapshot, access, ask, deadline);
  };
  const health = managers.then(async (listed) => {
    const result = 'error' in listed ? listed : await unlessLeaderless(readAll(), given.signal);
    return 'error' in result ? withoutLeader(declared, await examination.machines, result.error) : result.answer;
  });
  const awaited = (): string[] => {
    const machines = [...examination.awaited, ...(deadline ? [] : ['a manager with quorum'])];
    return machines.length > 0 ? machines : [...(deadline?.awaited ?? [])];
  };
  return { health, awaited };
}

/** Returns the report without a leader. @throws NoManager if no machine answers, or if the swarm may be gone */
function withoutLeader(
  { name, nodes, stacks }: DeclaredEnvironment,
  machines: readonly ExaminedMachine[],
  error: unknown,
): LeaderlessHealth {
  const isAnyThere = machines.some(({ answers }) => !answers.loginFailure);
  if (isAnyThere && !areManagersGone(machines))
    return leaderlessHealth(name, machines, stacks.flatMap(lastingServices));
  if (error instanceof NoManager) throw error;
  const managers = nodes.filter(({ role }) => role === 'manager');
  throw new NoManager(
    managers,
    managers.map((manager) => failureOf(manager.name, machines)),
  );
}

/** Lists the services that should always run: no jobs, no scheduled services, and none with 0 replicas. */
function lastingServices({ name, model }: DeclaredStack): string[] {
  return Object.entries(model?.services ?? {})
    .filter(([, { deploy, schedule }]) => !deploy.mode.endsWith('-job') && deploy.replicas !== 0 && !schedule)
    .map(([service]) => `${name}_${service}`);
}

function failureOf(subject: string, machines: readonly ExaminedMachine[]): StepError {
  const machine = machines.find(({ name }) => name === subject);
  const { code, cause, fix } = machine?.answers.loginFailure ?? { cause: 'it manages no swarm' };
  return new StepError({ subject, step: CONNECTING, code: code === 'time-limit' ? 'unreachable' : code, cause, fix });
}
