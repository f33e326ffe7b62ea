/**
 * Finds out whether each proxy gets an answer from each service behind a site. A proxy reaches a service through the
 * gateway on its own node that shares a network with the service. So the test requests are sent from the network of
 * that gateway's container (routes.sh).
 */
import { commandLine } from '../../../core/command-line';
import type { ApiTask, ServiceSpec } from '../../../core/docker/types';
import { firstLineOf } from '../../../core/errors';
import { activeRoutes, type LabelledRoute, labelsByStack, targetOf } from '../../../core/https/route-labels';
import { HTTPS_STACK, PROXY_SERVICE } from '../../../core/https/sites';
import { grouped } from '../../../core/records';
import { scriptCall } from '../../../core/ssh/script';
import type { Cause } from '../../../core/swarm/cause';
import { ANSWER_SECONDS, brokenRoute, type ConnectionResult, type TaskSockets } from '../../../core/swarm/causes/route';
import { compareNames, nameOf } from '../../../core/swarm/nodes';
import { type RunningTask, runningTasks } from '../../../core/swarm/services/running-tasks';
import { isWanted } from '../../../core/swarm/services/tasks';
import { serviceNamed, type SwarmSnapshot } from '../../../core/swarm/snapshot';
import { stackOf } from '../../../core/swarm/specs';
import { type ConnectedMachine } from '../../access/access';
import { NODE_SECONDS, type NodeAccess, onNode } from '../../access/on-node';
import speaksTls from '../../services/speaks-tls.sh';
import { listenersOf, networkOf } from '../../tunnel/container-port';
import { type Finding } from '../findings';
import routesScript from './routes.sh';

/** The way from one proxy to one port of a service. */
export interface RouteHealth {
  /** `shop_web:8080`. */
  target: string;
  /** Name of the proxy's node. */
  node: string;
  /** `stopped`: the service has no running task, which another finding reports. `unknown`: the test couldn't be run. */
  state: 'ok' | 'broken' | 'stopped' | 'unknown';
  cause?: string;
  fix?: string;
  /** True if the service listens on no port or doesn't answer, which is normal while a server starts. */
  mayBeStarting?: true;
  /** Name of the node of the task that the proxy doesn't reach. */
  taskNodes?: string[];
}

/** Maximum number of nodes to test for each service. Every connection takes three processes on the proxy's node. */
const MAX_NODES = 10;

