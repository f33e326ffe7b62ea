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
  /** Names of the nodes that run a proxy. */
  nodes: string[];
  /** Set if there is no `https.nodes`, and more nodes could run a proxy than get one. */
  defaultChoice?: ProxyChoice;
  /** TCP ports that the proxies have on their nodes. */
  ports: number[];
}

/**
 * Placeholders for the secrets of the internal certificate authority. The component `Environment` replaces them by the
 * outputs of the authority's key pair.
 */
const AUTHORITY_PLACEHOLDERS = { [FILES.rootCertificate]: 'to come', [FILES.rootKey]: 'to come' };

const DEFAULT_PROXIES = 3;

/**
 * Returns the settings with the proxies' stack, and a loader that also has its generated compose file. Both stay
 * unchanged if the environment needs no proxies, or if `https` or a compose file has a problem.
 */
export function declareHttps<File extends EnvironmentFile>(
  file: File,
  load: LoadCompose,
): DeclaredSites<File, HttpsSettings> {
  const { https } = file;
  if (!https || !needsProxies(https, file)) return { environment: file, load, problems: [], warnings: [] };
  const models = modelsOf(file, load);
  const { sites, secrets, ...ofSites } = readSites(https, models);
  const { directory = LETS_ENCRYPT, certificateAuthority: acmeAuthorityText } = https.acme;
  const certificateAuthority = acmeAuthorityText && certificatesIn(acmeAuthorityText)?.join('');
  const acme = { directory, email: https.email, certificateAuthority };
  const { chosen: nodes, passedOver } = proxyNodes(file, https);
  // An environment that takes guests always gets the internal authority, as a guest can't create it later.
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
    ...ofSites.problems,
    ...nameProblems(proxies),
    ...emailProblems(proxies),
    ...takenPorts(proxies, models),
    ...nodeProblems(file, nodes),
  ];
  if (acmeAuthorityText !== undefined && certificateAuthority === undefined) {
    problems.push({ path: 'https.acme.certificateAuthority', message: 'must be a certificate in PEM format' });
  }
  if (Object.hasOwn(file.stacks, HTTPS_STACK)) {
    problems.push({ path: `stacks.${HTTPS_STACK}`, message: 'is the name of the proxies’ stack; choose another one' });
  }
  const warnings = [
    ...ofSites.warnings,
    ...rateLimitWarnings(proxies, nodes.length),
    ...privateAddressWarnings(file, proxies, nodes),
  ];
  if (problems.length > 0 || [...models.values()].includes('invalid')) {
    return { environment: file, load, problems, warnings };
  }
  const clientPort = shiftedHttpsPort(file);
  return {
    environment: withProxies(file, nodes, { ...secrets, ...(hasAuthority && AUTHORITY_PLACEHOLDERS) }),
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

/** Returns the port at which clients reach the sites of container machines: 8443 with `portOffset: 8000`. */
function shiftedHttpsPort({ machines }: EnvironmentFile): number | undefined {
  if (machines.kind !== 'containers' || machines.portOffset === 0) return undefined;
  return HTTPS_PORT + machines.portOffset;
}

/**
 * Returns the nodes of `https.nodes`, or by default the first three by name, without the managers that
 * `membership.drainManagers` drains. DNS points at these nodes, so the default ignores a node's own `drain` or `pause`,
 * which is temporary, and doesn't prefer a role.
 */
function proxyNodes(file: EnvironmentFile, { nodes }: HttpsEntry): ProxyChoice {
  if (nodes) return { chosen: [...new Set(nodes)].sort(compareNames), passedOver: [] };
  const usable = file.nodes.filter((node) => node.availability === 'active' || !isDrainedManager(file, node));
  const names = usable.map(({ name }) => name).sort(compareNames);
  return { chosen: names.slice(0, DEFAULT_PROXIES), passedOver: names.slice(DEFAULT_PROXIES) };
}

/** True if `membership.drainManagers` applies to the node, whatever its own `availability` says. */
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

/** Adds the proxies' stack, the label of their nodes, and the defaults for their volumes. */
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
    // The volumes are disposable, so that they keep no node in the swarm: a new proxy orders its own certificates.
    volumes: { ...Object.fromEntries(disposable), ...volumes },
    // Certificates are saved without a pause, which would stop all sites. Caddy only writes when it gets a certificate.
    backup: backup && { ...backup, volumes: { [certificates]: { pause: false }, ...backup.volumes } },
  };
}
