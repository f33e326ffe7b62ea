/**
 * Generates the compose files of the stack `https`, and of the stacks with the routes of applications. They have three
 * kinds of service, each with one task on each proxy's node:
 * - the proxy, only in the stack `https`, which has the ports and the certificates;
 * - a gateway for each network of the sites' services, which passes the proxy's requests on;
 * - `routes`, which writes the stack's sites into a volume that the proxy reads (its "part").
 */
import { mapValues } from '../records';
import { caddyTemplate, relayTemplate } from './caddy';
import { gatewayConfiguration, gatewayName, gatewayNetworks, gatewaySocket, SOCKETS_FOLDER } from './gateway';
import gatewayScript from './gateway.sh';
import { partOf } from './part';
import partsScript from './parts.sh';
import readyScript from './ready.sh';
import { routeLabels } from './route-labels';
import routesScript from './routes.sh';
import serveScript from './serve.sh';
import {
  FILES,
  HTTPS_STACK,
  loginsOf,
  PROXY_LABEL,
  PROXY_SERVICE,
  PROXY_VOLUMES,
  type Proxies,
  publishedPorts,
  ROUTES_SERVICE,
  type Site,
} from './sites';
import { STOP_GRACE_PERIOD, WITHDRAWAL_SECONDS } from './stopping';

/**
 * Seconds from when a proxy serves until the next one stops. It gets its missing certificates in this time: a challenge
 * would fail if it reached the next proxy while that restarts.
 */
const PAUSE_SECONDS = 10;

/**
 * A volume in memory, shared by the containers on a node. So keys and hashes of passwords are on no disk, and nothing
 * outdated survives a reboot.
 */
const IN_MEMORY = { driver_opts: { type: 'tmpfs', device: 'tmpfs', o: 'mode=0700' } };

const MOUNTS = {
  certificates: `${PROXY_VOLUMES.certificates}:/data`,
  routes: `${PROXY_VOLUMES.routes}:/routes`,
  gateways: `${PROXY_VOLUMES.gateways}:${SOCKETS_FOLDER}`,
};

/**
 * A writable /data for the read-only containers beside the proxy. Caddy writes there even if it gets no certificate.
 */
const SCRATCH = { type: 'tmpfs', target: '/data' };

/** Caddy's binary has this file capability in the image, and doesn't start if the container lacks it. */
const NEEDED_BY_CADDY = 'NET_BIND_SERVICE';

/**
 * Tells swarm when a task is ready, and never ends one. A check also fails if Docker can't start it, as on a full disk or
 * an overloaded node, so `retries` is the highest number that swarm stores. A task that never gets ready fails its release
 * at the time limit. ready.sh explains the timeout of 100 days.
 */
const READINESS_CHECK = {
  test: ['CMD', 'sh', `/${FILES.ready}`],
  interval: '1s',
  timeout: '2400h',
  retries: 2 ** 31 - 1,
};

const HEALTHY = { condition: 'service_healthy' };

type Routing = Pick<Proxies, 'image' | 'sites'>;

/** The files that the service `routes` copies into the folder of its part. */
interface Delivery {
  /** Contents of configs, by name. */
  files: Record<string, string>;
  /** Names of secrets. */
  keys: string[];
}

/** A compose file, with the contents of its configs by name. */
interface Compose {
  services: Record<string, object>;
  networks: Record<string, object>;
  volumes: Record<string, object>;
  configs: Record<string, string>;
  secrets: Record<string, object>;
}

/** Returns the text of the compose file of the stack `https`. The contents of its secrets have to be given with it. */
export function proxyCompose(proxies: Proxies): string {
  const routing = routingOf(HTTPS_STACK, proxies, templateOf(proxies));
  return textOf({
    ...routing,
    services: { ...routing.services, [PROXY_SERVICE]: proxyService(proxies) },
    volumes: {
      [PROXY_VOLUMES.certificates]: {},
      [PROXY_VOLUMES.routes]: IN_MEMORY,
      [PROXY_VOLUMES.gateways]: IN_MEMORY,
    },
    configs: { [FILES.serve]: serveScript, ...routing.configs },
  });
}

/** Returns the compose file of an application's routes and gateways, which use the proxies of the environment. */
export function routesCompose(stack: string, routing: Routing): string {
  // Not external: on a new node, this stack's containers may be the first, and have to create the same volumes.
  const shared = [PROXY_VOLUMES.routes, PROXY_VOLUMES.gateways].map(
    (key) => [key, { name: `${HTTPS_STACK}_${key}`, ...IN_MEMORY }] as const,
  );
  return textOf({ ...routingOf(stack, routing), volumes: Object.fromEntries(shared) });
}

function textOf(compose: Compose): string {
  const configs = mapValues(compose.configs, (content) => ({ content }));
  // In a compose file, a single dollar sign starts a variable.
  return JSON.stringify({ ...compose, configs }, undefined, 1).replaceAll('$', '$$$$');
}