/** @param answerSeconds time for a server to begin its answer */
export async function readRoutes(
  snapshot: SwarmSnapshot,
  access: NodeAccess,
  answerSeconds = ANSWER_SECONDS,
): Promise<RouteHealth[]> {
  const tasksOf = (name: string): RunningTask[] => {
    const id = serviceNamed(name, snapshot)?.ID;
    // A task that isn't healthy yet, or that is being stopped, has no entry in swarm's DNS.
    const serving = snapshot.tasks.filter(
      (task) => task.ServiceID === id && task.Status.State === 'running' && isWanted(task),
    );
    return runningTasks(serving, snapshot.nodes);
  };
  const all = [...labelsByStack(snapshot.services)].flatMap(([stack, labels]) =>
    activeRoutes(labels).map((route) => ({ ...route, stack })),
  );
  const routes = [...new Map(all.map((route) => [targetOf(route), route])).values()];
  const stopped = routes.filter(({ service }) => tasksOf(service).length === 0);
  const running = routes.filter((route) => !stopped.includes(route));
  const byGateway = grouped(running, ({ service, stack }) => gatewayTo(service, stack, snapshot) ?? '');
  const sockets = new Map<string, Promise<TaskSockets | undefined>>();

  const tryRoutes = async (from: RunningTask, gatewayRoutes: readonly LabelledRoute[]): Promise<RouteHealth[]> => {
    const node = nameOf(from.node);
    const probed = gatewayRoutes.map((route) => ({
      route,
      probes: probesOf(route, tasksOf(route.service), from, snapshot),
    }));
    const results = await connectFrom(
      from,
      probed.flatMap(({ route, probes }) => probes.map(({ to }) => `${to}/${route.name}${route.path}`)),
      access,
      answerSeconds,
    );
    const states = probed.map(async ({ route, probes }): Promise<RouteHealth> => {
      const target = targetOf(route);
      if (results instanceof ProbeFailure) return { target, node, state: 'unknown', cause: results.cause };
      for (const { to, task } of probes) {
        const result = results.get(to) ?? 'silent';
        if (result === 'ok') continue;
        if (!sockets.has(task.container)) sockets.set(task.container, socketsOf(task, access));
        const cause = brokenRoute(route, result, await sockets.get(task.container), answerSeconds);
        return { target, node, state: 'broken', taskNodes: [nameOf(task.node)], ...cause };
      }
      return { target, node, state: 'ok' };
    });
    return Promise.all(states);
  };

  const proxies = tasksOf(`${HTTPS_STACK}_${PROXY_SERVICE}`).map(({ node }) => nameOf(node));
  const byProxy = proxies.sort(compareNames).map(async (node): Promise<RouteHealth[]> => {
    const tried = [...byGateway].map(async ([gateway, gatewayRoutes]): Promise<RouteHealth[]> => {
      const from = tasksOf(gateway).find((task) => nameOf(task.node) === node);
      if (from) return tryRoutes(from, gatewayRoutes);
      return gatewayRoutes.map((route) => ({
        target: targetOf(route),
        node,
        state: 'broken',
        ...missingGateway(gateway),
      }));
    });
    const idle = stopped.map((route): RouteHealth => ({ target: targetOf(route), node, state: 'stopped' }));
    return [...(await Promise.all(tried)).flat(), ...idle];
  });
  return (await Promise.all(byProxy)).flat();
}

/**
 * Returns the name of the gateway that shares a network with a site's service.
 * @param stack the HTTPS stack that has the site's route, such as `https--shop`
 */
function gatewayTo(service: string, stack: string, snapshot: SwarmSnapshot): string | undefined {
  const networksOf = (spec?: ServiceSpec): string[] => spec?.TaskTemplate.Networks?.map(({ Target }) => Target) ?? [];
  const networks = networksOf(serviceNamed(service, snapshot)?.Spec);
  const candidates = snapshot.services.map(({ Spec }) => Spec).filter((spec) => stackOf(spec) === stack);
  return candidates.find((spec) => networksOf(spec).some((network) => networks.includes(network)))?.Name;
}

/** @param gateway its name; empty if there is none */
function missingGateway(gateway: string): Cause {
  if (gateway === '') return { cause: 'no gateway is on one of its networks', fix: 'run up --refresh' };
  return { cause: `${gateway} has no running task there`, fix: `look for the cause in the log of ${gateway}` };
}

/** A connection to try, and the task to look at if it fails. */
interface Probe {
  to: string;
  task: RunningTask;
}

/**
 * Returns the connections to test: one task on each node, then the service's name. With the name alone, swarm's load
 * balancer would hide a node that is cut off.
 */
function probesOf(
  route: LabelledRoute,
  tasks: readonly RunningTask[],
  gateway: RunningTask,
  snapshot: SwarmSnapshot,
): Probe[] {
  const attachmentsOf = ({ container }: RunningTask): NonNullable<ApiTask['NetworksAttachments']> =>
    snapshot.tasks.find(({ Status }) => Status.ContainerStatus?.ContainerID === container)?.NetworksAttachments ?? [];
  const networks = new Set(attachmentsOf(gateway).map(({ Network }) => Network.ID));
  const onePerNode = [...new Map(tasks.map((task) => [task.node.ID, task])).values()].slice(0, MAX_NODES);
  const direct = onePerNode.flatMap((task) => {
    const [address] = attachmentsOf(task).find(({ Network }) => networks.has(Network.ID))?.Addresses ?? [];
    return address === undefined ? [] : { to: `${address.replace(/\/.*/, '')}:${route.port}`, task };
  });
  return [...direct, ...tasks.slice(0, 1).map((task) => ({ to: targetOf(route), task }))];
}

