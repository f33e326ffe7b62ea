/**
 * Makes a stack wait for all other running releases if it removes services that a site leads to, as when `shop` is
 * renamed to `store`. The site is down from that removal until the HTTPS proxies are deployed, and Pulumi doesn't
 * deploy them after any stack has failed. So the removal only starts once the other releases have succeeded.
 */
import type { ApiService } from '../../../../core/docker/types';
import { StepError } from '../../../../core/errors';
import { isInterimService } from '../../../../core/https/interim';
import { routesAmong } from '../../../../core/https/route-labels';
import { stackOf } from '../../../../core/swarm/specs';
import { type Observation, pollUntilDone } from '../../../../operations/access/wait';
import type { OperationContext } from '../../../protocol/resource';
import type { RunParts } from '../../../run/run';

/**
 * True if a site leads to the stack of one of the `leaving` services.
 * @param leaving the services of other stacks that the release would remove
 * @param services all services of the swarm
 */
export function cutsOffSite(leaving: readonly ApiService[], services: readonly ApiService[]): boolean {
  const targets = routesAmong(services).map(({ service }) => service);
  const stacks = services.filter(({ Spec }) => targets.includes(Spec.Name)).map(({ Spec }) => stackOf(Spec));
  return leaving.some(({ Spec }) => stacks.includes(stackOf(Spec)) && !isInterimService(Spec));
}

/**
 * Waits for the releases that are running. The wait has no time limit, as those releases have their own.
 * @throws StepError if a stack has failed
 */
export async function goLast(
  stack: string,
  { handOver, failures }: RunParts<'failures' | 'handOver'>,
  context: OperationContext,
): Promise<void> {
  const wait = { machine: `stack ${stack}`, step: 'the other stacks, as it takes over a site' };
  await pollUntilDone(wait, context, (): Promise<Observation<true>> => {
    const other = handOver.changingNow.find((name) => handOver.canWaitFor(name, stack));
    return Promise.resolve(other === undefined ? { done: true } : { pending: other });
  });
  const failed = failures.names('stack');
  if (failed.length > 0) {
    throw new StepError({
      subject: wait.machine,
      step: 'taking over a site',
      outcome: 'nothing was changed',
      cause: `the site would stay down, as the proxies can’t follow after the failure of ${failed.join(', ')}`,
      fix: 'correct that stack or take its change back, then run it again',
    });
  }
  failures.abandonWaitIfEnding(wait, context);
}
