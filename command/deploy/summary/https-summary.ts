/** The section of the summary after `up` that is about HTTPS: URLs, certificates, and the DNS records to set. */
import { mkdirSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { align } from '../../../core/text/columns';
import { type HttpsAccess, hostFor, originOf } from '../../../core/https/sites';
import { type StoredResource } from '../../../core/state/exported';
import { type CertificateHealth } from '../../../operations/health/network/certificates';
import { type DeployedHttps, proxiesAmong } from '../../../operations/health/network/read-certificates';
import { type RouteHealth, routeState } from '../../../operations/health/network/routes';
import { type Health } from '../../../operations/health/verdict';
import { type RunningEnvironment } from '../../open';
import { hostNamesOf } from '../../project/local-ssh';
import { httpsAmong } from '../../stored';
import { type NamedEnvironment } from '../../target';
import { checkDns, type DnsFinding, resolveHere, type Resolver } from './dns';

export interface HttpsSummary {
  text: string;
  warnings: string[];
}

/** The sites of an environment, and what DNS says about them. */
export interface CheckedSites extends DeployedHttps, Pick<HttpsAccess, 'port'> {
  dns: DnsFinding[];
  /** True for a missing certificate that is worth waiting for: no error is known, and for ACME, DNS is correct. */
  isBeingIssued: (certificate: CertificateHealth) => boolean;
}

/** Looks up the sites' names in DNS. Returns undefined if the environment has no sites. */
export async function checkSites(
  running: RunningEnvironment,
  resolve: Resolver = resolveHere,
): Promise<CheckedSites | undefined> {
  const { resources } = running;
  const https = httpsAmong(resources);
  if (!https) return undefined;
  const access = accessAmong(resources);
  const proxies = running.guest === undefined ? https.proxies : await readProxies(running);
  const connections = proxies.map(({ connection }) => connection);
  const aliases = await hostNamesOf(connections);
  const addresses = (access?.addresses ?? connections.map(({ host }) => host)).map((host) => aliases.get(host) ?? host);
  const forLetsEncrypt = https.sites.filter(({ issuer }) => issuer === 'acme' && access?.usesLetsEncrypt);
  const dns = await checkDns(
    https.sites.map(({ name }) => name),
    addresses,
    resolve,
    forLetsEncrypt.map(({ name }) => name),
  );
  const isBeingIssued = ({ name, issuer, state, reason }: CertificateHealth): boolean => {
    const isReachable = issuer !== 'acme' || !dns.some((finding) => finding.name === name && finding.warning);
    return state === 'missing' && reason === undefined && isReachable;
  };
  return { ...https, proxies, port: access?.port, dns, isBeingIssued };
}

/** Asks the swarm which nodes have a proxy, as a guest's state doesn't say. Returns none if no manager answers. */
async function readProxies({ nodes, onManager, signal }: RunningEnvironment): Promise<DeployedHttps['proxies']> {
  return proxiesAmong(nodes, await onManager(({ api }) => api.nodes({}, { signal })).catch(() => []));
}

/**
 * Returns the section's text and warnings. Also saves the internal authority's certificate to the file that it names.
 * @param health undefined if it is unknown
 */
export function summarizeHttps(
  running: RunningEnvironment,
  { sites, proxies, port, dns }: CheckedSites,
  health: Health | undefined,
): HttpsSummary {
  const { routes = [], certificates = [] } = health ?? {};
  const rootFile = saveRoot(running, accessAmong(running.resources)?.rootCertificate);
  return renderHttps({ sites, port, nodes: proxies.map(({ name }) => name), routes }, certificates, dns, rootFile);
}

/** Returns undefined if the program doesn't export `access`. */
function accessAmong(resources: readonly StoredResource[]): HttpsAccess | undefined {
  const outputs: { access?: { https?: HttpsAccess } } =
    resources.find(({ type }) => type === 'pulumi:pulumi:Stack')?.outputs ?? {};
  return outputs.access?.https;
}

/** @returns the path of the file, from the current folder */
function saveRoot({ project, environment }: NamedEnvironment, rootCertificate: string | undefined): string | undefined {
  if (rootCertificate === undefined) return undefined;
  const file = project.statePath('https', `${environment}.crt`);
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, rootCertificate);
  return path.relative('.', file);
}

/** @param rootFile path of the internal authority's certificate, if there is one */
export function renderHttps(
  {
    sites,
    port,
    nodes,
    routes,
  }: Pick<CheckedSites, 'sites' | 'port'> & { nodes: readonly string[]; routes: readonly RouteHealth[] },
  certificates: readonly CertificateHealth[],
  dns: readonly DnsFinding[],
  rootFile?: string,
): HttpsSummary {
  const rows = sites.map(({ name, service, targets, inMaintenance }) => {
    const certificateState = stateOf(certificates.filter((certificate) => certificate.name === name));
    // `routeState` is undefined for a service that all proxies reach.
    const routeProblems = targets.flatMap(
      (target) => routeState(routes.filter((route) => route.target === target)) ?? [],
    );
    const problems = certificateState === 'ok' ? [] : [certificateState];
    if (inMaintenance) problems.push('in maintenance');
    else problems.push(...new Set(routeProblems));
    return [`${originOf(name, port)}/`, service, problems.join('; ') || 'ok'];
  });
  const sections = [
    `HTTPS, through ${nodes.join(', ')}:\n${table(rows)}`,
    ...recordsTable(
      'DNS records to set',
      dns.filter(({ warning }) => warning),
    ),
  ];
  if (rootFile !== undefined) sections.push(`Clients have to trust the internal authority: ${rootFile}`);
  const warnings = dns.flatMap(({ warning }) => warning ?? []);
  return { text: `${sections.join('\n\n')}\n`, warnings };
}

/** Returns the table of all DNS records for `status`, without looking the sites up; nothing without domains. */
export async function neededRecords(running: RunningEnvironment): Promise<string[]> {
  const names = httpsAmong(running.resources)?.sites.map(({ name }) => hostFor(name)) ?? [];
  const sites = await checkSites(running, async (name) => (names.includes(name) ? [] : resolveHere(name)));
  return recordsTable('DNS records that the sites need', sites?.dns ?? []);
}

function recordsTable(heading: string, dns: readonly DnsFinding[]): string[] {
  const records = dns.flatMap((finding) => finding.records);
  return records.length > 0 ? [`${heading}:\n${table(records)}`] : [];
}

function table(rows: readonly string[][]): string {
  return align(rows).replace(/^/gm, '  ');
}

function stateOf(certificates: readonly CertificateHealth[]): string {
  const count = (...states: CertificateHealth['state'][]): number =>
    certificates.filter(({ state }) => states.includes(state)).length;
  const usable = count('valid', 'ending');
  if (usable === 0) return count('missing', 'expired') > 0 ? 'no valid certificate yet' : 'certificate unknown';
  return usable === certificates.length ? 'ok' : `certificate on ${usable} of ${certificates.length} proxies`;
}
