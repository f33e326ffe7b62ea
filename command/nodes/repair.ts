/**
 * The subcommand `repair`. It takes the mildest step that a broken node needs, examines the machines again, and repeats
 * that. The steps are: `start` Docker; `restart` it; `rejoin`, where a node discards its swarm state; and `reform`,
 * where all nodes do. A final `up --refresh` then joins the nodes, forms the swarm or unlocks it, if that is needed.
 */
import type { Command } from 'commander';
import { commandLine } from '../../core/command-line';
import { Failure, firstLineOf } from '../../core/errors';
import type { ExaminedMachine } from '../../core/swarm/examination/judge';
import { costsQuorum, type Repair, needsRun, nextRepair } from '../../core/swarm/examination/repair-plan';
import { pause } from '../../core/time-limit';
import { withDefaultLimits } from '../../operations/access/limits';
import { PATIENT } from '../../operations/examination';
import { MACHINE_STEPS, takeStep } from '../../operations/examination/repair';
import { examineWithManagers, patienceFor } from '../../operations/examination/with-managers';
import { showSummary } from '../deploy/summary/show-summary';
import { up } from '../deploy/up';
import { type RunningEnvironment, withEnvironment } from '../open';
import { openScreen, type ScreenChoice, verboseOption } from '../screen';
import { showStatus } from '../services/status';
import { type CommandTarget, environmentCommand, targetOf } from '../target';
import { print, printError } from '../terminal/print';
import { interruption } from '../terminal/process';
import { confirm, yesOption } from '../terminal/question';
import { tellingOfWait } from '../terminal/waiting';
import { reportVerdict, settle } from '../verdict';
import { announceChanges } from './announce-changes';

/** Time for a node to register after a step, or for the managers to notice that it has left: six heartbeats of 5 s. */
const SETTLE_SECONDS = 40;

/** Time for a fault that may pass. A worker that has lost its manager tries again after up to 8 s. */
const PASSING_SECONDS = 60;

interface RepairOptions extends ScreenChoice {
  yes?: true;
}

/** The result of one examination of all machines. */
interface SwarmCondition {
  machines: ExaminedMachine[];
  hasLeader: boolean;
}

export function addRepair(program: Command): void {
  const description = 'take the step that status names: restart Docker, or join or form the swarm again';
  environmentCommand(program, 'repair', description)
    .addOption(yesOption())
    .addOption(verboseOption())
    .action((name: string | undefined, options: RepairOptions) => repair(targetOf(name), options));
}

async function repair(target: CommandTarget, options: RepairOptions): Promise<void> {
  // Ctrl-C ends the process at once, also at a question. A machine finishes its step by itself.
  const last = await withEnvironment(target, {}, (running) =>
    running.access.lock.during('a repair', { signal: running.signal, status: printError }, () =>
      takeSteps(running, options),
    ),
  );
  if (needsRun(last.machines, last.hasLeader)) {
    await joinByRun(target, options);
  } else if (last.hasLeader && last.machines.every(({ faults }) => faults.length === 0)) {
    await withEnvironment(target, {}, async (running) => {
      reportVerdict(target.environment, await settle(running, { hasService: () => true, nodes: 'ready' }));
    });
  } else {
    print('no further step helps by itself\n');
    await showStatus(target, interruption());
  }
}

/** Takes steps until none is left. @returns what the machines show then */
async function takeSteps(running: RunningEnvironment, { yes }: RepairOptions): Promise<SwarmCondition> {
  const taken: Repair[] = [];
  let condition = await examine(running);
  for (;;) {
    condition = await letFaultsPass(condition, taken, running);
    const next = nextRepair(condition.machines, condition.hasLeader, taken);
    if (!next) return condition;
    for (const { name, faults } of condition.machines)
      if (faults[0] && next.machines.includes(name)) print(`${name}: ${faults[0].cause}`);
    const consequences = consequencesOf(next, running.environment);
    if (consequences !== undefined && !yes) await confirm(running.environment, consequences);
    if (costsQuorum(next, condition.machines)) print('the swarm has no leader until that manager is back');
    const machines = await take(next, running);
    taken.push(next);
    condition = await examineAfter({ ...next, machines }, running);
  }
}

