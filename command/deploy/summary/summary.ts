/**
 * The summary after `up --verbose`: tables of nodes and services, with their running tasks, the result of a request to
 * each local endpoint, and addresses to open in a browser.
 */
import { align } from '../../../core/text/columns';
import { commandLine } from '../../../core/command-line';
import { type PortStatus, portsText } from '../../../operations/health/network/ports';
import { isWebUrl, NO_ANSWER, type Outputs, type UrlResults } from './endpoints';

export interface ServiceRow {
  name: string;
  /** Running and declared tasks, as in `1/2`; or `complete`, `scheduled`, `suspended`, `missing` or `unknown`. */
  tasks: string;
}

/** What the swarm and the state add to the outputs. */
export interface SummaryDetails {
  /** All services of the stacks. The outputs only have those with a published port. */
  services?: readonly ServiceRow[];
  /** All published ports. Default: unknown. */
  ports?: readonly PortStatus[];
}

/**
 * Returns the summary of an environment as text, with one table for nodes and one for services.
 * @param managers whether each manager accepts connections, in the order of `dockerHosts`
 */
export function renderSummary(
  environment: string,
  outputs: Outputs,
  answers: UrlResults,
  managers: readonly boolean[] = [],
  details: SummaryDetails = {},
): string {
  const services = listServices(outputs, details.services);
  const { ports = [] } = details;
  const sections = [
    `Environment ${environment}: ${counted(outputs.nodes.length, 'node')}, ${counted(services.length, 'service')}`,
  ];
  if (outputs.nodes.length > 0) sections.push(nodesTable(outputs.nodes));
  const heading = ['SERVICE', 'TASKS', 'URL', answers.size > 0 ? 'ANSWER' : ''];
  if (services.length > 0) sections.push(table(heading, services.flatMap(serviceRows(answers, ports))));
  if (ports.length > 0) sections.push(portsText(ports));
  const onWeb = services.map(({ name, urls }) => ({ name, urls: urls.filter(isWebUrl) }));
  if (onWeb.some(({ urls }) => urls.some((url) => !answers.has(url)))) {
    sections.push('Not all URLs were tested: a firewall may keep this computer out.');
  }
  const unreachable = unreachableManagers(outputs, managers);
  if (unreachable.length > 0) {
    const refresh = commandLine('up', environment, '--refresh');
    sections.push(`No SSH connection to ${unreachable.join(', ')}: start these machines, then run: ${refresh}`);
  }
  if (outputs.nodes.length > 0)
    sections.push(`Docker on a manager:  ${commandLine('docker', environment, '--', 'service ls')}`);
  // A URL that wasn't tested counts as answering.
  const answering = onWeb.filter(({ urls }) => urls.some((url) => !answers.get(url)?.startsWith(NO_ANSWER)));
  const unanswering = onWeb.filter((service) => service.urls.length > 0 && !answering.includes(service));
  if (unanswering.length > 0)
    sections.push(`No answer over HTTP from ${unanswering.map(({ name }) => name).join(', ')}`);
  if (answering.length > 0) {
    const rows = answering.map(({ name, urls }) => [name, addressToOpen(urls, answers)]);
    sections.push(`Open in a browser:\n${indent(align(rows))}`);
  }
  return `${sections.join('\n\n')}\n`;
}

interface Service extends ServiceRow {
  urls: string[];
}

function listServices({ endpoints }: Outputs, rows: readonly ServiceRow[] = []): Service[] {
  const tasks = new Map(rows.map((row) => [row.name, row.tasks]));
  const urls = new Map<string, string[]>(
    Object.entries(endpoints).flatMap(([stack, services]) =>
      Object.entries(services).map(([name, serviceUrls]) => [`${stack}_${name}`, serviceUrls] as const),
    ),
  );
  const names = new Set([...urls.keys(), ...tasks.keys()]);
  return [...names].map((name) => ({ name, tasks: tasks.get(name) ?? 'unknown', urls: urls.get(name) ?? [] }));
}

type NodeRow = Omit<Outputs['nodes'][number], 'nodeId'>;

export function nodesTable(nodes: readonly NodeRow[]): string {
  return table(['NODE', 'ROLE', 'ADDRESS', 'LABELS'], nodes.map(nodeRow));
}

function nodeRow({ name, role, address, labels = {} }: NodeRow): string[] {
  const pairs = Object.entries(labels).map(([key, value]) => (value === '' ? key : `${key}=${value}`));
  return [name, role, address, pairs.join(' ')];
}

/** Returns a function that makes a service's rows: one for each URL, with the name and tasks in the first only. */
function serviceRows(answers: UrlResults, ports: readonly PortStatus[]) {
  const publishing = new Set(ports.map(({ service }) => service));
  return ({ name, tasks, urls }: Service): string[][] => {
    if (urls.length === 0)
      return [[name, tasks, publishing.has(name) ? 'see its ports below' : 'no published port', '']];
    return urls.map((url, index) => [...(index === 0 ? [name, tasks] : ['', '']), url, answers.get(url) ?? '']);
  };
}

/** Returns the first URL that answered, or else the first one. */
function addressToOpen(urls: string[], answers: UrlResults): string {
  return urls.find((url) => answers.get(url) === 'ok') ?? urls[0] ?? '';
}

function table(heading: string[], rows: string[][]): string {
  return align([heading, ...rows]);
}

function indent(text: string): string {
  return text.replace(/^/gm, '  ');
}

function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/**
 * Lists the names of managers that don't accept connections: `nodes` and `dockerHosts` have the same order. If no manager
 * accepts any, they are probably only reachable through a jump host, and the list is empty.
 */
function unreachableManagers({ nodes }: Outputs, managers: readonly boolean[]): string[] {
  if (!managers.includes(true)) return [];
  const names = nodes.filter(({ role }) => role === 'manager').map(({ name }) => name);
  return names.filter((_, index) => managers[index] === false);
}
