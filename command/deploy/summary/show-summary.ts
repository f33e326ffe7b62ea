/**
 * Ends `up`, `on`, `repair` and `restore` after a successful run of Pulumi: waits until the services are healthy, and
 * prints the changed tables, a line for each released stack, and the verdict on the environment's health.
 */
import { isHttpsStack } from '../../../core/https/sites';
import { usesOpenSsh } from '../../../core/ssh/connection';
import { outputsIn, resourcesIn } from '../../../core/state/exported';
import { currentRelease } from '../../../core/swarm/releases/history';
import { declaredServices } from '../../../operations/health/declared';
import { serviceOf } from '../../../operations/health/network/routes';
import type { HealthScope, Settled } from '../../../operations/health/settle';
import type { Health } from '../../../operations/health/verdict';
import { tasksCell } from '../../../operations/health/workloads/service-findings';
import { type RunningEnvironment, withEnvironment } from '../../open';
import type { Screen } from '../../screen/screen';
import { stacksAmong, ofOneSwarm, type StoredNode } from '../../stored';
import type { CommandTarget } from '../../target';
import { print } from '../../terminal/print';
import { reportVerdict, settle } from '../../verdict';
import { exportForVerdict } from '../../verdict-state';
import type { HeadStart } from '../head-start';
import { changedStacks, printChangedTables, siteUrls } from './changed-tables';
import { withoutAliases, withoutSites, askEndpoints, askManagers, type Outputs, urlsToOpen } from './endpoints';
import { checkSites, type CheckedSites, summarizeHttps } from './https-summary';
import { takeNewAdvice } from './new-advice';
import { renderSummary, type ServiceRow } from './summary';
import { describeStackNow } from './what-runs';

/** A run of Pulumi that has ended. */
export interface EndedRun {
  /** Pulumi's exit status. */
  status: number;
  /** The options that Pulumi has got. */
  options: readonly string[];
}

interface SummaryOptions {
  /** True to fail unless all nodes are ready. */
  allNodes?: boolean;
  /** Names of the stacks whose services are shown and have to run. Default: all. */
  only?: readonly string[];
  /** Has the connections and answers that `up` has gathered during the run. Default: there are none. */
  headStart?: HeadStart;
  /** Work before the verdict, which shares its connections. Default: none. */
  repair?: (running: RunningEnvironment) => Promise<void>;
  /** A further check before the verdict, which returns the first lines of the result. Default: none. */
  conclude?: (running: RunningEnvironment) => Promise<string[]>;
}

/** Prints the summary that is shown after a successful run of Pulumi, and fails unless the services work. */
export async function showSummary(
  target: CommandTarget,
  screen: Screen,
  run: EndedRun,
  options: SummaryOptions = {},
): Promise<void> {
  try {
    const { access, decrypted } = (await options.headStart?.reusable()) ?? {};
    const exported = exportForVerdict(target, { decrypted });
    const resources = ofOneSwarm(resourcesIn(exported), target.environment) ?? [];
    await withEnvironment(target, { resources, access }, (running) =>
      summarize(running, screen, withoutSites({ nodes: [], endpoints: {}, ...outputsIn(exported) }), run, options),
    );
  } finally {
    // An exception must not swallow the warnings of the run.
    screen.endSteps();
  }
}

async function summarize(
  running: RunningEnvironment,
  screen: Screen,
  all: Outputs,
  run: EndedRun,
  options: SummaryOptions,
): Promise<void> {
  const { environment, storedNodes: nodes } = running;
  const { allNodes = false, only } = options;
  const outputs = only ? outputsOf(only, all, nodes) : all;
  running.logInEarly();
  const sites = await checkSites(running);
  // Without nodes in the state, there is no health check. A program may deploy stacks to a swarm that it doesn't
  // manage.
  if (nodes.length === 0) {
    screen.endSteps();
    if (screen.isVerbose) await printTables(running, outputs, undefined, sites, only);
    else print(`${environment}: ${screen.changed.size > 0 ? 'deployed' : 'nothing to change'} (${screen.elapsed})`);
    return;
  }
  await options.repair?.(running);
  const conclusion = (await options.conclude?.(running)) ?? [];
  const scope: HealthScope = {
    hasService: (_, stack) => only?.includes(stack) ?? true,
    // `ready`: no node may be down. `members`: each node has to be in the swarm, but may be down.
    ...(!only && { nodes: allNodes ? 'ready' : 'members' }),
  };
  const waiting = {
    isBeingIssued: sites?.isBeingIssued,
    ask: options.headStart?.askMachines,
    // A failed `up` lists its unfinished steps in the swarm, for `status`. They are struck off now: all of them, or with
    // options such as `--target` those that this run has covered.
    finished: run.options,
    status: screen.showWait,
  };
  const checked = await screen
    .during('checking the services', () => settle(running, scope, waiting))
    .catch(async (error: unknown) => {
      if (screen.isVerbose) await printTables(running, outputs, undefined, undefined, only);
      throw error;
    });
  screen.endSteps(checked.health.nodes.filter(({ state }) => state === 'down').map(({ name }) => name));
  const settled = await withRecordsRestored(running, checked);
  if (screen.isVerbose) await printTables(running, outputs, settled.health, sites, only);
  else printChangedTables(running, screen, settled.health, sites);
  const changeNote = screen.changed.size > 0 ? '' : '; nothing to change';
  const ending = {
    advice: takeNewAdvice(running, settled.health.findings),
    results: [...conclusion, ...(await releaseLines(running, screen, outputs, settled, sites))],
    remark: screen.isVerbose ? '' : `${changeNote} (${screen.elapsed})`,
  };
  reportVerdict(environment, settled, ending);
}

