/** Replaces the tasks of services in a rolling update. */
import { commandLine } from '../../core/command-line';
import type { ServiceSpec } from '../../core/docker/types';
import { currentRelease, historyOfStack } from '../../core/swarm/releases/history';
import type { ServiceConvergence } from '../../core/swarm/services/rollout/convergence';
import { withoutUpdateStop } from '../../core/swarm/services/stop-for-update';
import { stackIn } from '../../core/swarm/snapshot';
import { type Logins, loginsFor } from '../access/registry-logins';
import type { SwarmState } from '../access/services';
import type { StepContext } from '../context';
import { ownRecord } from '../data/record';
import { execute, planOrRefuse, withSwarmForRelease } from '.';
import { unpinServices } from './pins';
import type { ReleaseAccess, ReleaseRequest } from './request';

export interface Restart extends Pick<ReleaseRequest, 'stack' | 'limits'> {
  /** Names of services of the stack. */
  names: readonly string[];
  /** To pull images. Default: those of the user on the manager. */
  registries?: Logins;
  /**
   * Changes each spec along with the restart, which is used to change ports. With it, services that wait for a node are
   * updated too. Default: no change.
   */
  change?: (spec: ServiceSpec) => ServiceSpec;
}

/**
 * Raises the services' ForceUpdate, which is neither drift nor a change in a preview. Swarm then follows their update_config.
 * @throws StepError if a service can't start, or fails
 */
export function restartServices(
  restart: Restart,
  access: ReleaseAccess,
  context: StepContext,
): Promise<ServiceConvergence[]> {
  const { names, registries = {} } = restart;
  return withSwarmForRelease(`a restart of ${names.join(', ')}`, access, context, async (swarm) => {
    const logins = await access.onManager((manager) => loginsFor(manager, registries, context));
    const request = requestOf(restart, swarm, logins, access);
    const passed = await execute(await planOrRefuse(request, swarm, access, context), access, context);
    // Removes the temporary pins that have kept the new tasks with their data.
    await unpinServices(passed, access.onManager, context);
    return passed.services.filter(({ name }) => names.includes(name));
  });
}

function requestOf(
  { stack, names, limits, change }: Restart,
  swarm: SwarmState,
  logins: Logins,
  { environment, agreements }: ReleaseAccess,
): ReleaseRequest {
  const running = stackIn(swarm, stack).services.filter(({ Spec }) => names.includes(Spec.Name));
  const history = stack === undefined ? { releases: [] } : historyOfStack(stack, swarm.configs);
  const command = commandLine('restart', environment, names[0] ?? '');
  return {
    purpose: { kind: 'restart', mayWait: change !== undefined },
    environment,
    agreements,
    stack,
    attempted: { subject: names.join(', '), step: 'restarting it', outcome: 'nothing was changed', command },
    // An interrupted run may have left a service stopped for an update. The restart ends that stop.
    specs: running.map(({ Spec }) => withoutUpdateStop(change?.(Spec) ?? Spec)),
    waves: [names],
    unwanted: [],
    restarted: running.map(({ Spec }) => Spec.Name),
    logins,
    limits,
    history,
    record: stack === undefined ? undefined : ownRecord(stack, swarm, swarm.configs),
    optionalPorts: currentRelease(history)?.unusedPorts,
  };
}