/** Examines the machines again while the next step is for a fault that may pass, for up to PASSING_SECONDS. */
async function letFaultsPass(
  first: SwarmCondition,
  taken: readonly Repair[],
  running: RunningEnvironment,
): Promise<SwarmCondition> {
  const end = Date.now() + PASSING_SECONDS * 1000;
  let condition = first;
  while (Date.now() < end) {
    const next = nextRepair(condition.machines, condition.hasLeader, taken);
    if (!next?.mayPass) break;
    if (condition === first) print(`${next.machines.join(', ')}: waiting up to a minute for it to come back by itself`);
    await pause(2, running.signal);
    condition = await examine(running);
  }
  return condition;
}

async function examine(running: RunningEnvironment): Promise<SwarmCondition> {
  const { nodes } = running;
  const patience = PATIENT * (await patienceFor(nodes, running));
  const { examination, managers } = examineWithManagers(nodes, running, patience);
  const both = Promise.all([managers, examination.machines]);
  const [answer, machines] = await tellingOfWait(both, () => [...examination.awaited]);
  return { machines, hasLeader: 'answer' in answer };
}

/** Examines the machines until the step has shown its effect on each of its machines, or SETTLE_SECONDS are over. */
async function examineAfter({ step, machines: names }: Repair, running: RunningEnvironment): Promise<SwarmCondition> {
  const end = Date.now() + SETTLE_SECONDS * 1000;
  const hasSettled = ({ inSwarm, faults, answers }: ExaminedMachine): boolean => {
    // After `reform`, no swarm is left to notice anything. A final fault won't pass by waiting.
    if (step === 'reform' || faults.some(({ isFinal }) => isFinal)) return true;
    // If the engine is in no swarm, the managers have to notice that it has left.
    if (faults.some(({ isOutside }) => isOutside)) return inSwarm !== 'ready' && inSwarm !== 'unreachable';
    // A locked manager only gets ready once the final `up` unlocks it.
    return inSwarm === 'ready' || answers.engine?.swarm?.LocalNodeState === 'locked';
  };
  for (;;) {
    const condition = await examine(running);
    if (Date.now() > end || condition.machines.filter(({ name }) => names.includes(name)).every(hasSettled))
      return condition;
    await pause(2, running.signal);
  }
}

/** Returns undefined for a step that needs no agreement. */
function consequencesOf({ step, machines }: Repair, environment: string): string | undefined {
  const run = `\`up --refresh\` then deploys what the files of ${environment} say. All volumes stay.`;
  if (step === 'rejoin')
    return `This discards the swarm state of ${machines.join(', ')}, to join the swarm as new. ${run}`;
  if (step !== 'reform') return undefined;
  return (
    `This ends the swarm on ${machines.join(', ')}, and stops all its services until a new swarm runs them. ` +
    `You lose the releases for \`rollback\`, and any services, configs and secrets that you made by hand. ${run}`
  );
}

/** Takes one step on its machines. @returns the names of the machines on which the step has succeeded */
async function take({ step, machines }: Repair, running: RunningEnvironment): Promise<string[]> {
  const takeOn = async (name: string): Promise<string[]> => {
    const node = running.nodes.find((one) => one.name === name);
    if (!node) return [];
    const { drainSeconds, engineSeconds } = withDefaultLimits(node.limits);
    print(`${name}: ${MACHINE_STEPS[step].doing}`);
    await takeStep(await running.logIn(node), step, drainSeconds + engineSeconds, running.signal);
    return [name];
  };
  if (step === 'start' || step === 'restart') {
    const warnAndSkip = (error: unknown): string[] => {
      printError(`warning: ${firstLineOf(error)}`);
      return [];
    };
    // At the same time, as managers may only have quorum together. After a failure, the next step may help.
    return (await Promise.all(machines.map((name) => takeOn(name).catch(warnAndSkip)))).flat();
  }
  const fix = `see what is wrong there, and continue: ${commandLine('status', running.environment)}`;
  for (const name of machines) {
    await takeOn(name).catch((error: unknown) => {
      throw new Failure({ cause: firstLineOf(error), fix }, { cause: error });
    });
  }
  return machines;
}

/** Lets Pulumi join the nodes, form the swarm, or unlock it. */
async function joinByRun(target: CommandTarget, { yes, verbose }: RepairOptions): Promise<void> {
  const screen = await openScreen(target, { verbose }, 'completing the swarm');
  await announceChanges('repair', target, screen, yes);
  const run = await up({ ...target, options: ['--refresh', ...(yes ? ['--yes'] : [])] }, screen);
  process.exitCode = run.status;
  if (run.status !== 0) return;
  target.project.noteFinished(target.environment);
  await showSummary(target, screen, run, {});
}
