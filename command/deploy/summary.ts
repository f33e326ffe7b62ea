/**
 * The summary after `up`: tables of nodes and services, with their running tasks, the result of a request to
 * each local endpoint, and addresses to open in a browser.
 */
import * as http from 'node:http';
import * as https from 'node:https';
import { connect, BlockList, isIPv4, isIP } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { networkInterfaces } from 'node:os';
import { align } from '../../core/columns';
import { commandLine, dockerCommand } from '../../core/command-line';
import { mapValues } from '../../core/records';
import { type Connection } from '../../core/ssh/connection';
import { type PortStatus, portsText } from '../../operations/health/ports';
import { hostNamesOf } from '../project/local-ssh';

/** The outputs of an environment that the summary uses; see environment/environment.ts. */
export interface Outputs {
  nodes: { name: string; role: string; address: string; nodeId: string; labels?: Record<string, string> }[];
  /** URLs by stack and service. */
  endpoints: Record<string, Record<string, string[]>>;
  /** Addresses of the managers' engines, as DOCKER_HOST wants them. */
  dockerHosts?: string[];
}

/** Results of requests by URL: `ok`, or a short reason for the failure. */
export type Answers = ReadonlyMap<string, string>;

export interface Timeouts {
  /** Time for an answer, in ms. */
  answer: number;
  /** Time in which connections may fail, in ms: after a power cut, nodes answer before their tasks run. */
  connect: number;
}

/** A manager can take up to a second to answer after it got its first task. */
const TIMEOUTS: Timeouts = { answer: 5000, connect: 20_000 };
const RETRY_INTERVAL_MS = 500;

const NO_ANSWER = 'no answer';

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
  answers: Answers,
  managers: readonly boolean[] = [],
  details: SummaryDetails = {},
): string {
  const services = listServices(outputs, details.services);
  const { ports = [] } = details;
  const sections = [
    `Environment ${environment}: ${counted(outputs.nodes.length, 'node')}, ${counted(services.length, 'service')}`,
  ];
  if (outputs.nodes.length > 0) sections.push(table(['NODE', 'ROLE', 'ADDRESS', 'LABELS'], outputs.nodes.map(nodeRow)));
  const heading = ['SERVICE', 'TASKS', 'URL', answers.size > 0 ? 'ANSWER' : ''];
  if (services.length > 0) sections.push(table(heading, services.flatMap(serviceRows(answers, ports))));
  if (ports.length > 0) sections.push(portsText(ports));
  if (services.some(({ urls }) => urls.some((url) => !answers.has(url)))) {
    sections.push('Not all URLs were tested: a firewall may keep this computer out.');
  }
  const unreachable = unreachableManagers(outputs, managers);
  if (unreachable.length > 0) {
    const refresh = commandLine('up', undefined, '--refresh');
    sections.push(`No SSH connection to ${unreachable.join(', ')}: start these machines, then run: ${refresh}`);
  }
  if (outputs.nodes.length > 0) sections.push(`Docker on a manager:  ${dockerCommand(environment, 'service ls')}`);
  const open = services.filter(({ urls }) => urls.some((url) => !answers.get(url)?.startsWith(NO_ANSWER)));
  const mute = services.filter((service) => service.urls.length > 0 && !open.includes(service));
  if (mute.length > 0) sections.push(`No answer over HTTP from ${mute.map(({ name }) => name).join(', ')}`);
  if (open.length > 0) {
    const rows = open.map(({ name, urls }) => [name, addressToOpen(urls, answers)]);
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
      Object.entries(services).map(([name, own]) => [`${stack}_${name}`, own] as const),
    ),
  );
  const names = new Set([...urls.keys(), ...tasks.keys()]);
  return [...names].map((name) => ({ name, tasks: tasks.get(name) ?? 'unknown', urls: urls.get(name) ?? [] }));
}

function nodeRow({ name, role, address, labels = {} }: Outputs['nodes'][number]): string[] {
  const pairs = Object.entries(labels).map(([key, value]) => (value === '' ? key : `${key}=${value}`));
  return [name, role, address, pairs.join(' ')];
}

function serviceRows(answers: Answers, ports: readonly PortStatus[]) {
  const publishing = new Set(ports.map(({ service }) => service));
  return ({ name, tasks, urls }: Service): string[][] =>
    urls.length === 0
      ? [[name, tasks, publishing.has(name) ? 'see its ports below' : 'no published port', '']]
      : urls.map((url, index) => [...(index === 0 ? [name, tasks] : ['', '']), url, answers.get(url) ?? '']);
}

