/** Keeps the swarm's record of what deployments have left undone, by which `status` knows of a failed `up`. */
import { stripVTControlCharacters } from 'node:util';
import { printable } from '../../core/printable';
import { type UndoneStep, type UnfinishedDeployment } from '../../core/swarm/releases/unfinished';
import { within } from '../../core/time-limit';
import { type SwarmAccess } from '../../operations/access/access';
import { changeUnfinishedDeployment } from '../../operations/stacks/unfinished';
import { withEnvironment } from '../open';
import { ofOneSwarm, resourcesIn } from '../stored';
import { type Target } from '../target';
import { exportForVerdict } from '../verdict-state';
import { type Outcome } from './passes';

/** The run may have failed because no manager answers, and its error shouldn't be followed by a long wait. */
const RECORD_SECONDS = 10;

const LONGEST_ERROR = 400;

/** Returns the line of a diagnostic that has the cause. Pulumi begins some with a count of the errors. */
export function causeIn(message: string): string {
  const lines = stripVTControlCharacters(message).split('\n');
  const line = lines.find((one) => one.trim() !== '' && !/\d+ errors? occurred:$/.test(one.trim())) ?? '';
  const cause = printable(line.trim().replace(/^(\* |error: )/, ''));
  return cause.length > LONGEST_ERROR ? `${cause.slice(0, LONGEST_ERROR)}…` : cause;
}

/** Returns true if the options for Pulumi may have kept a run from a resource. */
function isLeftOut(urn: string, options: readonly string[]): boolean {
  if (options.some((option) => /^(-t|--target)/.test(option))) return !options.some((option) => option.endsWith(urn));
  return options.some((option) => option.endsWith(urn));
}

/**
 * Returns the record after a run.
 * @param options of the run, for Pulumi
 * @param failure absent if the run has succeeded
 */
export function recordAfter(
  stored: UnfinishedDeployment | undefined,
  options: readonly string[],
  failure?: Pick<Outcome, 'undone' | 'isThrough'>,
): UnfinishedDeployment | undefined {
  const { undone = [], isThrough = true } = failure ?? {};
  const isKept = ({ urn }: UndoneStep): boolean =>
    (!isThrough || isLeftOut(urn, options)) && !undone.some((step) => step.urn === urn);
  const kept = stored?.steps.filter(isKept) ?? [];
  if (failure) return { time: new Date().toISOString(), steps: [...undone, ...kept] };
  const isLimited = options.some((option) => /^(-t|-x|--target|--exclude)/.test(option));
  if (isLimited && kept.length === stored?.steps.length) return stored;
  return stored && kept.length > 0 ? { ...stored, steps: kept } : undefined;
}

export function recordSuccess(access: SwarmAccess, options: readonly string[]): Promise<void> {
  return changeUnfinishedDeployment(access, (stored) => recordAfter(stored, options));
}

/** Does nothing if the run was refused before it began a change: its edits were never deployed. */
export async function recordFailure(target: Target, outcome: Outcome): Promise<void> {
  if (outcome.undone.length === 0 && !(outcome.isInterrupted && outcome.hasBegun)) return;
  try {
    const resources = ofOneSwarm(resourcesIn(exportForVerdict(target)), target.environment) ?? [];
    await within({ seconds: RECORD_SECONDS }, (signal) =>
      withEnvironment(target, { resources, signal }, (running) =>
        changeUnfinishedDeployment(running, (stored) => recordAfter(stored, target.options, outcome)),
      ),
    );
  } catch {
    // Without a manager that answers, `status` fails too.
  }
}

/** Adds a failure that has shown after Pulumi's run, or with `error` undefined, forgets the failure of a resource. */
export function recordStep(access: SwarmAccess, urn: string, error: string | undefined): Promise<void> {
  return changeUnfinishedDeployment(access, (stored) => {
    const others = stored?.steps.filter((step) => step.urn !== urn) ?? [];
    if (error !== undefined) return { time: new Date().toISOString(), steps: [{ urn, error }, ...others] };
    if (!stored || others.length === stored.steps.length) return stored;
    return others.length > 0 ? { ...stored, steps: others } : undefined;
  });
}
