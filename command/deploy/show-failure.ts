/** Ends a failed `up`: prints its errors, and under `now:` which release of each affected stack is running. */
import { commandLine } from '../../core/command-line';
import { isHttpsStack } from '../../core/https/sites';
import { resourcesIn } from '../../core/state/exported';
import { subjectOf } from '../../core/state/subject';
import { currentRelease } from '../../core/swarm/releases/history';
import { planRollback } from '../../core/swarm/releases/rollback';
import { within } from '../../core/time-limit';
import { readHealth } from '../../operations/health';
import type { Health } from '../../operations/health/verdict';
import { readHistory } from '../../operations/release/history';
import { readRunningStack } from '../../operations/release/rollback';
import { declaredIn } from '../declared';
import { type RunningEnvironment, withEnvironment } from '../open';
import type { Screen } from '../screen/screen';
import { listNames } from '../screen/wording';
import { ofOneSwarm, stacksAmong } from '../stored';
import type { CommandTarget } from '../target';
import { endInterruption, interruption } from '../terminal/process';
import { exportForVerdict } from '../verdict-state';
import type { Outcome } from './passes';
import { printChangedTables, siteUrls } from './summary/changed-tables';
import { type CheckedSites, checkSites } from './summary/https-summary';
import { brokenServices, describeStackNow, type StackNow } from './summary/what-runs';
import { hasLeftWork, recordFailure } from './unfinished-steps';

/** Time limit for asking the swarm. The run may have failed because no manager answers, and its error has to wait. */
const ASKING_SECONDS = 15;

const ASKING = 'finding out what runs now';

/**
 * Prints the errors and what runs now. Also records the unfinished steps in the swarm, so that `status` shows them. If
 * the swarm can't be reached, a run record in this checkout notes the failure.
 */
export async function showFailure(target: CommandTarget, screen: Screen, outcome: Outcome): Promise<void> {
  const { environment } = target;
  const unknown = `${outcome.isInterrupted ? 'not checked' : 'unknown'}; to see what runs: ${commandLine('status', environment)}`;
  // These lines are replaced below if the swarm answers.
  let now = [screen.hasChanged ? unknown : 'this run has changed nothing'];
  if (outcome.unfinishedSteps.length > 0 || outcome.hasBegun) {
    // Ctrl-C ends the wait, and not the process, which still has to print the errors.
    const interrupted = interruption();
    let needsRecord = hasLeftWork(outcome);
    try {
      const resources = ofOneSwarm(resourcesIn(exportForVerdict(target)), environment) ?? [];
      await within({ seconds: ASKING_SECONDS, signal: interrupted }, (signal) =>
        withEnvironment(target, { resources, signal }, async (running) => {
          if (running.storedNodes.length === 0) {
            if (screen.hasChanged) now = [`${environment} has no nodes yet`];
            return;
          }
          if (needsRecord)
            await screen.during(ASKING, () =>
              recordFailure(running, target.options, outcome, new Set(screen.changed.keys())),
            );
          needsRecord = false;
          if (screen.hasChanged && !outcome.isInterrupted) now = await askSwarm(running, screen, outcome);
        }),
      );
    } catch {
      // The errors of the run matter more. `status` says why the swarm can't be asked.
    }
    endInterruption();
    if (needsRecord) target.project.noteUnfinished(environment, 'unrecorded failure');
  }
  screen.printFailure(screen.isVerbose ? [] : now);
}

/** Prints the tables that the run has changed, and returns the lines about what runs now. */
async function askSwarm(running: RunningEnvironment, screen: Screen, outcome: Outcome): Promise<string[]> {
  const [health, sites] = await screen.during(ASKING, () =>
    Promise.all([readHealth(declaredIn(running), running), checkSites(running)]),
  );
  const stacks = await screen.during(ASKING, () => readStacks(running, screen, outcome, sites));
  screen.endSteps();
  printChangedTables(running, screen, health, sites);
  return [...stacks.map((stack) => describeStackNow(stack, health)), ...describeOthers(stacks, health)];
}

/** Reads the stacks that the run has changed, or has left unfinished. */
async function readStacks(
  running: RunningEnvironment,
  { changed }: Screen,
  { unfinishedSteps }: Outcome,
  sites: CheckedSites | undefined,
): Promise<StackNow[]> {
  const stored = new Map(stacksAmong(running.resources).map((stack) => [stack.urn, stack]));
  const unfinished = unfinishedSteps.map(({ urn }) => urn).filter((urn) => subjectOf(urn).kind === 'stack');
  // If there are sites, the generated HTTPS stacks get no line: each site's URL is in the line of the stack it leads
  // to.
  const released = [...stored.values()].filter(({ urn, name }) => changed.has(urn) && !(sites && isHttpsStack(name)));
  const read = (urn: string): Promise<StackNow> =>
    running.onManager(async (manager) => {
      const stack = stored.get(urn);
      const { name } = stack ?? subjectOf(urn);
      const release = currentRelease(await readHistory(manager, name, running));
      // After a failed deployment, a planned rollback shows which services still differ from the last good release.
      const plan =
        release && stack?.hasFailed && planRollback(release, await readRunningStack(manager, name, running.signal));
      const differing = plan ? [...plan.specs.map(({ Name }) => Name), ...plan.removed] : [];
      return { name, release, differing, isOld: unfinished.includes(urn), urls: stack ? siteUrls(stack, sites) : [] };
    });
  const stacks = await Promise.all([...new Set([...released.map(({ urn }) => urn), ...unfinished])].sort().map(read));
  // Lists each name once: if a stack moves to another URN without an alias, two resources stand for it.
  return [...new Map(stacks.map((stack) => [stack.name, stack])).values()];
}

/** Returns a line for the broken services of all other stacks. If no stack is described, there is always a line. */
function describeOthers(described: readonly StackNow[], health: Health): string[] {
  const others = health.services.filter(
    ({ stack }) => stack !== undefined && !described.some(({ name }) => name === stack),
  );
  const broken = brokenServices(health, (service) => others.some(({ name }) => name === service));
  if (broken.length > 0) return [`not working fully: ${listNames(broken)}`];
  if (described.length > 0) return [];
  return [others.length > 0 ? 'all services run' : 'no service is deployed'];
}
