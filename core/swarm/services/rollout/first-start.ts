/** Decides which services of a deployment start for the first time, and what the ends of their tasks mean. */
import type { ApiService, ApiTask, ServiceSpec } from '../../../docker/types';
import type { HealthFault } from '../../causes/container';
import { type Inventory, mountedData, serviceNamed } from '../../data/inventory';
import { runsClient, suggestsDatabase } from '../../data/paths';
import type { DataPlan } from '../../data/plan';
import { currentRelease, type History } from '../../releases/history';
import { isServer, type SiteRoute } from '../../releases/servers';
import { imageOf } from '../../releases/undo';
import { isScheduled } from '../../schedules/marks';
import { isJob } from '../mode';
import { commandOf, hasHealthCheck } from '../tasks';
import { judgeService } from './convergence';
import { crashingServices } from './crash-loops';

export interface FirstStarts {
  specs: readonly ServiceSpec[];
  /** The other services of the deployment. */
  others: readonly ServiceSpec[];
  /** The stack and its disks before the deployment. */
  inventory: Inventory;
  /** The services of the current release. */
  released: readonly ServiceSpec[];
}

/**
 * Finds the services that have never worked, and those that the user lets start without their data. The new services of
 * a released stack only count if one of them has data to set up, so that other broken releases fail quickly.
 * @param now milliseconds since 1970
 */
export function findFirstStarts(
  { plan, inventory }: { plan: DataPlan; inventory: Inventory },
  history: History,
  now: number,
): FirstStarts {
  const current = currentRelease(history);
  const crashing = crashingServices(inventory, now).map(({ name }) => name);
  const hasWorked = ({ Name }: ServiceSpec): boolean => {
    const service = serviceNamed(Name, inventory);
    if (!service) return false;
    if (current?.services.some((released) => released.Name === Name)) return true;
    return judgeService(service, inventory.tasks, inventory.nodes).converged && !crashing.includes(Name);
  };
  const added = plan.specs.filter((spec) => !hasWorked(spec));
  const isSetUp = !current || added.some((spec) => mountedData({ spec }).length > 0);
  const isEmptied = ({ Name }: ServiceSpec): boolean =>
    plan.losses.some(({ entry, reason }) => entry.service === Name && reason !== 'target');
  const specs = plan.specs.filter((spec) => (isSetUp && added.includes(spec)) || isEmptied(spec));
  const others = plan.specs.filter((spec) => !specs.includes(spec));
  return { specs, others, inventory, released: current?.services ?? [] };
}

/**
 * Returns when a service counts as ready for a task that has crashed; undefined if the task can't have been waiting for it.
 * Without a health check, a database runs long before it opens its port.
 */
export function readinessOf(
  { ID, Spec }: ApiService,
  crash: ApiTask,
  { specs }: FirstStarts,
  routes: readonly SiteRoute[],
): 'runs' | 'listens' | 'completes' | undefined {
  if (ID === crash.ServiceID || isScheduled(Spec)) return undefined;
  const isFirstStart = specs.some(({ Name }) => Name === Spec.Name);
  if (isJob(Spec.Mode)) return isFirstStart ? 'completes' : undefined;
  // A worker has the variables of the database, but the image of the application.
  const isOtherProgram = imageOf(Spec) !== crash.Spec.ContainerSpec?.Image;
  if (isOtherProgram && suggestsDatabase(Spec) && !runsClient(commandOf(Spec.TaskTemplate))) return 'listens';
  if (!isFirstStart) return undefined;
  return isServer(Spec, routes) ? 'listens' : 'runs';
}

/** Says why a task is still starting. A worker never passes the check of a web server's image, so its fix can't wait for the time limit. */
export function describeWait({ Spec }: ApiTask, { cause }: HealthFault): string {
  const mayBeWorker = !hasHealthCheck(Spec) && commandOf(Spec).length > 0;
  return mayBeWorker
    ? `${cause}; if the image’s check doesn’t fit its command, set \`healthcheck: { disable: true }\``
    : cause;
}
