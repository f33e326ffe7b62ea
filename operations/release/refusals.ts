/** Refuses a release whose tasks can't start, before any task stops. */
import type { ApiNode, ServiceSpec } from '../../core/docker/types';
import { StepError } from '../../core/errors';
import { routesAmong, targetOf } from '../../core/https/route-labels';
import { scriptCall } from '../../core/ssh/script';
import { describeHalfSetUp, findHalfSetUp, HALF_SET_UP_FIX } from '../../core/swarm/data/half-set-up';
import { mountedData } from '../../core/swarm/data/inventory';
import { pinOf } from '../../core/swarm/data/volumes/marks';
import { routeFault, routesTo } from '../../core/swarm/releases/servers';
import {
  missingPaths,
  type Obstacle,
  requiredPaths,
  type Start,
  startOf,
  unmetReservations,
} from '../../core/swarm/releases/starts';
import { serviceNamed, type SwarmSnapshot } from '../../core/swarm/snapshot';
import { stackOf } from '../../core/swarm/specs';
import { answerSecondsOf } from '../access/limits';
import { type NodeAccess, onNode } from '../access/on-node';
import { readSwarm } from '../access/services';
import { type Observation, pollUntilDone } from '../access/wait';
import type { StepContext } from '../context';
import { type DataGuard, DataRefusal } from '../data/guard';
import type { DataAccess } from '../data/reader';
import type { ImageNeeds } from '../images/provide';
import { serversBehind, tryServers } from '../services/servers';
import { located } from './failures';
import { type Baseline, readBaseline } from './judge';
import missingPathsScript from './missing-paths.sh';
import type { ReleasePlan } from './plan';

/** No service has been changed. */
export class ReleaseRefusal extends StepError {}

/** What the checks have read, for the later steps. */
export interface Checked extends ImageNeeds {
  guard?: DataGuard;
  baseline: Baseline;
  /** Names of the services whose tasks are started, replaced or removed. */
  touched: ReadonlySet<string>;
}

/** Changes no service. @throws ReleaseRefusal or DataRefusal */
export async function checkOrRefuse(plan: ReleasePlan, access: DataAccess, context: StepContext): Promise<Checked> {
  const { stack, specs, isUnwanted, logins, mayLack, rebuild, predecessors = [] } = plan;
  const nodeAccess = { machineOf: access.machineOf, signal: context.signal };
  const swarm = await readSwarm(access.onManager, context);
  const running = swarm.services.filter(({ Spec }) =>
    stack === undefined ? specs.some(({ Name }) => Name === Spec.Name) : stackOf(Spec) === stack,
  );
  const names = running.map(({ Spec }) => Spec.Name);
  const [guard, baseline] = await Promise.all([
    plan.checkData(),
    readBaseline([...names, ...predecessors], swarm, nodeAccess, plan.optionalPorts),
  ]);
  if (guard) refuseHalfSetUp(plan, guard, access.environment);
  const touched = guard?.change.touched ?? new Set(specs.map(({ Name }) => Name));
  const starts = (guard?.plan.specs ?? specs).flatMap((spec) =>
    touched.has(spec.Name) ? startOf(spec, swarm, guard !== undefined && staysWithData(spec, guard)) : [],
  );
  const leaving = [...predecessors, ...running.filter(isUnwanted).map(({ Spec }) => Spec.Name)];
  refuseObstacles(await findObstacles(starts, swarm, leaving, nodeAccess), plan);
  await refuseDeadRoutes(plan, swarm, access, context);
  // The running versions too, as a failed release returns to them.
  const spare = [...specs, ...running.map(({ Spec }) => Spec)];
  return { guard, baseline, touched, starts, spare, swarm, logins, mayLack, rebuild };
}

function refuseHalfSetUp({ specs, attempted }: ReleasePlan, guard: DataGuard, environment: string): void {
  // The guard has added mounts.
  const guarded = guard.plan.specs.filter(({ Name }) => specs.some((spec) => spec.Name === Name));
  const found = findHalfSetUp(guarded, guard.inventory);
  if (found.length === 0) return;
  const { cause, fixes } = describeHalfSetUp(found, environment);
  throw new DataRefusal({ ...attempted, cause, details: fixes, fix: HALF_SET_UP_FIX });
}

