import { commandLine } from '../../core/command-line';
import { messageOf, withFix } from '../../core/errors';
import { HTTPS_STACK } from '../../core/https/sites';
import { usesOpenSsh } from '../../core/ssh/connection';
import { isAt } from '../../core/swarm/membership/nodes';
import { type SwarmSnapshot } from '../../core/swarm/services/replicas';
import { withDefaultLimits } from '../../operations/access/limits';
import { ForeignSwarm } from '../../operations/access/ownership';
import { readSwarm } from '../../operations/access/services';
import { pollUntilDone } from '../../operations/access/wait';
import { pendingText } from '../../operations/health/pending';
import { type PortStatus, portStatuses } from '../../operations/health/ports';
import { withDiagnoses } from '../../operations/health/read';
import { readRoutes, type RouteHealth, routeProblems } from '../../operations/health/routes';
import { healthOf } from '../../operations/health/swarm';
import { diagnosisLines } from '../../operations/services/diagnose';
import { type RunningEnvironment, withEnvironment } from '../open';
import { exposuresOf, stacksAmong, ofOneSwarm, outputsIn, pendingAmong, resourcesIn, type StoredNode } from '../stored';
import type { Target } from '../target';
import { summarizeHttps } from './https-summary';
import { nodeProblems, serviceOutcomes, type ServiceOutcome } from './outcome';
import { withoutAliases, askEndpoints, askManagers, renderSummary, type Outputs } from './summary';
import { exportForSummary } from './summary-state';

/** Time for tasks to start that the run didn't wait for, as after a power cut, unless their stack sets its own. */
const RECOVERY_SECONDS = 120;

/** Time for a server that listens on some port to open that of its site, and for nodes to learn of a new task. */
const ROUTE_SECONDS = 30;

interface Findings {
  services: ServiceOutcome[];
  /** A line for each node that isn't ready. */
  nodes: string[];
  /** The nodes that the swarm reports as Down. */
  down: StoredNode[];
  ports: PortStatus[];
  routes: RouteHealth[];
  /** Why the swarm couldn't be asked. */
  failure?: string;
}

interface SummaryOptions {
  /** True to fail unless all nodes are ready. */
  allNodes?: boolean;
  /** Names of the stacks whose services are shown and have to run. Default: all. */
  only?: readonly string[];
}

/** Prints the summary that is shown after `up`, and fails unless the services run. */
export async function showSummary(target: Target, options: SummaryOptions = {}): Promise<void> {
  const exported = exportForSummary(target);
  const resources = ofOneSwarm(resourcesIn(exported), target.environment) ?? [];
  await withEnvironment(target, { resources }, (running) =>
    summarize(running, { nodes: [], endpoints: {}, ...outputsIn(exported) }, options),
  );
}

async function summarize(running: RunningEnvironment, all: Outputs, options: SummaryOptions): Promise<void> {
  const { environment, storedNodes: nodes } = running;
  const { allNodes = false, only } = options;
  const stored = only ? outputsOf(only, all, nodes) : all;
  const connections = nodes.map(({ connection }) => connection);
  const [findings, managers, endpoints] = await Promise.all([
    askSwarm(running, options),
    // Only ssh knows where its hosts answer. A manager that is down is still among the findings.
    askManagers(connections.some(usesOpenSsh) ? [] : (stored.dockerHosts ?? [])),
    withoutAliases(stored.endpoints, connections),
  ]);
  const outputs = { ...stored, endpoints };
  const { down, routes } = findings;
  const [answers, https] = await Promise.all([
    askEndpoints(
      outputs,
      undefined,
      down.flatMap(({ address, connection }) => [address, connection.host]),
    ),
    summarizeHttps(
      running,
      routes,
      down.map(({ name }) => name),
    ),
  ]);
  // The proxies have a section of their own.
  const details = {
    services: findings.services.filter(({ stack }) => !https || stack !== HTTPS_STACK),
    ports: findings.ports,
  };
  console.log(`\n${renderSummary(environment, outputs, answers, managers, details)}`);
  if (https) console.log(https.text);
  for (const line of https?.warnings ?? []) console.error(`warning: ${line}`);
  const pending = pendingAmong(running.resources);
  if (pending.length > 0) console.error(`warning: ${pendingText(environment, pending)}`);
  assertRunning(environment, findings, allNodes);
}

/** The outputs are those of the whole program, with labels that a run for some stacks hasn't set. */
function outputsOf(stacks: readonly string[], all: Outputs, stored: readonly StoredNode[]): Outputs {
  const labels = new Map(stored.map((node) => [node.name, node.labels]));
  return {
    ...all,
    nodes: all.nodes.map((node) => ({ ...node, labels: labels.get(node.name) })),
    endpoints: Object.fromEntries(Object.entries(all.endpoints).filter(([stack]) => stacks.includes(stack))),
  };
}

