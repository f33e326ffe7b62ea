/** Keeps the swarm's record of what deployments have left undone, by which `status` knows of a failed `up`. */
import { stripVTControlCharacters } from 'node:util';
import { printable } from '../../core/text/printable';
import { type UndoneStep, type UnfinishedDeployment } from '../../core/swarm/releases/unfinished';
import { type SwarmAccess } from '../../operations/access/access';
import { changeUnfinishedDeployment } from '../../operations/stacks/unfinished';
import { type Outcome } from './passes';

const LONGEST_ERROR = 400;

/** Returns an error on one line, without its fix. Its details, such as the output of a build, are left out. */
export function causeIn(error: string): string {
  const [heading = '', ...rest] = stripVTControlCharacters(error)
    .trim()
    .replace(/\n {2}fix: [^]*/, '')
    .split('\n');
  // The heading of a failed release has no cause.
  const lines = heading.includes(': ') || rest.length === 0 ? [heading] : [heading, ...rest];
  const cause = printable(
    lines
      .map((line) => line.trim())
      .join('; ')
      .replaceAll(':; ', ': '),
  );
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
export async function recordFailure(access: SwarmAccess, options: readonly string[], outcome: Outcome): Promise<void> {
  if (outcome.undone.length === 0 && !(outcome.isInterrupted && outcome.hasBegun)) return;
  await changeUnfinishedDeployment(access, (stored) => recordAfter(stored, options, outcome));
}
