/** Replaces the tasks of services in a rolling update. */
import { subcommandLine } from '../../core/command-line';
import type { ApiService, ServiceSpec } from '../../core/docker/types';
import { volumesText } from '../../core/swarm/data/volumes/local';
import { reasonToWait } from '../../core/swarm/data/volumes/location';
import { nodesText } from '../../core/swarm/data/volumes/location';
import { currentRelease } from '../../core/swarm/releases/history';
import type { ServiceConvergence } from '../../core/swarm/services/rollout/convergence';
import { withoutUpdateStop } from '../../core/swarm/services/stop-for-update';
import { forceUpdateOf } from '../../core/swarm/specs';
import { type Logins, loginsFor } from '../access/registry-logins';
import type { StackView } from '../access/services';
import type { StepContext } from '../context';
import { checkServices } from '../data/guard';
import type { DataAccess } from '../data/reader';
import { readStack } from '../services/view';
import type { ReleaseAccess } from '.';
import { readHistory } from './history';
import { release } from './index';
import { unpinServices, pinServicesWithData } from './pins';
import type { ReleasePlan } from './plan';

export interface Restart extends Pick<ReleasePlan, 'stack' | 'limits'> {
  /** Names of services of the stack. */
  names: readonly string[];
  /** To pull images. Default: those of the user on the manager. */
  registries?: Logins;
  /** Changes the ports of the services, also of those that wait for a node. Default: no change. */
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
  return release(`a restart of ${restart.names.join(', ')}`, () => planOf(restart, access, context), access, context);
}

async function planOf(
  { stack, names, limits, registries = {}, change }: Restart,
  access: DataAccess,
  context: StepContext,
): Promise<ReleasePlan<ServiceConvergence[]>> {
  const { environment, onManager } = access;
  const isNamed = ({ Spec }: ApiService): boolean => names.includes(Spec.Name);
  const specsIn = ({ services }: StackView): ServiceSpec[] =>
    services.filter(isNamed).map(({ Spec }) => withoutUpdateStop(change?.(Spec) ?? Spec));
  const [before, logins, history] = await Promise.all([
    readStack(stack, onManager, context),
    onManager((manager) => loginsFor(manager, registries, context)),
    stack === undefined ? undefined : onManager((manager) => readHistory(manager, stack, context)),
  ]);
  const command = subcommandLine('restart', environment, names[0] ?? '');
  const attempted = { machine: names.join(', '), step: 'restarting it (nothing was changed)', command };
  return {
    stack,
    attempted,
    logins,
    limits,
    specs: specsIn(before),
    waves: [names],
    optionalPorts: history && currentRelease(history)?.unusedPorts,
    isUnwanted: () => false,
    forcedIn: ({ services }) =>
      new Map(services.filter(isNamed).map((service) => [service.Spec.Name, forceUpdateOf(service) + 1])),
    checkData: async () => (await checkServices(isNamed, access, context, attempted))[0],
    place: async (guard) => {
      await guard?.secure({ leavesStopped: true });
      const stateful = await pinServicesWithData(names, guard, onManager, context);
      const waiting = stateful.flatMap((one) =>
        change && reasonToWait(one.service.Spec, one) ? one.service.Spec.Name : [],
      );
      for (const { service, nodes, volumes } of stateful)
        if (nodes.length > 0)
          context.info(`${service.Spec.Name} stays on ${nodesText(nodes)}, with its ${volumesText(volumes)}`);
      const found = await readStack(stack, onManager, context);
      // A service keeps the login that it has.
      return { specs: specsIn(found), waiting: new Set(waiting), found, logins: {} };
    },
    record: async ({ services }) => {
      await unpinServices(names, onManager, context);
      return services.filter(({ name }) => names.includes(name));
    },
  };
}
