import { commandLine } from '../core/command-line';
import { messageOf } from '../core/errors';
import { HTTPS_STACK } from '../core/https/sites';
import { usesOpenSsh } from '../core/ssh/connection';
import { type PortStatus, portStatuses, runningPorts } from '../core/swarm/ports';
import { withDefaultLimits } from '../provider/shared/limits';
import { ForeignSwarm } from '../provider/shared/ownership';
import { readSwarm } from '../provider/shared/services';
import { pollUntilDone } from '../provider/shared/wait';
import type { Target } from './environment';
import { summarizeHttps } from './https/summary';
import { withoutAliases } from './local-ssh';
import { nodesAmong, ofOneSwarm, outputsIn, resourcesIn, type Target as Node } from './nodes';
import { nodeProblems, serviceOutcomes, type ServiceOutcome } from './outcome';
import type { Project } from './project';
import { exposuresOf, stacksAmong, type StoredStack } from './stacks';
import { askEndpoints, askManagers, renderSummary, type Outputs } from './summary';
import { accessOf, managersAmong } from './swarm';

/** Time for tasks to start that the run didn't wait for, as after a power cut, unless their stack sets its own. */
const RECOVERY_SECONDS = 120;

interface Findings {
  services: ServiceOutcome[];
  /** A line for each node that isn't ready. */
  nodes: string[];
  ports: PortStatus[];
  /** Why the swarm couldn't be asked. */
  failure?: string;
}

/** Prints the summary that is shown after `up`, and fails unless the services run; with `allNodes`, all nodes too. */
export async function showSummary(target: Target, { allNodes = false } = {}): Promise<void> {
  const { project, environment } = target;
  const exported = exportState(project, environment);
  const stored: Outputs = { nodes: [], endpoints: {}, ...outputsIn(exported) };
  const resources = ofOneSwarm(resourcesIn(exported), environment) ?? [];
  const nodes = nodesAmong(resources);
  const connections = nodes.map(({ connection }) => connection);
  const [findings, managers, endpoints] = await Promise.all([
    askSwarm(target, nodes, stacksAmong(resources), allNodes),
    // Only ssh knows where its hosts answer. A manager that is down is still among the findings.
    askManagers(connections.some(usesOpenSsh) ? [] : (stored.dockerHosts ?? [])),
    withoutAliases(stored.endpoints, connections),
  ]);
  const outputs = { ...stored, endpoints };
  const [answers, https] = await Promise.all([askEndpoints(outputs), summarizeHttps(target, resources)]);
  // The proxies have a section of their own.
  const details = {
    services: findings.services.filter(({ stack }) => !https || stack !== HTTPS_STACK),
    ports: findings.ports,
  };
  console.log(`\n${renderSummary(environment, outputs, answers, managers, details)}`);
  if (https) console.log(https.text);
  for (const line of https?.warnings ?? []) console.error(`warning: ${line}`);
  assertRunning(environment, findings, allNodes);
}

function assertRunning(environment: string, { services, nodes, failure }: Findings, allNodes: boolean): void {
  if (failure !== undefined) throw new Error(`it is unknown whether ${environment} is running: ${failure}`);
  const warnings = [...(allNodes ? [] : nodes), ...services.flatMap(({ warning }) => warning ?? [])];
  for (const line of warnings) console.error(`warning: ${line}`);
  const problems = [...(allNodes ? nodes : []), ...services.flatMap(({ problem }) => problem ?? [])];
  if (problems.length === 0) return;
  const fix = `fix: correct the cause, then run: ${commandLine('up', environment, '--refresh')}`;
  throw new Error([`not everything in ${environment} is running`, ...problems, fix].join('\n  '));
}

/** Asks a manager what runs, and waits for services that may still be starting. */
async function askSwarm(
  target: Target,
  nodes: readonly Node[],
  stacks: readonly StoredStack[],
  allNodes: boolean,
): Promise<Findings> {
  const unknown: Findings = { services: serviceOutcomes(stacks, undefined), nodes: [], ports: [] };
  // A program may deploy stacks to a swarm that it doesn't manage.
  if (nodes.length === 0) return unknown;
  const access = accessOf(target);
  const swarm = { managers: managersAmong(nodes), limits: nodes[0]?.limits };
  const context = { isRefresh: true, signal: new AbortController().signal, status: console.error };
  const limits = new Map(stacks.map(({ name, convergeTimeoutSeconds }) => [name, convergeTimeoutSeconds]));
  const begin = Date.now();
  const isWithin = (seconds = RECOVERY_SECONDS): boolean => Date.now() - begin < seconds * 1000;
  try {
    return await pollUntilDone<Findings>({ step: 'the swarm', intervalMs: 1000 }, context, async () => {
      const view = await readSwarm((work) => access.onManager(swarm, context, work));
      const found: Findings = {
        services: serviceOutcomes(stacks, view),
        nodes: nodeProblems(nodes, view),
        ports: portStatuses(runningPorts(view.services), exposuresOf(stacks)),
      };
      const service = found.services.find(({ stack, mayRecover }) => mayRecover && isWithin(limits.get(stack)));
      const waitsForNodes = allNodes && isWithin(withDefaultLimits(swarm.limits).downSeconds);
      const pending = service?.problem ?? (waitsForNodes ? found.nodes[0] : undefined);
      return pending === undefined ? { done: found } : { pending };
    });
  } catch (error) {
    if (error instanceof ForeignSwarm) throw error;
    return { ...unknown, failure: messageOf(error) };
  } finally {
    await access.close();
  }
}

function exportState(project: Project, environment: string): string {
  try {
    return project.pulumi(['stack', 'export', '--show-secrets', '--stack', environment]);
  } catch (error) {
    const fix = `if the environment doesn't exist yet, run: ${commandLine('up', environment)}`;
    throw new Error(`the state of ${environment} can't be read: ${messageOf(error)}\n  fix: ${fix}`, { cause: error });
  }
}
