/**
 * Finds out whether the published ports take connections on each node. One quick call for each node tries them all. Only a
 * port that fails there is tried again with patience, and its cause is looked up.
 */
import { isIPv4 } from 'node:net';
import { type ApiNode } from '../../core/docker/types';
import { messageOf, withFix } from '../../core/errors';
import {
  type Exposure,
  inRanges,
  portName,
  runningPorts,
  type ServicePort,
  sourcesOf,
} from '../../core/hosts/published-ports';
import { grouped } from '../../core/records';
import { scriptCall } from '../../core/ssh/script';
import {
  brokenFromOutside,
  brokenOnNode,
  type CountedResult,
  type PacketCounts,
  type PortResult,
  type PortTarget,
  type PortVerdict,
  unreachedTasks,
  unusedPort,
} from '../../core/swarm/causes/port';
import { compareNames, isReady, nameOf } from '../../core/swarm/membership/nodes';
import { type SwarmSnapshot } from '../../core/swarm/services/replicas';
import { type RunningTask, runningTasks } from '../../core/swarm/services/running-tasks';
import { type Investigation } from '../services/diagnose';
import reachabilityScript from './reachability.sh';
import { onNode, socketsOf } from './routes';

/** A published port on one node. */
export interface PortReach extends PortVerdict {
  /** `8080/tcp`. */
  port: string;
  /** `shop_web`. */
  service: string;
  node: string;
}

type Ways = Pick<Investigation, 'environment' | 'machineOf' | 'signal'>;

/** Linux sends a SYN again after 1, 3 and 7 s at the latest (RFC 6298), so patience survives two lost packets. */
const QUICK_SECONDS = 1;
const PATIENT_SECONDS = 5;

/** For each node: every connection takes a process there, and a closer look takes several calls. */
const MOST_PORTS = 50;
const MOST_TASK_NODES = 10;
const MOST_CLOSER_LOOKS = 4;

interface Port extends ServicePort, PortTarget {
  /** True if the rules let other nodes in. */
  isOpenToNodes: boolean;
  /** False for UDP, which has no answer to wait for, and inside a range. */
  canBeTried: boolean;
  tasks: PortTask[];
}

interface PortTask extends RunningTask {
  /** In the ingress network. */
  address?: string;
}

/** The words that the script has printed, by target. */
type Answers = Map<string, string[]>;

/** What to try for one node. */
interface Plan {
  node: ApiNode;
  ports: Port[];
  tried: Port[];
  /** The node that connects from outside, as a node's connection to itself passes none of its filters. */
  neighbour?: ApiNode;
  /** A task on each other node, as swarm's balancer would hide a node that is cut off. */
  direct: { port: Port; task: PortTask }[];
}

/**
 * Leaves out nodes that aren't Ready, and services that aren't declared or have no running task.
 * @param isWanted by the name of a service. Default: all
 */
