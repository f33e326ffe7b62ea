/** Gets a rolling update through versions of Docker that exchange no traffic on encrypted networks. */
import { storageOf } from '../../core/swarm/services/change';
import { isAnyJob } from '../../core/swarm/services/mode';
import { forceUpdateOf } from '../../core/swarm/services/rebalance';
import { type SwarmSnapshot } from '../../core/swarm/services/replicas';
import { encryptedServices, splitAmong } from '../../core/swarm/split-encryption';
import { type RunOnManager } from '../access/access';
import { changeService } from '../access/services';
import { type StepContext } from '../context';

export async function isSplit(onManager: RunOnManager, { signal }: StepContext): Promise<boolean> {
  return splitAmong(await onManager(({ api }) => api.nodes({}, { signal }))) !== undefined;
}

/**
 * While an upgrade splits the encrypted networks, a health check that needs another node can't pass. Waiting for its service
 * would stop the upgrade, and only the upgrade ends the split.
 */
export async function servicesToAwait(
  fullyReplicated: ReadonlySet<string>,
  onManager: RunOnManager,
  { signal }: StepContext,
): Promise<(snapshot: SwarmSnapshot) => ReadonlySet<string>> {
  const networks = await onManager(({ api }) => api.networks({}, { signal }));
  return ({ nodes, services }) => {
    const cutOff = new Set(splitAmong(nodes) ? encryptedServices(services, networks).map(({ ID }) => ID) : []);
    return new Set([...fullyReplicated].filter((id) => !cutOff.has(id)));
  };
}

/**
 * A task that still waited for its health check when a manager restarted can end up running without an entry in DNS (seen with
 * 29.8.1). Services with data are left to the verdict: their new tasks could start on another node.
 */
export async function restartAfterSplit(onManager: RunOnManager, context: StepContext): Promise<void> {
  const { signal } = context;
  const [services, networks] = await onManager(({ api }) =>
    Promise.all([api.services({}, { signal }), api.networks({}, { signal })]),
  );
  for (const service of encryptedServices(services, networks)) {
    const { ID, Spec } = service;
    if (isAnyJob(Spec) || storageOf(Spec.TaskTemplate).length > 0) continue;
    context.info(`restarting ${Spec.Name}, as the encrypted networks are whole again`);
    const ForceUpdate = forceUpdateOf(service) + 1;
    await changeService(onManager, ID, context, (spec) => ({
      ...spec,
      TaskTemplate: { ...spec.TaskTemplate, ForceUpdate },
    }));
  }
}