function assertRunning(environment: string, { services, nodes, routes, failure }: Findings, allNodes: boolean): void {
  if (failure !== undefined) throw new Error(`it is unknown whether ${environment} is running: ${failure}`);
  const warnings = [
    ...(allNodes ? [] : nodes),
    ...services.flatMap(({ warning }) => warning ?? []),
    ...routeProblems(routes, 'unknown'),
  ];
  for (const line of warnings) console.error(`warning: ${line}`);
  const problems = [...(allNodes ? nodes : []), ...services.flatMap(({ problem }) => problem ?? [])];
  const fixes = new Set(services.flatMap(({ fix }) => fix ?? []));
  const again = `${fixes.size > 0 ? 'then' : 'correct the cause, then'} run: ${commandLine('up', environment, '--refresh')}`;
  const errors = [
    ...(problems.length > 0
      ? [withFix([`not everything in ${environment} is running`, ...problems], [...fixes, again].join('; '))]
      : []),
    ...routeProblems(routes, 'broken'),
  ];
  if (errors.length > 0) throw new Error(errors.join('\n'));
}

/** Asks a manager what runs, and waits for services that may still be starting. */
async function askSwarm(running: RunningEnvironment, { allNodes, only }: SummaryOptions): Promise<Findings> {
  const { access, storedNodes: nodes, signal } = running;
  const deployed = stacksAmong(running.resources);
  const stacks = deployed.filter(({ name }) => only?.includes(name) ?? true);
  const unknown: Findings = {
    services: serviceOutcomes(stacks, undefined),
    nodes: [],
    down: [],
    ports: [],
    routes: [],
  };
  // A program may deploy stacks to a swarm that it doesn't manage.
  if (nodes.length === 0) return unknown;
  const swarm = { managers: running.managers, limits: nodes[0]?.limits };
  const context = { waitsForElectionsOnly: true, signal, status: console.error };
  const limits = new Map(stacks.map(({ name, convergeTimeoutSeconds }) => [name, convergeTimeoutSeconds]));
  const stackOf = new Map(unknown.services.map(({ stack, service }) => [`${stack}_${service}`, stack]));
  const begin = Date.now();
  const isWithin = (seconds = RECOVERY_SECONDS): boolean => Date.now() - begin < seconds * 1000;
  try {
    return await pollUntilDone<Findings>({ step: 'the swarm', intervalMs: 1000 }, context, async () => {
      const view = await readSwarm((work) => access.onManager(swarm, context, work));
      const found: Findings = {
        services: serviceOutcomes(stacks, view),
        nodes: nodeProblems(nodes, view),
        down: nodes.filter((node) => isDown(node, view)),
        routes: [],
        ports: portStatuses(view, exposuresOf(deployed)),
      };
      const service = found.services.find(
        ({ stack, mayRecover, waitsForNode }) =>
          mayRecover && (allNodes === true || !waitsForNode) && isWithin(limits.get(stack)),
      );
      const waitsForNodes = allNodes && isWithin(withDefaultLimits(swarm.limits).downSeconds);
      const pending = service?.problem ?? (waitsForNodes ? found.nodes[0] : undefined);
      if (pending !== undefined) return { pending };
      const routes = await readRoutes(view, running, (name) => stackOf.has(name));
      const awaited = routes.find(({ state, target, mayBeStarting }) => {
        const limit = limits.get(stackOf.get(target.split(':')[0] ?? '') ?? '');
        return state === 'broken' && isWithin(limit ?? (mayBeStarting ? RECOVERY_SECONDS : ROUTE_SECONDS));
      });
      if (awaited) return { pending: `${awaited.target}: ${awaited.cause ?? ''}` };
      return { done: { ...found, routes, services: await withCauses(found.services, view, running) } };
    });
  } catch (error) {
    if (error instanceof ForeignSwarm) throw error;
    return { ...unknown, failure: messageOf(error) };
  }
}

function isDown(node: StoredNode, { nodes }: SwarmSnapshot): boolean {
  const entries = nodes.filter((entry) => isAt(entry, node));
  return entries.length > 0 && entries.every(({ Status }) => Status.State === 'down');
}

/** Adds to each problem what can be found out about it. */
async function withCauses(
  outcomes: ServiceOutcome[],
  view: SwarmSnapshot,
  running: RunningEnvironment,
): Promise<ServiceOutcome[]> {
  const failing = outcomes.flatMap(({ stack, service, problem }) => (problem ? `${stack}_${service}` : []));
  if (failing.length === 0) return outcomes;
  const services = healthOf(view).services.filter(({ name }) => failing.includes(name));
  const diagnosed = await withDiagnoses(services, view, running);
  return outcomes.map((outcome) => {
    const diagnosis = diagnosed.find(({ name }) => name === `${outcome.stack}_${outcome.service}`)?.diagnosis;
    if (!diagnosis) return outcome;
    return { ...outcome, problem: [outcome.problem, ...diagnosisLines(diagnosis)].join('\n    '), fix: diagnosis.fix };
  });
}
