/**
 * For the summary after `up`: tries from this computer whether the endpoints (the URLs of published ports) and the
 * managers' SSH ports answer, and chooses the URLs to show.
 */
import * as http from 'node:http';
import * as https from 'node:https';
import { connect, BlockList, isIPv4, isIP } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { networkInterfaces } from 'node:os';
import { mapValues } from '../../../core/records';
import { type Connection } from '../../../core/ssh/connection';
import { hostNamesOf } from '../../project/local-ssh';

/** The outputs of an environment that the summary uses; see environment/environment.ts. */
export interface Outputs {
  nodes: { name: string; role: string; address: string; nodeId: string; labels?: Record<string, string> }[];
  /** URLs by stack and service. */
  endpoints: Record<string, Record<string, string[]>>;
  /** Addresses of the managers' engines, as DOCKER_HOST wants them. */
  dockerHosts?: string[];
}

/** Removes the URLs of sites. The summary has a separate check for those, which trusts their certificate authority. */
export function withoutSites(outputs: Outputs): Outputs {
  const endpoints = mapValues(outputs.endpoints, (services) => {
    // `urls` is no array if a user's program exports the endpoints of a single stack as `endpoints`.
    const ofPorts = mapValues(services, (urls) =>
      Array.isArray(urls) ? urls.filter((url) => !url.startsWith('https:')) : [],
    );
    return Object.fromEntries(Object.entries(ofPorts).filter(([, urls]) => urls.length > 0));
  });
  return { ...outputs, endpoints };
}

/** True for a URL that a browser can open, unlike that of a database. */
export function isWebUrl(url: string): boolean {
  return /^https?:/.test(url);
}

/** Results of requests by URL: `ok`, or a short reason for the failure. */
export type UrlResults = ReadonlyMap<string, string>;

interface Timeouts {
  /** Time for an answer, in ms. */
  answer: number;
  /** Time in which connections may fail, in ms: after a power cut, nodes answer before their tasks run. */
  connect: number;
}

/** A manager can take up to a second to answer after it got its first task. */
const TIMEOUTS: Timeouts = { answer: 5000, connect: 20_000 };
const RETRY_INTERVAL_MS = 500;

export const NO_ANSWER = 'no answer';

/**
 * Sends a request to every endpoint on this computer. Other endpoints may not be reachable from here.
 * @param downHosts addresses of the nodes that are Down, which aren't asked
 */
export async function askEndpoints(
  outputs: Outputs,
  timeouts = TIMEOUTS,
  downHosts: readonly string[] = [],
): Promise<UrlResults> {
  const urls = Object.values(outputs.endpoints).flatMap((services) => Object.values(services).flat());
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

/** Requests a URL. Doesn't use fetch, which refuses ports such as 6000 and 10080. */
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

/** Replaces aliases from the configuration of `ssh` by their real hosts in the URLs, as a browser knows no aliases. */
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

/**
 * Returns a URL for each service, on a node that is up. Leaves out a service on this computer that doesn't speak HTTP.
 * @param services the URLs of each service
 */
export async function urlsToOpen(services: Record<string, string[]>, downHosts: readonly string[]): Promise<string[]> {
  const choose = async (all: readonly string[]): Promise<string[]> => {
    const url = all.find((one) => isWebUrl(one) && !downHosts.includes(new URL(one).hostname));
    if (url === undefined) return [];
    if (!isOnThisComputer(url)) return [url];
    // The health check has waited for the port, so one try is enough.
    const answer = await ask(url, TIMEOUTS, 0);
    return answer.startsWith(NO_ANSWER) ? [] : [url];
  };
  return (await Promise.all(Object.values(services).map(choose))).flat();
}
