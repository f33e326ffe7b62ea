/** After a run of `up`, prints the tables of nodes, ports and sites: each only if the run has changed its content. */
import { isHttpsStack, originOf } from '../../../core/https/sites';
import { portsText } from '../../../operations/health/network/ports';
import { serviceOf } from '../../../operations/health/network/routes';
import { type Health } from '../../../operations/health/verdict';
import { type RunningEnvironment } from '../../open';
import { type Screen } from '../../screen/screen';
import { stacksAmong, type StoredStack } from '../../stored';
import { print, printError } from '../../terminal/print';
import { type CheckedSites, summarizeHttps } from './https-summary';
import { nodesTable } from './summary';

/** With more nodes, only their number is printed. A longer table would push the steps off the screen. */
const MAX_NODES = 10;

export function printChangedTables(
  running: RunningEnvironment,
  screen: Screen,
  health: Health,
  sites: CheckedSites | undefined,
): void {
  const { storedNodes: nodes } = running;
  const changed = [...screen.changed.values()];
  const stacks = changedStacks(running, screen);
  const tables: string[] = [];
  if (changed.some(({ kind }) => kind === 'node')) {
    const managers = nodes.filter(({ role }) => role === 'manager').length;
    tables.push(
      nodes.length > MAX_NODES ? `Nodes: ${nodes.length}; managers among them: ${managers}` : nodesTable(nodes),
    );
  }
  // Each published port has a resource of the kind `record` (a Claim), with the port in its name.
  const changesPorts = changed.some(
    ({ kind, name }) => kind === 'port rules' || (kind === 'record' && /\bport \d/.test(name)),
  );
  if (changesPorts && health.ports) tables.push(portsText(health.ports));
  const https = sites && summarizeHttps(running, sites, health);
  const changesSites = stacks.some(({ name }) => isHttpsStack(name));
  if (https && changesSites) tables.push(https.text.trimEnd());
  for (const table of tables) print(`${table}\n`);
  // Warns of wrong DNS for the sites of the released stacks, or for all sites if the proxies have changed. A site isn't
  // live for its visitors until DNS leads to it.
  const urls = stacks.flatMap((stack) => (stack.hasFailed ? [] : siteUrls(stack, sites)));
  for (const { name, warning } of sites?.dns ?? [])
    if (warning && (changesSites || urls.includes(urlOf(name, sites?.port)))) printError(`warning: ${warning}`);
}

export function changedStacks({ resources }: RunningEnvironment, { changed }: Screen): StoredStack[] {
  const stacks = stacksAmong(resources).filter(({ urn }) => changed.has(urn));
  return stacks.sort((one, other) => one.name.localeCompare(other.name));
}

/** Lists the URLs of the sites that lead to a stack. */
export function siteUrls({ name, model }: StoredStack, sites: CheckedSites | undefined): string[] {
  const services = Object.keys(model?.services ?? {}).map((service) => `${name}_${service}`);
  const live = sites?.sites.filter(({ inMaintenance }) => !inMaintenance) ?? [];
  const ofStack = live.filter(({ targets }) => targets.some((target) => services.includes(serviceOf(target))));
  return ofStack.map((site) => urlOf(site.name, sites?.port));
}

function urlOf(site: string, port: number | undefined): string {
  return `${originOf(site, port)}/`;
}
