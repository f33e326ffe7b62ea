/** Warns if the checkout is behind the environment: `up` deploys the local files, and so would undo newer commits. */
import { messageOf, withFix } from '../../../core/errors';
import type { NamedEnvironment } from '../../target';
import { printError } from '../../terminal/print';
import { type DeployedCommit, deploymentsOf } from '../state/history';
import { compareCheckout } from './compare';

export type CheckoutStatus = 'current' | 'behind' | 'unknown';

const LONGEST_SUBJECT = 60;

/** Prints a warning if the checkout lacks a commit that the environment runs, or if that can't be found out. */
export function warnIfBehind(target: NamedEnvironment): CheckoutStatus {
  const { project, environment } = target;
  const warnOfUnknown = (cause: string): CheckoutStatus => {
    const problem = [`warning: it is unknown whether this checkout is behind ${environment}`, cause];
    printError(withFix(problem, 'if somebody else has deployed since your last pull: git pull'));
    return 'unknown';
  };
  let deployments: DeployedCommit[];
  try {
    deployments = deploymentsOf(target);
  } catch (error) {
    return warnOfUnknown(`Pulumi's history can't be read: ${messageOf(error)}`);
  }
  const compared = deployments.map((deployment) => ({
    deployment,
    result: compareCheckout(project.folder, deployment),
  }));
  const lacking = compared.find(({ result }) => result === 'lacks');
  if (lacking) {
    printError(
      withFix(
        `warning: ${environment} runs a commit that this checkout lacks: ${describe(lacking.deployment)}`,
        'git pull; if that does not bring the commit, have it pushed or merged first',
      ),
    );
    return 'behind';
  }
  for (const { deployment, result } of compared) {
    if (typeof result === 'object')
      return warnOfUnknown(`${environment} runs ${describe(deployment)}; ${result.unknown}`);
  }
  return 'current';
}

function describe({ commit, subject, author }: DeployedCommit): string {
  const words = [commit.slice(0, 7), subject && `"${subject.slice(0, LONGEST_SUBJECT)}"`, author && `by ${author}`];
  return words
    .filter(Boolean)
    .join(' ')
    .replaceAll(/\p{Cc}/gu, ' ');
}