/** @returns the result by target, or why there is none */
async function connectFrom(
  { node, container }: RunningTask,
  targets: readonly string[],
  access: NodeAccess,
  answerSeconds: number,
): Promise<Map<string, ConnectionResult> | ProbeFailure> {
  if (targets.length === 0) return new Map();
  const ask = async ({ api, ssh }: ConnectedMachine, signal: AbortSignal): Promise<Map<string, ConnectionResult>> => {
    const { State, ResolvConfPath = '' } = await api.container(container, { signal });
    const variables = {
      PROXY_PID: String(State.Pid),
      RESOLV_CONF: ResolvConfPath,
      ANSWER_SECONDS: String(answerSeconds),
    };
    const { command, stdin } = scriptCall({
      shell: 'bash',
      text: speaksTls + routesScript,
      variables,
      parameters: targets,
    });
    const text = await ssh.run('connecting from the proxy', command, { stdin, signal });
    return new Map(text.split('\n').map((line) => line.split(' ') as [string, ConnectionResult]));
  };
  return onNode(node, access, ask, NODE_SECONDS + answerSeconds).catch((error: unknown) => new ProbeFailure(error));
}

/** A test that couldn't be run, as opposed to one that has found a broken connection. */
export class ProbeFailure {
  readonly cause: string;

  constructor(error: unknown) {
    this.cause = firstLineOf(error);
  }
}

/** Returns undefined if the task has ended, or its node doesn't answer. */
export async function socketsOf(
  { node, container }: RunningTask,
  access: NodeAccess,
): Promise<TaskSockets | undefined> {
  return onNode(node, access, async (machine, signal) => {
    const network = await networkOf(machine, container, signal);
    return network && { node: machine.name, listeners: await listenersOf(network, signal) };
  }).catch(() => undefined);
}

/** Returns each cause once, with all proxies that have it. */
export function routeFindings(routes: readonly RouteHealth[]): Finding[] {
  const bad = routes.filter(({ state }) => state === 'broken' || state === 'unknown');
  return [...grouped(bad, ({ target, cause }) => `${target}: ${cause}`)].map(([problem, all]) => {
    const { state, target, fix } = all[0];
    const proxies = `${all.length > 1 ? 'proxies' : 'proxy'} on ${all.map(({ node }) => node).join(', ')}`;
    if (state === 'unknown')
      return {
        severity: 'warning',
        code: 'site-unknown',
        cause: `it is unknown whether the ${proxies} can reach ${problem}`,
      };
    const cause = `the ${proxies} can’t reach ${problem}`;
    return { severity: 'problem', code: 'site-unreachable', services: [serviceOf(target)], cause, fix };
  });
}

/**
 * Finds sites that lead to no service at all, as after a rollback, or a rename that was interrupted.
 * @param services names of the services that are declared or in the swarm. These have findings of their own
 */
export function deadEndFindings(
  environment: string,
  routes: readonly RouteHealth[],
  services: readonly string[],
): Finding[] {
  const stopped = new Set(routes.filter(({ state }) => state === 'stopped').map(({ target }) => serviceOf(target)));
  return [...stopped]
    .filter((service) => !services.includes(service))
    .map((service) => ({
      severity: 'problem',
      code: 'site-unreachable',
      cause: `a site leads to ${service}, which is not in the swarm`,
      fix: commandLine('up', environment),
    }));
}

/** Returns `shop_web` for `shop_web:8080`. */
export function serviceOf(target: string): string {
  return target.replace(/:.*/, '');
}

/** Summarizes the routes to one target in a few words; undefined if all proxies reach the target. */
export function routeState(routes: readonly RouteHealth[]): string | undefined {
  if (routes.some(({ state }) => state === 'stopped')) return 'the service has no running task';
  const reached = routes.filter(({ state }) => state === 'ok').length;
  if (routes.some(({ state }) => state === 'broken')) return `${reached} of ${routes.length} proxies reach the service`;
  return reached === routes.length && reached > 0 ? undefined : 'the connection to the service was not tested';
}
