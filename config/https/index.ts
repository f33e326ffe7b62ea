/** Turns the key `https` into ordinary settings: a stack, labels of nodes, a volume to back up, and open ports. */
import { proxyCompose } from '../../core/https/compose';
import {
  FILES,
  HTTPS_PORT,
  HTTPS_STACK,
  PROXY_LABEL,
  PROXY_VOLUMES,
  type Proxies,
  publishedPorts,
} from '../../core/https/sites';
import type { Problem } from '../../core/problem';
import type { ProxyChoice } from '../../core/state/edit';
import { compareNames } from '../../core/swarm/nodes';
import { hintAt } from '../../core/text/suggest';
import type { EnvironmentFile } from '../schema';
import { type HttpsEntry, LETS_ENCRYPT } from '../schema/https';
import { availabilityOf } from '../stacks/availability';
import type { LoadCompose } from '../stacks/files';
import { type ProxySettings } from '../swarm-settings';
import { needsProxies } from './needs-proxies';
import { certificatesIn } from './own-certificate';
import {
  emailProblems,
  nameProblems,
  privateAddressWarnings,
  rateLimitWarnings,
  takenPorts,
  usesLetsEncrypt,
} from './rules';
import {
  type DeclaredSites,
  describeSites,
  generatedStack,
  modelsOf,
  type SiteSettings,
  withGeneratedFile,
} from './site-settings';
import { readSites } from './sites';

/** The proxies of an environment, besides their stack. */
export interface HttpsSettings extends SiteSettings, ProxySettings, Pick<HttpsEntry, 'addresses'> {
  /** Names of their nodes. */
  nodes: string[];
  /** Set if there is no `https.nodes`, and more nodes could run a proxy than get one. */
  defaultChoice?: ProxyChoice;
  /** TCP ports that the proxies have on their nodes. */
  ports: number[];
}

/** The environment replaces these contents by the outputs of the authority's key pair. */
const AUTHORITY = { [FILES.rootCertificate]: 'to come', [FILES.rootKey]: 'to come' };

const DEFAULT_PROXIES = 3;

export function declareHttps<File extends EnvironmentFile>(
  file: File,
  load: LoadCompose,
): DeclaredSites<File, HttpsSettings> {
  const { https } = file;
  if (!https || !needsProxies(https, file)) return { environment: file, load, problems: [], warnings: [] };
  const models = modelsOf(file, load);
  const { sites, secrets, ...found } = readSites(https, models);
  const { directory = LETS_ENCRYPT, certificateAuthority: given } = https.acme;
  const certificateAuthority = given && certificatesIn(given)?.join('');
  const acme = { directory, email: https.email, certificateAuthority };
  const { chosen: nodes, passedOver } = proxyNodes(file, https);
  // A guest can't create the authority later.
  const hasAuthority = file.guests === true || [https, ...sites].some(({ issuer }) => issuer === 'internal');
  const proxies: Proxies = {
    image: https.image,
    hasAuthority,
    areSeveral: nodes.length > 1,
    http: https.http,
    trustedProxies: https.trustedProxies?.toSorted() ?? [],
    sites,
    acme,
  };
  const problems = [
    ...found.problems,
    ...nameProblems(proxies),
    ...emailProblems(proxies),
    ...takenPorts(proxies, models),
    ...nodeProblems(file, nodes),
  ];
  if (given !== undefined && certificateAuthority === undefined) {
    problems.push({ path: 'https.acme.certificateAuthority', message: 'must be a certificate in PEM format' });
  }
  if (Object.hasOwn(file.stacks, HTTPS_STACK)) {
    problems.push({ path: `stacks.${HTTPS_STACK}`, message: 'is the name of the proxies’ stack; choose another one' });
  }
  const warnings = [
    ...found.warnings,
    ...rateLimitWarnings(proxies, nodes.length),
    ...privateAddressWarnings(file, proxies, nodes),
  ];
  if (problems.length > 0 || [...models.values()].includes('invalid')) {
    return { environment: file, load, problems, warnings };
  }
  const clientPort = shiftedHttpsPort(file);
  return {
    environment: withProxies(file, nodes, { ...secrets, ...(hasAuthority && AUTHORITY) }),
    load: withGeneratedFile(load, proxyCompose(proxies)),
    https: {
      ...describeSites(sites, models, clientPort),
      stack: HTTPS_STACK,
      image: https.image,
      issuer: https.issuer,
      http: https.http,
      directory,
      count: nodes.length,
      hasAuthority,
      usesLetsEncrypt: usesLetsEncrypt(proxies),
      nodes,
      ...(passedOver.length > 0 && { defaultChoice: { chosen: nodes, passedOver } }),
      addresses: https.addresses,
      ports: publishedPorts(proxies),
      clientPort,
    },
    problems,
    warnings,
  };
}

function shiftedHttpsPort({ machines }: EnvironmentFile): number | undefined {
  if (machines.kind !== 'containers' || machines.portOffset === 0) return undefined;
  return HTTPS_PORT + machines.portOffset;
}

/** DNS points at these nodes, so the default depends on neither roles nor a node's own, passing availability. */
function proxyNodes(file: EnvironmentFile, { nodes }: HttpsEntry): ProxyChoice {
  if (nodes) return { chosen: [...new Set(nodes)].sort(compareNames), passedOver: [] };
  const usable = file.nodes.filter((node) => node.availability === 'active' || !isDrainedManager(file, node));
  const names = usable.map(({ name }) => name).sort(compareNames);
  return { chosen: names.slice(0, DEFAULT_PROXIES), passedOver: names.slice(DEFAULT_PROXIES) };
}

function isDrainedManager(file: EnvironmentFile, node: EnvironmentFile['nodes'][number]): boolean {
  return availabilityOf(file, { ...node, availability: undefined }) === 'drain';
}

function nodeProblems(file: EnvironmentFile, chosen: readonly string[]): Problem[] {
  const names = file.nodes.map(({ name }) => name);
  const messages = chosen.flatMap((name) => {
    const node = file.nodes.find((one) => one.name === name);
    if (!node) return [`there is no node ${name} (${hintAt(name, names)})`];
    const isDrained = node.availability === undefined && isDrainedManager(file, node);
    return isDrained ? [`${name} runs no tasks, because of membership.drainManagers; name a worker`] : [];
  });
  return messages.map((message) => ({ path: 'https.nodes', message }));
}

function withProxies<File extends EnvironmentFile>(
  file: File,
  proxies: readonly string[],
  secrets: EnvironmentFile['stacks'][string]['secrets'],
): File {
  const { stacks, nodes, volumes, backup } = file;
  const disposable = Object.values(PROXY_VOLUMES).map((key) => [`${HTTPS_STACK}_${key}`, 'disposable'] as const);
  const certificates = `${HTTPS_STACK}_${PROXY_VOLUMES.certificates}`;
  return {
    ...file,
    stacks: { ...stacks, [HTTPS_STACK]: generatedStack(secrets) },
    nodes: nodes.map((node) =>
      proxies.includes(node.name)
        ? { ...node, labels: { ...node.labels, [PROXY_LABEL.key]: PROXY_LABEL.value } }
        : node,
    ),
    // A proxy on another node orders its own certificates, so no volume must keep a node in the swarm.
    volumes: { ...Object.fromEntries(disposable), ...volumes },
    // A pause would stop all sites, and Caddy only writes when it gets a certificate.
    backup: backup && { ...backup, volumes: { [certificates]: { pause: false }, ...backup.volumes } },
  };
}
