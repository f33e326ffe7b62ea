/**
 * The last step of commands that change an environment, such as `up`, `rollback` and `restart`: waits for its health,
 * and prints the verdict that `status` would give. A command only fails for problems in its scope, such as its stack.
 */
import { messageOf } from '../core/errors';
import { withDefaultLimits } from '../operations/access/limits';
import { ForeignSwarm } from '../operations/access/ownership';
import { type Finding, findingText, isProblem } from '../operations/health/findings';
import { awaitHealth, type HealthScope, type WaitOptions, type Settled } from '../operations/health/settle';
import { declaredIn } from './declared';
import { recordSuccess } from './deploy/unfinished-steps';
import { explainLoss } from './loss';
import { type RunningEnvironment } from './open';
import { print, printError } from './terminal/print';

interface SettleOptions extends Partial<Pick<WaitOptions, 'isBeingIssued' | 'ask' | 'status'>> {
  /**
   * Set after a successful run of Pulumi, to that run's options. The steps that the run has covered are then removed
   * from the swarm's record of unfinished steps, before the health is judged.
   */
  finished?: readonly string[];
}

/** Waits for services and ports that may still be starting. @throws Error if no manager answers */
export async function settle(
  running: RunningEnvironment,
  scope: HealthScope,
  options: SettleOptions = {},
): Promise<Settled> {
  const { isBeingIssued, ask, finished, status = printError } = options;
  const { downSeconds: nodeSeconds } = withDefaultLimits(running.nodes[0]?.limits);
  try {
    if (finished) await recordSuccess(running, finished);
    return await awaitHealth(declaredIn(running), running, scope, { nodeSeconds, isBeingIssued, ask, status });
  } catch (error) {
    if (error instanceof ForeignSwarm || running.signal.aborted) throw error;
    const reason = messageOf(await explainLoss(error, running));
    throw new Error(`it is unknown whether ${running.environment} is running: ${reason}`, { cause: error });
  }
}

/** What a command adds to the verdict. Default: nothing. */
export interface Ending {
  advice?: readonly Finding[];
  /** Lines between the warnings and the verdict. */
  results?: readonly string[];
  /** Replaces the word `healthy` or `unhealthy`. */
  verdict?: string;
  /** Ends the line of the verdict. */
  remark?: string;
}

/**
 * Prints the findings and the verdict. A problem outside the command's scope is only a warning, so that an outage
 * elsewhere doesn't fail a release.
 * @throws Error with the problems within the scope
 */
export function reportVerdict(
  environment: string,
  { health, failures }: Settled,
  { advice = [], results = [], verdict, remark = '' }: Ending = {},
): void {
  const warnings = health.findings.filter((finding) => finding.severity !== 'advice' && !failures.includes(finding));
  for (const finding of [...warnings, ...advice])
    printError(findingText(isProblem(finding) ? { ...finding, severity: 'warning' } : finding));
  if (results.length > 0 && warnings.length + advice.length > 0) printError('');
  for (const line of results) print(line);
  if (failures.length > 0) {
    const lines = failures.map((finding) => findingText(finding).replace(/^/gm, '  '));
    throw new Error([`not everything in ${environment} is running`, ...lines].join('\n'));
  }
  print(`${environment}: ${verdict ?? (health.isHealthy ? 'healthy' : 'unhealthy, see the warnings above')}${remark}`);
}
