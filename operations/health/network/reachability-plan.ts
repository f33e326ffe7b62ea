/**
 * Chooses the test connections that show whether the published ports can be reached; reachability.ts makes them. For
 * each node there are three kinds, each written as a "target" for reachability.sh:
 * - `own/8080`: the node connects to its own published port.
 * - `task/8080/<address>`: the node connects directly to a task behind that port.
 * - `node/8080/<address>`: another node, its neighbour, connects to the node's port.
 */
import { isIPv4 } from 'node:net';
import type { ApiNode, ApiService } from '../../../core/docker/types';
import {
  type Exposure,
  inRanges,
  portName,
  runningPorts,
  type ServicePort,
  sourcesOf,
} from '../../../core/hosts/published-ports';
import type { PortTarget } from '../../../core/swarm/causes/port';
import { compareNames, isReady, nameOf } from '../../../core/swarm/nodes';
import { isAmong } from '../../../core/swarm/releases/unused-ports';
import { isJob } from '../../../core/swarm/services/mode';
import { type RunningTask, runningTasks } from '../../../core/swarm/services/running-tasks';
import { meshAddressOf } from '../../../core/swarm/services/tasks';
import type { SwarmSnapshot } from '../../../core/swarm/snapshot';

/** Limits for one node, as each test connection starts a process there. */
const MAX_PORTS = 50;
const MAX_TASK_NODES = 10;
const MAX_TASKS_OF_PORT = 3;

export interface Port extends ServicePort, PortTarget {
  /** The rule that lets other nodes in; undefined if they are kept out on purpose. */
  openTo?: 'anybody' | 'members';
  /** True if it is closed to other machines, and has never answered. */
  isOptional: boolean;
  /** False for UDP, which has no answer to wait for, and for the ports in the middle of a range. */
  canBeTried: boolean;
  tasks: PortTask[];
}

export interface PortTask extends RunningTask {
  /** The task's address in the ingress network. */
  address?: string;
}

/** What to try for one node. */
export interface ReachabilityPlan {
  node: ApiNode;
  /** All ports that the node publishes. */
  ports: Port[];
  /** The ports to test: at most MAX_PORTS of those that can be tried. */
  tried: Port[];
  /** The node that tests this node from outside, as a node's connection to itself bypasses its filters. */
  neighbour?: ApiNode;
  /** One task on each other node, to connect to directly: swarm's load balancer would hide a node that is cut off. */
  direct: { port: Port; task: PortTask }[];
}

/** Returns a plan for each node that is Ready. The routing mesh also serves on a drained one. */
export function plansOf(
  snapshot: SwarmSnapshot,
  declared: readonly Exposure[],
  unusedPorts: readonly string[],
): ReachabilityPlan[] {
  const all = snapshot.services.flatMap((service) => portsOf(service, snapshot, declared, unusedPorts));
  const nodes = snapshot.nodes.filter(isReady).sort((one, other) => compareNames(nameOf(one), nameOf(other)));
  return nodes.map((node, index): ReachabilityPlan => {
    const ports = all.filter(({ mode, tasks }) => mode !== 'host' || tasks.some((task) => task.node === node));
    const tried = sample(
      ports.filter(({ canBeTried }) => canBeTried),
      index,
      MAX_PORTS,
    );
    const remote = tried
      .filter(({ mode }) => mode !== 'host')
      .flatMap((port) => port.tasks.map((task) => ({ port, task })))
      .filter(({ task }) => task.address && task.node !== node);
    const onePerNode = [...new Map(remote.map((probe) => [probe.task.node, probe])).values()];
    const neighbour = nodes.length > 1 ? nodes[(index + 1) % nodes.length] : undefined;
    return { node, ports, tried, neighbour, direct: sample(onePerNode, index, MAX_TASK_NODES) };
  });
}

/** Lists the published ports of a service; none for a job, or without declared ports or running tasks. */
function portsOf(
  service: ApiService,
  snapshot: SwarmSnapshot,
  declared: readonly Exposure[],
  unusedPorts: readonly string[],
): Port[] {
  const declaredPorts = declared.flatMap(({ ports }) => ports.filter((port) => port.service === service.Spec.Name));
  if (declaredPorts.length === 0 || isJob(service.Spec.Mode)) return [];
  const tasks = snapshot.tasks.flatMap((task): PortTask[] => {
    if (task.ServiceID !== service.ID || task.Status.State !== 'running' || task.DesiredState !== 'running') return [];
    const address = meshAddressOf(task);
    return runningTasks([task], snapshot.nodes).map((running) => ({ ...running, address }));
  });
  if (tasks.length === 0) return [];
  const rules = declared.find((stack) => stack.rules)?.rules;
  // If a port in host mode has no fixed number, each node picks its own. Such ports aren't tried.
  const all = runningPorts([service]).filter(({ published }) => published !== undefined);
  const tcp = all.filter(({ protocol }) => protocol === 'tcp');
  // Of consecutive ports, the first two and the last are tried: 8000, 8001 and 8010 of 8000-8010.
  const sampled = inRanges(tcp, ({ mode }) => mode).flatMap(({ numbers }) => {
    const [first = 0, last = first] = numbers.split('-').map(Number);
    return [first, Math.min(first + 1, last), last];
  });
  const onLoopback = new Set(declaredPorts.filter(({ loopback }) => loopback).map(portName));
  return all.map((port): Port => {
    const sources = sourcesOf({ ...port, loopback: onLoopback.has(portName(port)) }, rules);
    const isPublic = sources === 'anybody' || sources.includes('0.0.0.0/0');
    let openTo: Port['openTo'];
    if (isPublic) openTo = 'anybody';
    else if (sources.includes('members')) openTo = 'members';
    return {
      ...port,
      all,
      tasks,
      openTo,
      isOptional: sources.length === 0 && isAmong(port, unusedPorts),
      canBeTried: port.protocol === 'tcp' && sampled.includes(port.published ?? 0),
    };
  });
}

/** Returns at most `size` items. Of a longer list, each node gets another slice, so that together they cover more. */
function sample<Item>(items: readonly Item[], nodeIndex: number, size: number): Item[] {
  const start = items.length > size ? (nodeIndex * size) % items.length : 0;
  return [...items.slice(start), ...items.slice(0, start)].slice(0, size);
}

/** Returns some tasks that a connection to the node may reach, each on another node. */
export function tasksBehind({ mode, tasks }: Port, node: ApiNode): PortTask[] {
  const reached = tasks.filter((task) => mode !== 'host' || task.node === node);
  return [...new Map(reached.map((task) => [task.node, task])).values()].slice(0, MAX_TASKS_OF_PORT);
}

/** Returns the target of reachability.sh for a node's own port. */
export function ownTarget({ published }: Port): string {
  return `own/${published}`;
}

/** Returns the target of reachability.sh for a task. In host mode, nothing lies between the port and the task. */
export function taskTarget(port: Port, { address }: PortTask): string {
  return port.mode === 'host' || address === undefined ? ownTarget(port) : `task/${port.published}/${address}`;
}

/** Returns the neighbour's target; undefined if it can't be expected to get through. The routing mesh has no IPv6. */
export function outsideTarget({ node, neighbour }: ReachabilityPlan, { published, openTo }: Port): string | undefined {
  // The Status.Addr of a manager may be 0.0.0.0.
  const address = node.ManagerStatus?.Addr.replace(/:\d+$/, '') ?? node.Status.Addr;
  if (!neighbour || !openTo || !isIPv4(address)) return undefined;
  return `node/${published}/${address}`;
}