/** Returns the first URL that answered, or else the first one. */
function addressToOpen(urls: string[], answers: Answers): string {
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
 * Sends a request to every endpoint on this computer. Other endpoints may not be reachable from here.
 * @param downHosts addresses of the nodes that are Down, which aren't asked
 */
export async function askEndpoints(
  outputs: Outputs,
  timeouts = TIMEOUTS,
  downHosts: readonly string[] = [],
): Promise<Answers> {
  const urls = listServices(outputs).flatMap((service) => service.urls);
  const local = urls.filter((url) => isOnThisComputer(url));
  const until = Date.now() + timeouts.connect;
  const answers = local.map(async (url): Promise<[string, string]> => {
    const isDown = downHosts.includes(new URL(url).hostname);
    return [url, isDown ? `${NO_ANSWER}: its node is down` : await ask(url, timeouts, until)];
  });
  return new Map(await Promise.all(answers));
}

async function ask(url: string, timeouts: Timeouts, until: number): Promise<string> {
  for (;;) {
    try {
      const status = await statusOf(url, timeouts.answer);
      return status < 400 ? 'ok' : `answers with HTTP ${status}`;
    } catch (error) {
      if (!isConnectionFailure(error) || Date.now() > until) return `${NO_ANSWER}: ${(error as Error).message}`;
    }
    await sleep(RETRY_INTERVAL_MS);
  }
}

/** Requests a URL. Doesn't use fetch: on Node.js 20, its promise never settles if certain connections are reset. */
async function statusOf(url: string, timeout: number): Promise<number> {
  return new Promise((resolve, reject) => {
    const get = url.startsWith('https:') ? https.get : http.get;
    const request = get(url, { agent: false }, (response) => {
      resolve(response.statusCode ?? 0);
      request.destroy();
    });
    const timer = setTimeout(() => request.destroy(new Error(`no answer within ${timeout / 1000} s`)), timeout);
    request.on('error', reject);
    request.on('close', () => {
      clearTimeout(timer);
      reject(new Error('the connection was closed'));
    });
  });
}

/**
 * Returns true if the connection itself failed. Other errors mean that something answers in another protocol than HTTP.
 */
function isConnectionFailure(error: unknown): boolean {
  const { code = '' } = error as { code?: string };
  return ['ECONNREFUSED', 'ECONNRESET', 'EHOSTUNREACH'].includes(code);
}

/** Time for a manager to accept a connection, in ms. */
const MANAGER_TIMEOUT_MS = 2000;

/** Checks for each manager whether it accepts connections. */
export async function askManagers(dockerHosts: readonly string[], timeout = MANAGER_TIMEOUT_MS): Promise<boolean[]> {
  return Promise.all(dockerHosts.map(async (host) => host !== '' && takesConnections(new URL(host), timeout)));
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

async function takesConnections({ hostname, port }: URL, timeout: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: hostname.replace(/^\[|\]$/g, ''), port: Number(port || 22), timeout });
    const end = (answers: boolean) => (): void => {
      resolve(answers);
      socket.destroy();
    };
    socket.once('connect', end(true)).once('timeout', end(false)).once('error', end(false));
  });
}

/** Returns true for an HTTP URL on loopback, or of a VirtualBox machine in a host-only network of this computer. */
export function isOnThisComputer(url: string, interfaces = networkInterfaces()): boolean {
  const [, host = ''] = /^https?:\/\/([\d.]+|localhost|\[::1\])([:/]|$)/.exec(url) ?? [];
  if (!isIPv4(host)) return host === 'localhost' || host === '[::1]';
  const networks = new BlockList();
  networks.addSubnet('127.0.0.0', 8);
  const hostOnly = Object.entries(interfaces).flatMap(([name, own = []]) => (name.startsWith('vboxnet') ? own : []));
  for (const { address, cidr } of hostOnly) {
    if (cidr && isIPv4(address)) networks.addSubnet(address, Number(cidr.split('/')[1]));
  }
  return networks.check(host);
}

/** Returns the URLs with the hosts that aliases stand for, as a browser doesn't know those. */
export async function withoutAliases(
  endpoints: Outputs['endpoints'],
  connections: readonly Connection[],
): Promise<Outputs['endpoints']> {
  if (Object.keys(endpoints).length === 0) return endpoints;
  const hostNames = await hostNamesOf(connections);
  const inUrl = (host: string): string => (isIP(host) === 6 ? `[${host}]` : host);
  const replaced = (url: string): string =>
    url.replace(/(?<=:\/\/)[^:/]+/, (host) => inUrl(hostNames.get(host) ?? host));
  return mapValues(endpoints, (services) => mapValues(services, (urls) => urls.map(replaced)));
}
