/**
 * Decides which crashes of tasks a deployment may excuse. At a first start, an application often crashes until its
 * database listens, and that shouldn't fail the release.
 */
import type { ApiService, ApiTask, ServiceSpec } from '../../docker/types';
import { type HealthFault, wasKilled } from '../causes/container';
import { type Inventory, mountedData } from '../data/inventory';
import { startsEmpty } from '../data/judge';
import { runsClient, suggestsDatabase } from '../data/paths';
import type { DataPlan } from '../data/plan';
import { isScheduled } from '../schedules/marks';
import { isJob } from '../services/mode';
import { judgeService } from '../services/rollout/convergence';
import { crashingServices } from '../services/rollout/crash-loops';
import { isCrash } from '../services/rollout/crashes';
import { commandOf, hasHealthCheck, isEnded } from '../services/tasks';
import { serviceNamed, type SwarmSnapshot } from '../snapshot';
import { hasData, imageOf } from '../specs';
import { currentRelease, type History } from './history';
import { isServer, type SiteRoute } from './servers';

/**
 * Names the services that may have to set themselves up, so that their early crashes can be excused. These are:
 * - all new services of a stack's first release;
 * - all new services of a later release, if one of them has data, such as a new database with its application;
 * - the services that the user lets start without their data.
 *
 * A service is new until it has worked once.
 * @param now milliseconds since 1970
 */
export function findFirstStarts(
  { plan, inventory }: { plan: DataPlan; inventory: Inventory },
  history: History,
  now: number,
): string[] {
  const current = currentRelease(history);
  const crashing = crashingServices(inventory, now).map(({ name }) => name);
  const hasWorked = ({ Name }: ServiceSpec): boolean => {
    const service = serviceNamed(Name, inventory);
    if (!service) return false;
    if (current?.services.some((released) => released.Name === Name)) return true;
    return judgeService(service, inventory.tasks, inventory.nodes).converged && !crashing.includes(Name);
  };
  const added = plan.specs.filter((spec) => !hasWorked(spec));
  const mayNeedSetUp = !current || added.some((spec) => mountedData({ spec }).length > 0);
  return plan.specs
    .filter((spec) => (mayNeedSetUp && added.includes(spec)) || startsEmpty(spec.Name, plan.losses))
    .map(({ Name }) => Name);
}

/**
 * A task may crash because another service isn't ready yet, as an application does before its database listens. Given
 * such another service, returns what it has to do to be ready; undefined if the crashed task can't have been waiting
 * for it.
 * @param started names of the services whose tasks the deployment starts
 */
export function readinessOf(
  { ID, Spec }: ApiService,
  crash: ApiTask,
  started: ReadonlySet<string>,
  routes: readonly SiteRoute[],
): 'runs' | 'listens' | 'completes' | undefined {
  if (ID === crash.ServiceID || isScheduled(Spec)) return undefined;
  const isStarted = started.has(Spec.Name);
  if (isJob(Spec.Mode)) return isStarted ? 'completes' : undefined;
  // A service with the crashed task's image is no database, even if it has a database's variables, as a worker does.
  const isOtherProgram = imageOf(Spec) !== crash.Spec.ContainerSpec?.Image;
  const isDatabase = isOtherProgram && suggestsDatabase(Spec) && !runsClient(commandOf(Spec.TaskTemplate));
  // A database has to listen: without a health check, its task counts as running long before it opens its port.
  if (isDatabase) return 'listens';
  if (!isStarted) return undefined;
  return hasData(Spec) || isServer(Spec, routes) ? 'listens' : 'runs';
}

/**
 * Lists the tasks that have crashed during a release which didn't change their services, as a worker does when its
 * queue is replaced. Killed tasks are left out, as the release isn't their cause.
 * @param touched names of the changed services
 */
export function crashesBeside(touched: ReadonlySet<string>, before: SwarmSnapshot, after: SwarmSnapshot): ApiTask[] {
  const changedIds = after.services.filter(({ Spec }) => touched.has(Spec.Name)).map(({ ID }) => ID);
  const endedBefore = new Set(before.tasks.filter(isEnded).map(({ ID }) => ID));
  return after.tasks.filter(
    (task) => isCrash(task) && !wasKilled(task) && !endedBefore.has(task.ID) && !changedIds.includes(task.ServiceID),
  );
}

/**
 * Says why a task is still starting. A task with a command of its own and the image's health check gets a hint at once:
 * a worker that runs a web server's image never passes that check, and would wait until the time limit.
 */
export function describeWait({ Spec }: ApiTask, { cause }: HealthFault): string {
  const mayBeWorker = !hasHealthCheck(Spec) && commandOf(Spec).length > 0;
  return mayBeWorker
    ? `${cause}; if the image’s check doesn’t fit its command, set \`healthcheck: { disable: true }\``
    : cause;
}