function staysWithData(spec: ServiceSpec, { inventory, placement }: DataGuard): boolean {
  const running = serviceNamed(spec.Name, inventory);
  const isPinned = running !== undefined && pinOf(running.Spec) !== undefined;
  const isHeld = placement.held?.includes(spec.Name) ?? false;
  if (!isPinned && !isHeld) return false;
  return mountedData({ spec }, inventory.record.policies).length > 0;
}

/** Finds the reservations that no node can meet, and the paths that nodes lack. @param leaving see `unmetReservations` */
export async function findObstacles(
  starts: readonly Start[],
  swarm: SwarmSnapshot,
  leaving: readonly string[],
  access: NodeAccess,
): Promise<Obstacle[]> {
  const specs = starts.map(({ spec }) => spec);
  const missing = new Map<ApiNode, string[]>();
  const reads = swarm.nodes.map(async (node) => {
    const parameters = [
      ...new Set(starts.flatMap(({ spec, nodes }) => (nodes.includes(node) ? requiredPaths(spec, specs) : []))),
    ];
    if (parameters.length === 0) return;
    const { command, stdin } = scriptCall({ shell: 'bash', text: missingPathsScript, parameters });
    const found = onNode(node, access, ({ ssh }, signal) =>
      ssh.run('looking for mounted paths', command, { stdin, signal }),
    );
    missing.set(node, (await found.catch(() => '')).split('\n'));
  });
  await Promise.all(reads);
  const lacks = (node: ApiNode, path: string): boolean => missing.get(node)?.includes(path) ?? false;
  return [
    ...unmetReservations(starts, swarm, leaving),
    ...starts.flatMap((start) => missingPaths(start, requiredPaths(start.spec, specs), lacks)),
  ];
}

/** @throws ReleaseRefusal unless there are none */
export function refuseObstacles(
  obstacles: readonly Obstacle[],
  { attempted: { machine, step }, stack = '', root }: Pick<ReleasePlan, 'attempted' | 'stack' | 'root'>,
): void {
  if (obstacles.length === 0) return;
  const lines = obstacles.map(({ service, cause, image }) =>
    located(`${service} can’t start: ${cause}`, { stack, root }, service, image),
  );
  const fix = [...new Set(obstacles.map((obstacle) => obstacle.fix))].join('; ');
  throw new ReleaseRefusal({ machine, step, cause: lines.join('; '), fix });
}

/**
 * Refuses to lead a site to a port on which its service doesn't answer. The service's own stack may have no release.
 * @throws ReleaseRefusal
 */
async function refuseDeadRoutes(
  { specs, attempted, limits }: ReleasePlan,
  swarm: SwarmSnapshot,
  access: DataAccess,
  context: StepContext,
): Promise<void> {
  const known = new Set(routesAmong(swarm.services).map(targetOf));
  const routes = routesAmong(specs.map((Spec) => ({ Spec }))).filter((route) => !known.has(targetOf(route)));
  const servers = serversBehind(routes, swarm);
  const deadline = Date.now() + answerSecondsOf(limits, ROUTE_SECONDS) * 1000;
  await pollUntilDone(
    { step: 'the services of its sites', intervalMs: 1000 },
    context,
    async (): Promise<Observation<true>> => {
      const tried = await tryServers(servers, routes, { machineOf: access.machineOf, signal: context.signal });
      const [fault] = tried.flatMap(({ service, reading }) =>
        routesTo(service.Spec.Name, routes).flatMap((route) => (reading && routeFault(route, reading)) ?? []),
      );
      if (!fault) return { done: true };
      if (Date.now() < deadline) return { pending: fault.cause };
      throw new ReleaseRefusal({ machine: attempted.machine, step: attempted.step, ...fault });
    },
  );
}

/** Time for a server that is already released to open the port of a new site. */
const ROUTE_SECONDS = 30;
