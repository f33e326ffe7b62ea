/**
 * Reports the stacks that are rolled back or whose last deployment has failed, and the other resources that the last
 * deployment has left unfinished.
 */
import { commandLine } from '../../core/command-line';
import { type FailureCode } from '../../core/errors';
import { describeResource } from '../../core/state/subject';
import { currentRelease, type History } from '../../core/swarm/releases/history';
import { type UnfinishedStep, type UnfinishedDeployment } from '../../core/swarm/releases/unfinished';
import { listFirst } from '../../core/text/list-first';
import type { DeclaredEnvironment, DeclaredStack } from './declared';
import { type Finding, type FindingCode, isProblem } from './findings';

export interface ReleaseNotice {
  stack: string;
  /** `failed`: its last deployment has failed. */
  state: 'rolled back' | 'failed';
  /** Number of its current release; absent if it has none that is known to be good. */
  release?: number;
  commit?: string;
  /** Why the deployment has failed. Absent if its run couldn't record that. */
  error?: string;
  code?: FailureCode;
}

/** Maximum number of resources, or of errors, in one finding. More would hide the other findings. */
const MAX_NAMED = 8;

const NO_CAUSE = 'no cause is recorded, as after an interrupted run';

/**
 * Returns a notice for each stack that has failed or is rolled back. A failure is known from Pulumi's state
 * (`hasFailed`), or from the swarm's record of the last deployment (`unfinishedSteps`).
 */
export function releaseNotices(
  stacks: readonly DeclaredStack[],
  histories: ReadonlyMap<string, History>,
  unfinishedSteps: readonly UnfinishedStep[] = [],
): ReleaseNotice[] {
  const notices = stacks.flatMap(({ name: stack, urn, hasFailed }): ReleaseNotice[] => {
    const history = histories.get(stack) ?? { releases: [] };
    const isRolledBack = history.rolledBackTo !== undefined;
    const { error, code } = unfinishedSteps.find((step) => step.urn === urn) ?? {};
    // A failure in the state doesn't count after a rollback, as the state still has the failure that led to it.
    const isFailed = error !== undefined || (hasFailed && !isRolledBack);
    if (!isFailed && !isRolledBack) return [];
    // Names no good release if only the swarm knows of the failure: the current release may then be the failed one.
    const release = hasFailed || isRolledBack ? currentRelease(history) : undefined;
    return [
      {
        stack,
        state: isFailed ? 'failed' : 'rolled back',
        release: release?.number,
        commit: release?.commit,
        error,
        code,
      },
    ];
  });
  return notices.sort((one, other) => (one.stack < other.stack ? -1 : 1));
}

export function deploymentFindings(
  {
    name: environment,
    stacks,
    hasPendingRun,
    hasUnrecordedFailure,
  }: Pick<DeclaredEnvironment, 'name' | 'stacks' | 'hasPendingRun' | 'hasUnrecordedFailure'>,
  notices: readonly ReleaseNotice[],
  unfinished: UnfinishedDeployment | undefined,
): Finding[] {
  const up = commandLine('up', environment);
  // Doesn't advise taking the change back, which could start an old image on files that a new one has converted.
  const fix = `correct the cause, then run: ${up}`;
  const findings = notices.map(({ stack, state, release, commit, error, code }): Finding => {
    const name = `release ${release}${commit === undefined ? '' : ` (${commit})`}`;
    if (state === 'rolled back') {
      const cause = `stack ${stack} is rolled back to ${name}; ${up} deploys what the files say`;
      return { severity: 'intended', code: 'rolled-back', cause };
    }
    const good = release === undefined ? '' : `; the last good deployment is ${name}`;
    // `left-running`: the release has left tasks running that may still be busy with their data.
    const stackFix = code === 'left-running' ? `if it only needs time, change nothing, and run: ${up}` : fix;
    const failed = problem('deployment-failed', `its last deployment has failed${good}`, stackFix, [error ?? NO_CAUSE]);
    return { ...failed, subject: `stack ${stack}` };
  });
  const failedStacks = stacks.filter(({ name }) => notices.some((one) => one.stack === name && one.state === 'failed'));
  // The unfinished resources that have no finding above share one finding.
  const otherSteps = unfinished?.steps.filter(({ urn }) => !failedStacks.some((stack) => stack.urn === urn)) ?? [];
  // An error with the code `repeated` only refers to the error of another resource.
  const errors = otherSteps.filter(({ code }) => code !== 'repeated').flatMap(({ error }) => error ?? []);
  if (otherSteps.length > 0) {
    const code = errors.length > 0 ? 'deployment-failed' : 'deployment-unfinished';
    findings.push(problem(code, `the last deployment has left undone: ${listOf(otherSteps)}`, fix, errors));
  }
  if (unfinished?.steps.length === 0)
    findings.push(problem('deployment-unfinished', 'the last deployment was interrupted', up));
  if (hasPendingRun)
    findings.push(
      problem(
        'deployment-unfinished',
        'a deployment is running now, or was killed',
        `if no deployment is running: ${up}`,
      ),
    );
  if (hasUnrecordedFailure && !findings.some(isProblem))
    findings.push(problem('deployment-failed', 'the last deployment from this checkout has failed', fix));
  return findings;
}

function problem(code: FindingCode, cause: string, fix: string, errors: readonly string[] = []): Finding {
  const details = [...new Set(errors)].slice(0, MAX_NAMED).flatMap((error) => error.split('\n'));
  return { severity: 'problem', code, cause, details, fix };
}

function listOf(steps: readonly UnfinishedStep[]): string {
  const names = [...new Set(steps.map(({ urn }) => describeResource(urn)))];
  return listFirst(names, MAX_NAMED);
}