export async function readReachability(
  look: SwarmSnapshot,
  declared: readonly Exposure[],
  ways: Ways,
  isWanted: (service: string) => boolean = () => true,
): Promise<PortReach[]> {
  const ports = portsOf(look, declared, isWanted);
  const nodes = look.nodes.filter(isReady).sort((one, other) => compareNames(nameOf(one), nameOf(other)));
  const plans = nodes.map((_, index) => planOf(nodes, index, ports));
  const calls = new Map(
    plans.map(({ node, tried, direct }) => {
      const other = plans.find(({ neighbour }) => neighbour === node);
      const targets = [
        ...tried.map(ownTarget),
        ...direct.map(({ port, task }) => taskTarget(port, task)),
        ...(other?.tried.flatMap((port) => outsideTarget(other, port) ?? []) ?? []),
      ];
      return [node, connect(node, targets, QUICK_SECONDS, ways).catch(firstLine)];
    }),
  );
  const sockets = new Map<string, ReturnType<typeof socketsOf>>();
  const sharedSocketsOf = (task: RunningTask): ReturnType<typeof socketsOf> => {
    const reading = sockets.get(task.container) ?? socketsOf(task, ways);
    sockets.set(task.container, reading);
    return reading;
  };
  const byNode = plans.map(async (plan) => {
    const [own = '', outside] = await Promise.all([calls.get(plan.node), plan.neighbour && calls.get(plan.neighbour)]);
    let closerLooks = 0;
    // In turn, as the connections for one port would show in the counters of another.
    let filterLooks: Promise<unknown> = Promise.resolve();
    const judge = async (port: Port): Promise<PortVerdict> => {
      if (!plan.tried.includes(port)) return { state: 'unknown' };
      if (typeof own === 'string') return { state: 'unknown', cause: own };
      const result = resultOf(own, ownTarget(port));
      const cutOff = plan.direct.filter(
        (probe) => probe.port === port && resultOf(own, taskTarget(port, probe.task)) === 'silent',
      );
      if (result === 'refused') {
        const seen = await Promise.all(tasksBehind(port, plan.node).map(sharedSocketsOf));
        const [unused] = seen.flatMap((task) => (task && unusedPort(port, task.listeners)) ?? []);
        if (unused) return unused;
      }
      const target = outsideTarget(plan, port);
      // A neighbour that can't be asked is reported for its own ports.
      const isLetIn = target === undefined || typeof outside !== 'object' || resultOf(outside, target) === 'ok';
      const works = result === 'ok' && cutOff.length === 0;
      if (works && isLetIn) return { state: 'ok' };
      if (closerLooks++ >= MOST_CLOSER_LOOKS)
        return { state: 'unknown', cause: 'a quick try failed, as for other ports' };
      if (!works)
        return lookAtNode(
          plan,
          port,
          cutOff.map(({ task }) => task),
          ways,
        );
      const verdict = filterLooks.then(() => lookAtFilter(plan, port, ways));
      filterLooks = verdict.catch(() => undefined);
      return verdict;
    };
    const results = plan.ports.map(async (port): Promise<PortReach> => {
      const verdict = await judge(port).catch((error: unknown): PortVerdict => ({
        state: 'unknown',
        cause: firstLine(error),
      }));
      return { port: portName(port), service: port.service, node: nameOf(plan.node), ...verdict };
    });
    return Promise.all(results);
  });
  return (await Promise.all(byNode)).flat();
}

function portsOf(look: SwarmSnapshot, declared: readonly Exposure[], isWanted: (service: string) => boolean): Port[] {
  const known = declared.flatMap(({ ports }) => ports);
  const rules = declared.find((stack) => stack.rules)?.rules;
  return look.services.flatMap((service) => {
    const { Name, Mode } = service.Spec;
    const own = known.filter((port) => port.service === Name);
    if (own.length === 0 || !isWanted(Name) || Mode.ReplicatedJob || Mode.GlobalJob) return [];
    const tasks = look.tasks
      .filter(
        (task) => task.ServiceID === service.ID && task.Status.State === 'running' && task.DesiredState === 'running',
      )
      .flatMap((task) => {
        const ingress = task.NetworksAttachments?.find(({ Network }) => Network.Spec?.Ingress);
        const address = ingress?.Addresses?.[0]?.replace(/\/.*/, '');
        return runningTasks([task], look.nodes).map((running) => ({ ...running, address }));
      });
    if (tasks.length === 0) return [];
    // In host mode, a port without a number has another one on each node.
    const all = runningPorts([service]).filter(({ published }) => published !== undefined);
    const firsts = inRanges(all, ({ mode }) => mode).flatMap(({ first, numbers }) => {
      // Two or three neighbours, such as 8080 and 8081, are ports in their own right.
      const start = first.published ?? 0;
      const last = Number(numbers.split('-').at(-1));
      return [start, start + 1, last].filter((number) => number <= last);
    });
    return all.map((port): Port => {
      const loopback = own.find((other) => portName(other) === portName(port))?.loopback;
      const sources = sourcesOf({ ...port, loopback }, rules);
      const isOpenToNodes = sources === 'anybody' || sources.includes('members') || sources.includes('0.0.0.0/0');
      const canBeTried = port.protocol === 'tcp' && firsts.includes(port.published ?? 0);
      return { ...port, all, tasks, isOpenToNodes, canBeTried };
    });
  });
}

