/**
 * Reads the certificate of each site from each proxy, by a TLS handshake as a client would make it. The connection is
 * forwarded through SSH to the proxy's node, so the result doesn't depend on DNS.
 */
import { isIP } from 'node:net';
import type { Duplex } from 'node:stream';
import { connect } from 'node:tls';
import type { ApiNode, ApiTask } from '../../../core/docker/types';
import { firstLineOf } from '../../../core/errors';
import { type ServedName } from '../../../core/https/route-labels';
import { hostFor, HTTPS_PORT, HTTPS_STACK, PROXY_LABEL, PROXY_SERVICE } from '../../../core/https/sites';
import { forward, isConnectFailure, isProhibited } from '../../../core/ssh/link';
import type { SshConnection } from '../../../core/ssh/session';
import { type NodeEndpoint } from '../../../core/swarm/endpoints';
import { isAt, nameOf } from '../../../core/swarm/nodes';
import { TimeLimitError, within } from '../../../core/time-limit';
import { type SwarmAccess } from '../../access/access';
import { type CertificateHealth, judgeCertificate, lastOrderError, type Served } from './certificates';

const HANDSHAKE_SECONDS = 10;
const NO_ANSWER = 'the proxy doesn’t answer';
const LOG_SECONDS = 10;

/** Lines of a proxy's log to search. It logs no requests, so they reach back far. */
const LOG_LINES = 2000;

/** The names that an environment serves, and the nodes of its proxies. */
export interface DeployedHttps {
  sites: ServedName[];
  /** Empty in the state of a guest: see {@link proxiesAmong}. */
  proxies: NodeEndpoint[];
}

/** Lists the machines whose nodes have the label of a proxy. */
export function proxiesAmong(machines: readonly NodeEndpoint[], nodes: readonly ApiNode[]): NodeEndpoint[] {
  const labelled = nodes.filter(({ Spec }) => Spec.Labels?.[PROXY_LABEL.key] === PROXY_LABEL.value);
  return machines.filter((machine) => labelled.some((node) => isAt(node, machine)));
}

/** Returns the state of each name on each proxy, sorted like the sites. Never throws: what fails is `unknown`. */
export async function readCertificates(
  https: DeployedHttps | undefined,
  access: SwarmAccess,
): Promise<CertificateHealth[]> {
  if (!https) return [];
  const byProxy = await Promise.all(https.proxies.map((node) => readProxy(https, node, access)));
  return https.sites.flatMap((_, index) => byProxy.flatMap((certificates) => certificates[index] ?? []));
}

async function readProxy(
  { sites }: DeployedHttps,
  node: NodeEndpoint,
  access: SwarmAccess,
): Promise<CertificateHealth[]> {
  const ssh = access.logIn(node);
  // The proxy's task and log are only read to explain a failure, and at most once for all sites.
  let task: Promise<ApiTask | undefined> | undefined;
  let log: Promise<string> | undefined;
  const findTask = (): Promise<ApiTask | undefined> => (task ??= proxyTask(node, access));
  const explain = async (error: unknown): Promise<Served> => {
    if (error instanceof TimeLimitError) return { unknown: NO_ANSWER };
    if (isProhibited(error)) return { unknown: 'the node’s sshd forbids forwarding (AllowTcpForwarding)' };
    if (!isConnectFailure(error)) return { unknown: firstLineOf(error) };
    // A proxy that has just started doesn't listen yet. So if its task runs, the certificate only counts as missing.
    const isRunning = (await findTask().catch(() => undefined))?.Status.State === 'running';
    return isRunning ? { missing: true } : { unknown: `nothing listens on port ${HTTPS_PORT}` };
  };
  const certificates = sites.map(async ({ name, issuer }): Promise<CertificateHealth> => {
    const served = await ssh.then((connection) => ask(connection, node, name, access.signal)).catch(explain);
    const health = { name, node: node.name, issuer, ...judgeCertificate(served, Date.now()) };
    if (health.state === 'valid' || health.state === 'unknown' || issuer === 'own') return health;
    // The proxy orders this certificate itself, so its log may say why the order has failed.
    log ??= findTask().then((found) => logOf(found, access));
    const reason = await log.then(
      (text) => lastOrderError(text, name),
      (error: unknown) => `the proxy’s log can’t be read: ${firstLineOf(error)}`,
    );
    return { ...health, reason };
  });
  return Promise.all(certificates);
}

function ask(ssh: SshConnection, { address }: NodeEndpoint, name: string, signal: AbortSignal): Promise<Served> {
  return within({ signal, seconds: HANDSHAKE_SECONDS }, async (limit) => {
    const channel = await forward(ssh.link, { host: address, port: HTTPS_PORT }, limit);
    return servedOn(channel, name, limit).finally(() => {
      channel.close();
    });
  });
}

/** Makes a TLS handshake on an open connection. */
export function servedOn(socket: Duplex, name: string, signal: AbortSignal): Promise<Served> {
  return new Promise((resolve, reject) => {
    // Nothing is sent: the certificate is only read, also if it has expired or this computer doesn't know its issuer.
    const client = connect({ socket, servername: isIP(name) ? undefined : hostFor(name), rejectUnauthorized: false });
    signal.addEventListener('abort', () => client.destroy(new Error(NO_ANSWER)), { once: true });
    client.once('secureConnect', () => {
      const { valid_from: begin, valid_to: end } = client.getPeerCertificate();
      resolve({ begin: Date.parse(begin), end: Date.parse(end) });
    });
    client.on('error', (error: NodeJS.ErrnoException) => {
      // This is how Caddy ends a handshake for a name without a certificate.
      if (error.code === 'ERR_SSL_TLSV1_ALERT_INTERNAL_ERROR') resolve({ missing: true });
      else reject(error);
    });
  });
}

function proxyTask({ name }: NodeEndpoint, { onManager, signal }: SwarmAccess): Promise<ApiTask | undefined> {
  return onManager(async ({ api }) => {
    const wanted = { service: [`${HTTPS_STACK}_${PROXY_SERVICE}`], 'desired-state': ['running'] };
    const [nodes, tasks] = await Promise.all([api.nodes({}, { signal }), api.tasks(wanted, { signal })]);
    return tasks.find(({ NodeID }) => nodes.some((node) => node.ID === NodeID && nameOf(node) === name));
  });
}

async function logOf(task: ApiTask | undefined, { onManager, signal }: SwarmAccess): Promise<string> {
  if (!task) throw new Error('it has no task');
  return onManager(({ api }) => api.taskLogs(task.ID, { tail: LOG_LINES, timeoutSeconds: LOG_SECONDS, signal }));
}
