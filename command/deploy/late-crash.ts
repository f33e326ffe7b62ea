/** Takes a release back whose tasks have crashed only after Pulumi's run, while the command waited for its verdict. */
import { messageOf } from '../../core/errors';
import { planRollback, releaseBefore } from '../../core/swarm/releases/rollback';
import { type Finding } from '../../operations/health/findings';
import { readHistory } from '../../operations/stacks/history';
import { readRunningStack } from '../../operations/stacks/rollback';
import { type RunningEnvironment, withEnvironment } from '../open';
import { stacksAmong, type StoredStack } from '../stored';
import { type NamedEnvironment } from '../target';
import { returnToRelease } from './return-to-release';
import { causeIn, recordStep } from './undone';

/**
 * Records the failure of each stack, so that `status` agrees with `up`, and takes back the releases of this run.
 * @param crashing the finding of each stack whose service keeps crashing
 * @param begin when the run began, in milliseconds since 1970
 * @returns a line for each stack that this run has released, with what it runs now
 */
export async function undoCrashingReleases(
  target: NamedEnvironment,
  crashing: ReadonlyMap<string, Finding>,
  begin: number,
): Promise<string[]> {
  // The summary has read the state without its secrets, and a rollback needs the logins for registries.
  return crashing.size === 0 ? [] : withEnvironment(target, {}, (running) => undoEach(running, crashing, begin));
}

async function undoEach(
  running: RunningEnvironment,
  crashing: ReadonlyMap<string, Finding>,
  begin: number,
): Promise<string[]> {
  const lines: string[] = [];
  for (const stack of stacksAmong(running.resources)) {
    const finding = crashing.get(stack.name);
    if (!finding) continue;
    const lastLine = finding.details?.at(-1)?.trim();
    await recordStep(running, stack.urn, causeIn([finding.message, lastLine ?? []].flat().join('; last log line: ')));
    const { releases } = await running.onManager((manager) => readHistory(manager, stack.name, running));
    if (!releases[0] || Date.parse(releases[0].time) < begin) continue;
    const outcome = await goBack(running, stack).catch(
      (error: unknown) => `its rollback failed too: ${messageOf(error)}`,
    );
    lines.push(`release ${releases[0].number} of ${stack.name} has failed; ${outcome}`);
  }
  return lines;
}

async function goBack(running: RunningEnvironment, stack: StoredStack): Promise<string> {
  const [history, now] = await running.onManager((manager) =>
    Promise.all([readHistory(manager, stack.name, running), readRunningStack(manager, stack.name, running.signal)]),
  );
  const to = releaseBefore(history, now.services, false);
  if (!to) return 'there is no earlier release to go back to';
  const plan = planRollback(to, now);
  const obstacles = [
    ...plan.refusals,
    ...plan.downgraded.map((name) => `the old image of ${name} may not read its data`),
  ];
  if (obstacles.length > 0) return `it was not rolled back: ${obstacles.join('; ')}`;
  await returnToRelease(running, stack, { history, to, plan });
  return `rolled back to release ${to.number}`;
}