function planOf(nodes: readonly ApiNode[], index: number, all: readonly Port[]): Plan {
  const node = nodes[index] as ApiNode;
  const ports = all.filter((port) => tasksBehind(port, node).length > 0);
  // Each node takes another part of a long list.
  const tried = sample(
    ports.filter(({ canBeTried }) => canBeTried),
    index,
    MOST_PORTS,
  );
  const remote = tried.flatMap((port) =>
    port.tasks.flatMap((task) => (port.mode === 'host' || !task.address || task.node === node ? [] : { port, task })),
  );
  const direct = sample([...new Map(remote.map((probe) => [probe.task.node, probe])).values()], index, MOST_TASK_NODES);
  return { node, ports, tried, direct, neighbour: nodes.length > 1 ? nodes[(index + 1) % nodes.length] : undefined };
}

function sample<Item>(items: readonly Item[], part: number, size: number): Item[] {
  const start = items.length > size ? (part * size) % items.length : 0;
  return [...items.slice(start), ...items.slice(0, start)].slice(0, size);
}

/** Returns tasks that a connection to the node may reach, on different nodes. */
function tasksBehind({ mode, tasks }: Port, node: ApiNode): PortTask[] {
  const reached = tasks.filter((task) => mode !== 'host' || task.node === node);
  return [...new Map(reached.map((task) => [task.node, task])).values()].slice(0, MOST_TASK_NODES);
}

const ownTarget = ({ published }: Port): string => `own/${published}`;

const taskTarget = ({ published }: Port, { address }: PortTask): string => `task/${published}/${address}`;

/** Returns undefined if no other node can be expected to get through. The routing mesh has no IPv6. */
function outsideTarget({ node, neighbour }: Plan, { published, isOpenToNodes }: Port): string | undefined {
  // A manager's Status.Addr may be 0.0.0.0 (moby issue 35437).
  const address = node.ManagerStatus?.Addr.replace(/:\d+$/, '') ?? node.Status.Addr;
  return neighbour && isOpenToNodes && isIPv4(address) ? `node/${published}/${address}` : undefined;
}

/** Tries the node's own port again, and the tasks behind it. */
async function lookAtNode(plan: Plan, port: Port, suspects: readonly PortTask[], ways: Ways): Promise<PortVerdict> {
  const { node } = plan;
  const tasks = [...new Set([...suspects, ...tasksBehind(port, node)])];
  const targets = port.mode === 'host' ? [] : tasks.map((task) => taskTarget(port, task));
  let answers: Answers = new Map();
  const own = await counted(node, port, ways, async () => {
    answers = await connect(node, [ownTarget(port), ...targets], PATIENT_SECONDS, ways);
    return resultOf(answers, ownTarget(port));
  });
  // Lost rules often cut the overlay network as well, and a restart of Docker fixes both.
  if (own.result === 'held') return brokenOnNode(own, ways.environment);
  const seen = tasks.map(async (task) => {
    const result = port.mode === 'host' ? own.result : resultOf(answers, taskTarget(port, task));
    // Read again, as the task may have ended since the snapshot.
    const listeners = result === 'ok' ? undefined : (await socketsOf(task, ways))?.listeners;
    return { node: nameOf(task.node), result, listeners };
  });
  const unreached = unreachedTasks(port.target, await Promise.all(seen));
  // In host mode, no overlay network lies between the node and its task.
  if (unreached && (port.mode !== 'host' || unreached.state === 'unknown' || own.result === 'refused'))
    return unreached;
  return own.result === 'ok' ? lookAtFilter(plan, port, ways) : brokenOnNode(own, ways.environment);
}

