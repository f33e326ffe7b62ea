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
import { stack } from '../schema/stack';
import { availabilityOf } from '../stacks/availability';
import { composeOf, type LoadCompose, type StackCompose } from '../stacks/files';
import { certificatesIn } from './own-certificate';
import { type Model, type Models, servedUrls } from './routes';
import {
  emailProblems,
  nameProblems,
  privateAddressWarnings,
  rateLimitWarnings,
  takenPorts,
  usesLetsEncrypt,
} from './rules';
import { readSites } from './sites';

/** The proxies of an environment, besides their stack. */
export interface HttpsSettings extends Pick<HttpsEntry, 'addresses'> {
  /** Names of their nodes. */
  nodes: string[];
  /** Set if there is no `https.nodes`, and more nodes could run a proxy than get one. */
  defaultChoice?: ProxyChoice;
  /** True if a site uses the internal authority. */
  hasAuthority: boolean;
  /** True if a site uses Let's Encrypt. */
  usesLetsEncrypt: boolean;
  /** TCP ports that the proxies have on their nodes. */
  ports: number[];
  /** The port at which clients reach the sites, unless it is 443. */
  clientPort?: number;
  /** By stack and service, the URLs that the service is behind. */
  served: ReadonlyMap<string, Record<string, string[]>>;
  /** Names of the stacks behind the sites that are in maintenance. */
  stacksInMaintenance: string[];
}

export interface DeclaredHttps<File> {
  environment: File;
  /** Also returns the generated compose file. */
  load: LoadCompose;
  /** Undefined without sites. */
  https?: HttpsSettings;
  problems: Problem[];
  warnings: Problem[];
}

/** Stands for the path of the proxies' compose file, also in messages. */
const GENERATED = '(generated from https)';

/** The environment replaces these contents by the outputs of the authority's key pair. */
const AUTHORITY = { [FILES.rootCertificate]: 'to come', [FILES.rootKey]: 'to come' };

const DEFAULT_PROXIES = 3;

export function declareHttps<File extends EnvironmentFile>(file: File, load: LoadCompose): DeclaredHttps<File> {
  const { https } = file;
  if (!https || Object.keys(https.sites).length === 0) return { environment: file, load, problems: [], warnings: [] };
  const models = modelsOf(file, load);
  const { sites, secrets, ...found } = readSites(https, models);
  const { directory = LETS_ENCRYPT, certificateAuthority: given } = https.acme;
  const certificateAuthority = given && certificatesIn(given)?.join('');
  const acme = { directory, email: https.email, certificateAuthority };
  const { chosen: nodes, passedOver } = proxyNodes(file, https);
  const proxies: Proxies = {
    image: https.image,
    hasAuthority: sites.some(({ issuer }) => issuer === 'internal'),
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
  const text = proxyCompose(proxies);
  const closed = sites.filter(({ maintenance }) => maintenance !== undefined);
  const hasAuthority = sites.some(({ issuer }) => issuer === 'internal');
  return {
    environment: withProxies(file, nodes, { ...secrets, ...(hasAuthority && AUTHORITY) }),
    load: (places) => (places === GENERATED ? { files: { text, file: GENERATED, layers: [] } } : load(places)),
    https: {
      hasAuthority,
      usesLetsEncrypt: usesLetsEncrypt(proxies),
      nodes,
      ...(passedOver.length > 0 && { defaultChoice: { chosen: nodes, passedOver } }),
      addresses: https.addresses,
      ports: publishedPorts(proxies),
      clientPort,
      served: servedUrls(sites, models, clientPort),
      stacksInMaintenance: [...servedUrls(closed, models).keys()],
    },
    problems,
    warnings,
  };
}

function shiftedHttpsPort({ machines }: EnvironmentFile): number | undefined {
  if (machines.kind !== 'containers' || machines.portOffset === 0) return undefined;
  return HTTPS_PORT + machines.portOffset;
}

function modelsOf({ stacks, images }: EnvironmentFile, load: LoadCompose): Models {
  return new Map(
    Object.entries(stacks).map(([name, entry]): [string, Model] => {
      const read = composeOf(name, entry, { load, images });
      if ('failure' in read || !read.parsed.model) return [name, 'invalid'];
      return [name, read.parsed.isUnknown || hasUnknownNetworks(read) ? 'unknown' : read.parsed.model];
    }),
  );
}

/** True if outputs in a compose object decide which networks the proxies would have to join. */
function hasUnknownNetworks({ compose: { given = [] }, parsed }: StackCompose): boolean {
  const places = parsed.dependents(given.map(({ name }) => name));
  return places.some(([section = 'networks', , key = 'name']) => section === 'networks' && key === 'name');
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
    // Its gateways join the networks of other stacks, and so is deployed after these and removed before them.
    stacks: { ...stacks, [HTTPS_STACK]: { ...stack.parse({ compose: GENERATED }), secrets } },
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
