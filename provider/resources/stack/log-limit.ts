/** Asks the engines of a swarm whether services need a limit for their logs. */
import { type StackModel } from '../../../core/compose/model';
import { type ApiNode, type ServiceSpec } from '../../../core/docker/types';
import { isReady, isStaleJoin } from '../../../core/swarm/nodes';
import { isUnlimited, withLogLimit, withLogLimitOf } from '../../../core/swarm/services/log-limit';
import { within } from '../../../core/time-limit';
import { type ConnectedMachine, type RunOnManager } from '../../../operations/access/access';
import { type StackView } from '../../../operations/access/services';
import { readUsage } from '../../../operations/services/usage';
import { type OperationContext } from '../../protocol/resource';
import type { EngineLogging } from '../../run/engine-logs';
import { machineOf } from '../../run/node-access';
import { type RunParts } from '../../run/run';

/** Time for a node's answer. A node that has just failed still counts as Ready for about 15 s. */
const NODE_SECONDS = 5;

/** Returns the spec to deploy. @param before the stack before the deployment */
type LimitLogs = (spec: ServiceSpec, before: StackView) => ServiceSpec;

/**
 * Returns a function that adds the log limit to a service, if needed. A service's log settings override those of the
 * engine, so the limit is only added if the user has configured logging on no engine. If an engine can't be asked,
 * services keep their current settings.
 */
export async function logLimiter(
  { services }: StackModel,
  run: RunParts<'access' | 'checked' | 'engineLogs'>,
  onManager: RunOnManager,
  context: OperationContext,
): Promise<LimitLogs> {
  if (Object.values(services).every(({ logging }) => logging?.driver !== undefined)) return (spec) => spec;
  switch (await run.engineLogs.logging(() => readLogging(run, onManager, context))) {
    case 'unlimited':
      return withLogLimit;
    case 'configured':
      return (spec) => spec;
    case 'unknown':
      return (spec, before) => withLogLimitOf(before.services.find(({ Spec }) => Spec.Name === spec.Name)?.Spec, spec);
  }
}

/** Returns `unlimited` only if every node answers, and neither an engine nor the swarm has log settings. */
async function readLogging(
  run: RunParts<'access' | 'checked'>,
  onManager: RunOnManager,
  context: OperationContext,
): Promise<EngineLogging> {
  const ask = (connect: (signal: AbortSignal) => Promise<ConnectedMachine | undefined>): Promise<EngineLogging> =>
    within({ signal: context.signal, seconds: NODE_SECONDS }, async (signal): Promise<EngineLogging> => {
      const machine = await connect(signal);
      const logDefault = machine && (await readUsage(machine.ssh, signal)).logDefault;
      if (!logDefault) return 'unknown';
      return isUnlimited(logDefault) ? 'unlimited' : 'configured';
    }).catch(() => 'unknown');
  // The manager is connected already. Where its engine has a limit, its answer saves the logins to all other nodes.
  const managerLogging = await onManager((manager) => ask(() => Promise.resolve(manager)));
  if (managerLogging !== 'unlimited') return managerLogging;
  const { signal } = context;
  const [listed, swarm] = await onManager(({ api }) =>
    Promise.all([api.nodes({}, { signal }), api.swarmInspect({ signal })]),
  );
  if (swarm.Spec.TaskDefaults?.LogDriver) return 'configured';
  // An entry that an interrupted join has left behind has no machine to ask.
  const nodes = listed.filter((node) => !isStaleJoin(node));
  if (!nodes.every(isReady)) return 'unknown';
  // The only node is the manager, which has answered already.
  if (nodes.length === 1) return 'unlimited';
  const askNode = (node: ApiNode): Promise<EngineLogging> =>
    ask((limited) => machineOf(run, node, { ...context, signal: limited }));
  const answers = await Promise.all(nodes.map(askNode));
  if (answers.includes('configured')) return 'configured';
  return answers.includes('unknown') ? 'unknown' : 'unlimited';
}