/** Tries the port again from the neighbour. */
async function lookAtFilter(plan: Plan, port: Port, ways: Ways): Promise<PortVerdict> {
  const { node, neighbour } = plan;
  const target = outsideTarget(plan, port);
  if (!neighbour || target === undefined) return { state: 'ok' };
  // The counters are the evidence, so there is no need for patience.
  const outside = await counted(node, port, ways, async () =>
    resultOf(await connect(neighbour, [target], QUICK_SECONDS, ways), target),
  );
  return brokenFromOutside(outside, ways.environment);
}

/** Reads the node's counters for a port before and after a connection. */
async function counted(
  node: ApiNode,
  port: Port,
  ways: Ways,
  attempt: () => Promise<PortResult | undefined>,
): Promise<CountedResult> {
  const [task] = port.mode === 'host' ? tasksBehind(port, node) : [];
  const container = task && (await onNode(node, ways, ({ api }, signal) => api.container(task.container, { signal })));
  const target = `count/${port.published}/${container?.State.Pid ?? ''}`;
  const count = async (): Promise<PacketCounts> => {
    const words = (await connect(node, [target], 0, ways)).get(target) ?? [];
    const [translated, entered] = words.map((word) => (word === '-' ? undefined : Number(word)));
    return { translated, entered };
  };
  return { before: await count(), result: await attempt(), after: await count() };
}

async function connect(node: ApiNode, targets: readonly string[], seconds: number, ways: Ways): Promise<Answers> {
  if (targets.length === 0) return new Map();
  const variables = { WAIT_SECONDS: String(seconds) };
  const { command, stdin } = scriptCall({ shell: 'bash', text: reachabilityScript, variables, parameters: targets });
  const text = await onNode(node, ways, ({ ssh }, signal) =>
    ssh.run('connecting to published ports', command, { stdin, signal }),
  );
  const lines = text.split('\n').map((line) => line.split(' '));
  return new Map(lines.map(([target = '', ...words]) => [target, words]));
}

function resultOf(answers: Answers, target: string): PortResult | undefined {
  return answers.get(target)?.[0] as PortResult | undefined;
}

function firstLine(error: unknown): string {
  return messageOf(error).split('\n')[0] ?? '';
}

/** Returns each cause once, with all ports and nodes that have it. Leaves out the ports that can never be tried. */
export function reachabilityProblems(results: readonly PortReach[], state: 'broken' | 'unknown'): string[] {
  const bad = results.filter((result) => result.state === state && result.cause !== undefined);
  return [...grouped(bad, ({ cause, fix }) => `${cause} ${fix}`).values()].map((all) => {
    const [{ cause, fix } = {}] = all;
    const nodes = [...new Set(all.map(({ node }) => node))];
    const place = `on ${nodes.join(', ')}: ${cause}`;
    return fix === undefined
      ? `it is unknown whether ${portsText(all)} can be reached ${place}`
      : withFix(`${portsText(all)} can’t be reached ${place}`, fix.replace('<node>', nodes[0] ?? ''));
  });
}

/** Returns a line for each service that publishes unused ports. */
export function reachabilityWarnings(results: readonly PortReach[]): string[] {
  const warned = results.filter(({ warning }) => warning !== undefined);
  return [...grouped(warned, ({ service, warning }) => `${service} ${warning}`).values()].map(
    (all) => `nothing answers at ${portsText(all)}: ${all[0]?.warning}`,
  );
}

/** Returns `80/tcp, 81/tcp of shop_web and 5000/tcp of registry_registry`. */
function portsText(results: readonly PortReach[]): string {
  const byService = [...grouped(results, ({ service }) => service)];
  const texts = byService.map(
    ([service, all]) => `${[...new Set(all.map(({ port }) => port))].join(', ')} of ${service}`,
  );
  return `port ${texts.join(' and ')}`;
}
