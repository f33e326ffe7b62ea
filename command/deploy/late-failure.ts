/** Takes a release back that has failed only after Pulumi's run: its tasks keep crashing, or never listen on their ports. */
import { messageOf } from '../../core/errors';
import { type History } from '../../core/swarm/releases/history';
import { planRollback, releaseBefore } from '../../core/swarm/releases/rollback';
import { type Finding } from '../../operations/health/findings';
import { type Settled } from '../../operations/health/settle';
import { readHistory } from '../../operations/stacks/history';
import { readRunningStack } from '../../operations/stacks/rollback';
import { type RunningEnvironment, withEnvironment } from '../open';
import { stacksAmong, type StoredStack } from '../stored';
import { type NamedEnvironment } from '../target';
import { returnToRelease } from './return-to-release';
import { causeIn, recordStep } from './undone';

/**
 * Records the failure of each stack, so that `status` agrees with `up`, and takes back the releases of this run.
 * @param begin when the run began, in milliseconds since 1970
 * @returns a line for each stack that this run has released, with what it runs now
 */
export async function undoLateFailures(target: NamedEnvironment, settled: Settled, begin: number): Promise<string[]> {
  if (settled.crashing.size === 0 && servicesNotListening(settled).size === 0) return [];
  // The summary has read the state without its secrets, and a rollback needs the logins for registries.
  return withEnvironment(target, {}, (running) => undoEach(running, settled, begin));
}

/** Returns the finding of each service that listens on none of its published ports. A rollback can't fix a node's network. */
function servicesNotListening({ health: { reachability = [] }, failures }: Settled): Map<string, Finding> {
  const names = reachability.filter(({ mayBeStarting }) => mayBeStarting).map(({ service }) => service);
  return new Map(
    failures
      .filter(({ kind }) => kind === 'port')
      .flatMap((finding) =>
        names.filter((name) => finding.services?.includes(name)).map((name) => [name, finding] as const),
      ),
  );
}

async function undoEach(running: RunningEnvironment, settled: Settled, begin: number): Promise<string[]> {
  const lines: string[] = [];
  const notListening = servicesNotListening(settled);
  for (const stack of stacksAmong(running.resources)) {
    const history = await running.onManager((manager) => readHistory(manager, stack.name, running));
    const [newest] = history.releases;
    const released = newest && Date.parse(newest.time) >= begin ? newest : undefined;
    const before = history.releases.find(({ number }) => number === released?.previous)?.services ?? [];
    // A service that had no port before has lost no clients, and stays for its logs.
    const cutOff = before.find(({ Name, EndpointSpec }) => notListening.has(Name) && EndpointSpec?.Ports?.length);
    const finding = settled.crashing.get(stack.name) ?? (cutOff && notListening.get(cutOff.Name));
    if (!finding) continue;
    const lastLine = finding.details?.at(-1)?.trim();
    await recordStep(running, stack.urn, causeIn([finding.message, lastLine ?? []].flat().join('; last log line: ')));
    if (!released) continue;
    const outcome = await goBack(running, stack, history).catch(
      (error: unknown) => `its rollback failed too: ${messageOf(error)}`,
    );
    lines.push(`release ${released.number} of ${stack.name} has failed; ${outcome}`);
  }
  return lines;
}

async function goBack(running: RunningEnvironment, stack: StoredStack, history: History): Promise<string> {
  const now = await running.onManager((manager) => readRunningStack(manager, stack.name, running.signal));
  const to = releaseBefore(history, now.services, false);
  if (!to) return 'there is no earlier release to go back to';
  const plan = planRollback(to, now);
  const obstacles = [
    ...plan.refusals,
    ...plan.exposed,
    ...plan.downgraded.map((name) => `the old image of ${name} may not read its data`),
  ];
  if (obstacles.length > 0) return `it was not rolled back: ${obstacles.join('; ')}`;
  await returnToRelease(running, stack, { history, to, plan });
  return `rolled back to release ${to.number}`;
}