/**
 * If the health check has found records of data missing from the swarm, writes them again, and drops those findings.
 * Pulumi doesn't notice that loss without a refresh. The other findings stay valid, as the check used the state's copy.
 */
async function withRecordsRestored(running: RunningEnvironment, settled: Settled): Promise<Settled> {
  const { health } = settled;
  const findings = health.findings.filter(({ code }) => code !== 'record-missing');
  if (findings.length === health.findings.length) return settled;
  // Taking the lock writes the records.
  await running.withLock('a repair of the records of data', () => Promise.resolve());
  return { ...settled, health: { ...health, findings } };
}

/** Returns a line for each stack that the run has released, unless the verdict has an error for the stack. */
async function releaseLines(
  running: RunningEnvironment,
  screen: Screen,
  outputs: Outputs,
  { health, histories, failures }: Settled,
  sites: CheckedSites | undefined,
): Promise<string[]> {
  const failing = health.services.filter(({ name }) => failures.some(({ services }) => services?.includes(name)));
  // If there are sites, the generated HTTPS stacks get no line: each site's URL is in the line of the stack it leads
  // to.
  const stacks = changedStacks(running, screen).filter(
    ({ name }) => !(sites && isHttpsStack(name)) && !failing.some(({ stack }) => stack === name),
  );
  if (stacks.length === 0) return [];
  const endpoints = await withoutAliases(
    outputs.endpoints,
    running.nodes.map(({ connection }) => connection),
  );
  const behindSites = sites?.sites.flatMap(({ targets }) => targets.map(serviceOf)) ?? [];
  const lines = stacks.map(async (stack) => {
    const { name } = stack;
    const withoutSite = Object.entries(endpoints[name] ?? {}).filter(
      ([key]) => !behindSites.includes(`${name}_${key}`),
    );
    const urls = [
      ...siteUrls(stack, sites),
      ...(await urlsToOpen(Object.fromEntries(withoutSite), downHostsOf(running, health))),
    ];
    return describeStackNow({ name, release: currentRelease(histories.get(name) ?? { releases: [] }), urls }, health);
  });
  return Promise.all(lines);
}

function downHostsOf({ storedNodes }: RunningEnvironment, health: Health | undefined): string[] {
  const down = storedNodes.filter(({ name }) =>
    health?.nodes.some((node) => node.name === name && node.state === 'down'),
  );
  return down.flatMap(({ address, connection }) => [address, connection.host]);
}

/** Prints all tables, for `--verbose`. @param health undefined if it is unknown */
async function printTables(
  running: RunningEnvironment,
  stored: Outputs,
  health: Health | undefined,
  sites: CheckedSites | undefined,
  only: readonly string[] | undefined,
): Promise<void> {
  const { environment, storedNodes: nodes } = running;
  const connections = nodes.map(({ connection }) => connection);
  const outputs = { ...stored, endpoints: await withoutAliases(stored.endpoints, connections) };
  const [managers, answers] = await Promise.all([
    // Managers aren't tried if the connections use OpenSSH, as only `ssh` knows their real addresses. The health check
    // still reports a manager that is down.
    askManagers(connections.some(usesOpenSsh) ? [] : (stored.dockerHosts ?? [])),
    askEndpoints(outputs, undefined, downHostsOf(running, health)),
  ]);
  const isShown = (stack: string): boolean => {
    // The proxies have a section of their own.
    if (sites && isHttpsStack(stack)) return false;
    return only === undefined || only.includes(stack);
  };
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

/**
 * Limits the program's outputs to the stacks of `--only`. Such a run labels no node, but the outputs show the labels of
 * the environment file. So the nodes get the labels that they really have, from the state.
 */
function outputsOf(stacks: readonly string[], all: Outputs, stored: readonly StoredNode[]): Outputs {
  const labels = new Map(stored.map((node) => [node.name, node.labels]));
  return {
    ...all,
    nodes: all.nodes.map((node) => ({ ...node, labels: labels.get(node.name) })),
    endpoints: Object.fromEntries(Object.entries(all.endpoints).filter(([stack]) => stacks.includes(stack))),
  };
}
