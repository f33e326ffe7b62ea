/** Tells a refresh of crash loops, which are no difference to the declared services. */
import { commandLine } from '../../../../core/command-line';
import { withFix } from '../../../../core/errors';
import { environmentOf } from '../../../../core/state/urn';
import { crashingServices } from '../../../../core/swarm/services/rollout/crash-loops';
import type { ConnectedMachine } from '../../../../operations/access/access';
import { viewStack } from '../../../../operations/access/services';
import type { OperationContext } from '../../../protocol/resource';

export async function warnOfCrashLoops(
  { api }: ConnectedMachine,
  stack: string,
  context: OperationContext,
): Promise<void> {
  // The command's screen ends with a verdict.
  if (context.report) return;
  for (const { name, errors } of crashingServices(await viewStack(api, stack, context.signal), Date.now())) {
    const logs = commandLine('logs', environmentOf(context.urn), name);
    context.warn(
      withFix(`${name} keeps crashing: ${errors.join('; ')}`, `look for the cause in the log; see: ${logs}`),
    );
  }
}