/** Returns the services that bring a stack's sites to the proxies. @param template only the stack `https` has one */
function routingOf(stack: string, routing: Routing, template?: Delivery): Omit<Compose, 'volumes'> {
  const { image, sites } = routing;
  const networks = gatewayNetworks(sites);
  const gateways = networks.map(
    (network) => [gatewayName(stack, network), gatewayService(stack, image, network)] as const,
  );
  const chains = sites.flatMap((site) => (site.chain === undefined ? [] : [[FILES.chain(site), site.chain] as const]));
  const delivery: Delivery = {
    files: { ...template?.files, [FILES.part]: partOf(stack, sites), ...Object.fromEntries(chains) },
    keys: [...(template?.keys ?? []), ...sites.filter(({ issuer }) => issuer === 'own').map(FILES.key)],
  };
  return {
    services: { ...Object.fromEntries(gateways), [ROUTES_SERVICE]: routesService(stack, routing, delivery) },
    networks: Object.fromEntries(networks.map((name) => [networkKey(name), { name, external: true }])),
    configs: {
      [FILES.routes]: routesScript,
      [FILES.parts]: partsScript,
      [FILES.ready]: readyScript,
      ...(networks.length > 0 && {
        [FILES.gateway]: gatewayScript,
        [FILES.gatewayConfiguration]: JSON.stringify(gatewayConfiguration()),
      }),
      ...delivery.files,
    },
    secrets: Object.fromEntries([...delivery.keys, ...passwordsOf(sites)].map((name) => [name, {}])),
  };
}

/** Returns what all three kinds of service have. @param update how their tasks are replaced */
function serviceRunning(script: string, image: string, update: object): object {
  return {
    image,
    entrypoint: ['sh', `/${script}`],
    read_only: true,
    cap_drop: ['ALL'],
    cap_add: [NEEDED_BY_CADDY],
    healthcheck: READINESS_CHECK,
    stop_grace_period: STOP_GRACE_PERIOD,
    deploy: {
      mode: 'global',
      placement: { constraints: [`node.labels.${PROXY_LABEL.key} == ${PROXY_LABEL.value}`] },
      restart_policy: { delay: '1s' },
      update_config: { monitor: '2s', ...update },
    },
  };
}

function gatewayService(stack: string, image: string, network: string): object {
  return {
    ...serviceRunning(FILES.gateway, image, { parallelism: 0, order: 'start-first' }),
    command: [gatewaySocket(stack, network)],
    configs: [FILES.gateway, FILES.gatewayConfiguration, FILES.ready],
    networks: [networkKey(network)],
    volumes: [MOUNTS.gateways, SCRATCH],
  };
}

function routesService(stack: string, { image, sites }: Routing, { files, keys }: Delivery): object {
  const inFolder = (source: string): object => ({ source, target: `/files/${source}`, mode: 0o400 });
  const gateways = gatewayNetworks(sites).map((network) => [gatewayName(stack, network), HEALTHY] as const);
  return {
    // One at a time: each new task makes its proxy reload, and clients with several addresses should find another proxy
    // that takes connections. Start-first: a stopping container withdraws its sites, so its successor has to run
    // before.
    ...serviceRunning(FILES.routes, image, { parallelism: 1, order: 'start-first' }),
    command: [stack, String(WITHDRAWAL_SECONDS)],
    depends_on: Object.fromEntries(gateways),
    labels: routeLabels(sites),
    configs: [FILES.routes, FILES.parts, FILES.ready, ...Object.keys(files).map(inFolder)],
    secrets: [...keys.map(inFolder), ...passwordsOf(sites).map((source) => ({ source, mode: 0o400 }))],
    volumes: [MOUNTS.routes, SCRATCH],
  };
}

/** Returns the proxies' service. It must not depend on the sites, or a change of a site would restart the proxies. */
function proxyService(proxies: Proxies): object {
  const update = { parallelism: 1, order: 'stop-first', delay: `${PAUSE_SECONDS}s` };
  return {
    ...serviceRunning(FILES.serve, proxies.image, update),
    // A proxy has to stop before its successor can have its ports. So `routes`, which has the same image, is updated
    // first: it pulls and tries a new image while the old proxy still serves.
    depends_on: { [ROUTES_SERVICE]: HEALTHY },
    // This variable makes a change of the ACME server restart the proxies. After a mere reload, Caddy would go on
    // serving the certificates of the former server, such as a staging server.
    environment: { ACME_DIRECTORY: proxies.acme.directory },
    // NET_ADMIN lets serve.sh change the container's routing table. The image's documentation grants it too.
    cap_add: [NEEDED_BY_CADDY, 'NET_ADMIN'],
    configs: [FILES.serve, FILES.parts, FILES.ready],
    // In mode host, as the routing mesh would replace the client's address.
    ports: publishedPorts(proxies).map((port) => ({ target: port, published: port, mode: 'host' })),
    volumes: [MOUNTS.certificates, MOUNTS.routes, MOUNTS.gateways],
  };
}

/** Returns a network's key in the compose file. The prefix keeps it apart from `default`, the proxies' own network. */
function networkKey(name: string): string {
  return `to-${name}`;
}

/** Returns the templates of Caddy's configuration, and the files that they name. */
function templateOf(proxies: Proxies): Delivery {
  const { areSeveral, http, acme, hasAuthority } = proxies;
  return {
    files: {
      [FILES.configuration]: caddyTemplate(proxies),
      ...(areSeveral && http && { [FILES.relay]: relayTemplate(proxies) }),
      ...(acme.certificateAuthority !== undefined && { [FILES.acmeAuthority]: acme.certificateAuthority }),
    },
    keys: hasAuthority ? [FILES.rootCertificate, FILES.rootKey] : [],
  };
}

function passwordsOf(sites: readonly Site[]): string[] {
  return loginsOf(sites).map(({ number }) => FILES.password(number));
}
