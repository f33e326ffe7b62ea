import { messageOf } from '../../core/errors';
import { HTTPS_STACK } from '../../core/https/sites';
import { usesOpenSsh } from '../../core/ssh/connection';
import { declaredServices } from '../../operations/health/declared';
import { tasksCell } from '../../operations/health/service-findings';
import { type Scope } from '../../operations/health/settle';
import { type Health } from '../../operations/health/verdict';
import { type RunningEnvironment, withEnvironment } from '../open';
import { stacksAmong, ofOneSwarm, outputsIn, resourcesIn, type StoredNode } from '../stored';
import type { Target } from '../target';
import { reportVerdict, settle } from '../verdict';
import { exportForVerdict } from '../verdict-state';
import { checkSites, type CheckedSites, summarizeHttps } from './https-summary';
import { undoLateFailures } from './late-failure';
import { takeNewAdvice } from './new-advice';
import { withoutAliases, askEndpoints, askManagers, renderSummary, type Outputs, type ServiceRow } from './summary';

/** More logins at once would delay the one to the manager. */
const EARLY_LOGINS = 8;

/** A run of Pulumi that has ended. */
export interface Run {
  /** Pulumi's exit status. */
  status: number;
  /** Milliseconds since 1970. */
  begin: number;
  /** The options that Pulumi has got. */
  options: readonly string[];
}

interface SummaryOptions {
  /** True to fail unless all nodes are ready. */
  allNodes?: boolean;
  /** Names of the stacks whose services are shown and have to run. Default: all. */
  only?: readonly string[];
}

/** Prints the summary that is shown after a successful run of Pulumi, and fails unless the services work. */
export async function showSummary(target: Target, run: Run, options: SummaryOptions = {}): Promise<void> {
  const exported = exportForVerdict(target);
  const resources = ofOneSwarm(resourcesIn(exported), target.environment) ?? [];
  await withEnvironment(target, { resources }, (running) =>
    summarize(running, { nodes: [], endpoints: {}, ...outputsIn(exported) }, run, options),
  );
}

async function summarize(running: RunningEnvironment, all: Outputs, run: Run, options: SummaryOptions): Promise<void> {
  const { environment, storedNodes: nodes } = running;
  const { allNodes = false, only } = options;
  const outputs = only ? outputsOf(only, all, nodes) : all;
  // The verdict asks the nodes after the manager, and reports those that don't answer.
  for (const node of nodes.slice(0, EARLY_LOGINS)) running.logIn(node).catch(() => undefined);
  const sites = await checkSites(running);
  // A program may deploy stacks to a swarm that it doesn't manage.
  if (nodes.length === 0) return printTables(running, outputs, undefined, sites, only);
  const scope: Scope = {
    hasService: (_, stack) => only?.includes(stack) ?? true,
    ...(!only && { nodes: allNodes ? 'ready' : 'members' }),
  };
  const settled = await settle(running, scope, { isComing: sites?.isComing, finished: run.options }).catch(
    async (error: unknown) => {
      await printTables(running, outputs, undefined, undefined, only);
      throw error;
    },
  );
  const undone = await undoLateFailures(running, settled, run.begin);
  // The tables would show the release that was taken back.
  if (undone.length === 0) await printTables(running, outputs, settled.health, sites, only);
  try {
    reportVerdict(environment, settled, takeNewAdvice(running, settled.health.findings));
  } catch (error) {
    throw new Error([messageOf(error), ...undone].join('\n'), { cause: error });
  }
}

/** @param health undefined if it is unknown */
async function printTables(
  running: RunningEnvironment,
  stored: Outputs,
  health: Health | undefined,
  sites: CheckedSites | undefined,
  only: readonly string[] | undefined,
): Promise<void> {
  const { environment, storedNodes: nodes } = running;
  const connections = nodes.map(({ connection }) => connection);
  const down = nodes.filter(({ name }) => health?.nodes.some((node) => node.name === name && node.state === 'down'));
  const downHosts = down.flatMap(({ address, connection }) => [address, connection.host]);
  const outputs = { ...stored, endpoints: await withoutAliases(stored.endpoints, connections) };
  const [managers, answers] = await Promise.all([
    // Only ssh knows where its hosts answer. A manager that is down is still among the findings.
    askManagers(connections.some(usesOpenSsh) ? [] : (stored.dockerHosts ?? [])),
    askEndpoints(outputs, undefined, downHosts),
  ]);
  // The proxies have a section of their own.
  const isShown = (stack: string): boolean => (only?.includes(stack) ?? true) && !(sites && stack === HTTPS_STACK);
  const details = { services: serviceRows(running, health, isShown), ports: health?.ports };
  console.log(`\n${renderSummary(environment, outputs, answers, managers, details)}`);
  if (!sites) return;
  const https = summarizeHttps(running, sites, health);
  console.log(https.text);
  for (const line of https.warnings) console.error(`warning: ${line}`);
}

function serviceRows(
  { resources }: RunningEnvironment,
  health: Health | undefined,
  isShown: (stack: string) => boolean,
): ServiceRow[] {
  const stacks = stacksAmong(resources).filter(({ name }) => isShown(name));
  return stacks
    .flatMap((stack) => declaredServices(stack))
    .map(({ name }) => {
      const job = health?.jobs?.find((one) => one.name === name);
      if (job) return { name, tasks: job.state === 'suspended' ? 'suspended' : 'scheduled' };
      const service = health?.services.find((one) => one.name === name);
      return { name, tasks: service ? tasksCell(service) : 'unknown' };
    });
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
