/** Generates the compose file of the stack `https`. Each of its services has one task on each proxy's node. */
import { mapValues } from '../records';
import { caddyConfiguration, relayConfiguration } from './caddy';
import { gatewayConfiguration, gatewayName, gatewayNetworks, gatewaySocket, SOCKETS_FOLDER } from './gateway';
import gatewayScript from './gateway.sh';
import readyScript from './ready.sh';
import { routeLabels } from './route-labels';
import routesScript from './routes.sh';
import serveScript from './serve.sh';
import {
  FILES,
  loginsOf,
  namesIssuedBy,
  PROXY_LABEL,
  PROXY_SERVICE,
  PROXY_VOLUMES,
  type Proxies,
  publishedPorts,
  ROUTES_SERVICE,
} from './sites';
import { STOP_GRACE_PERIOD } from './stopping';

/**
 * Seconds from when a proxy serves until the next one stops. It gets its missing certificates in this time: a challenge
 * would fail if it reached the next proxy while that restarts.
 */
const PAUSE_SECONDS = 10;

/** Shared by the containers on a node. Keys and hashes of passwords are on no disk, and nothing outdated survives a reboot. */
const IN_MEMORY = { driver_opts: { type: 'tmpfs', device: 'tmpfs', o: 'mode=0700' } };

const MOUNTS = {
  certificates: `${PROXY_VOLUMES.certificates}:/data`,
  routes: `${PROXY_VOLUMES.routes}:/routes`,
  gateways: `${PROXY_VOLUMES.gateways}:${SOCKETS_FOLDER}`,
};

/** Caddy writes there even if it gets no certificate. */
const SCRATCH = { type: 'tmpfs', target: '/data' };

/** The image's program has this capability in its file, and doesn't start without it. */
const NEEDED_BY_CADDY = 'NET_BIND_SERVICE';

const HEALTHY = { condition: 'service_healthy' };

/** Returns the text of the compose file. The contents of its secrets have to be given with it. */
export function proxyCompose(proxies: Proxies): string {
  const networks = gatewayNetworks(proxies.sites);
  const gateways = networks.map((network) => [gatewayName(network), gatewayService(proxies, network)] as const);
  const files = filesOf(proxies);
  const configs = {
    [FILES.serve]: serveScript,
    [FILES.routes]: routesScript,
    [FILES.ready]: readyScript,
    ...(networks.length > 0 && {
      [FILES.gateway]: gatewayScript,
      [FILES.gatewayConfiguration]: JSON.stringify(gatewayConfiguration()),
    }),
    ...files,
  };
  const compose = {
    services: {
      ...Object.fromEntries(gateways),
      [ROUTES_SERVICE]: routesService(proxies, Object.keys(files)),
      [PROXY_SERVICE]: proxyService(proxies),
    },
    networks: Object.fromEntries(networks.map((name) => [networkKey(name), { name, external: true }])),
    volumes: {
      [PROXY_VOLUMES.certificates]: {},
      [PROXY_VOLUMES.routes]: IN_MEMORY,
      [PROXY_VOLUMES.gateways]: IN_MEMORY,
    },
    configs: mapValues(configs, (content) => ({ content })),
    secrets: Object.fromEntries([...keysOf(proxies), ...passwordsOf(proxies)].map((name) => [name, {}])),
  };
  // In a compose file, a single dollar sign starts a variable.
  return JSON.stringify(compose, undefined, 1).replaceAll('$', '$$$$');
}

/** Returns the compose file of an application's routes and gateways, which use the proxies of the environment. */
export function routesCompose(stack: string, { image, sites }: Pick<Proxies, 'image' | 'sites'>): string {
  const routes = { image, labels: routeLabels(sites), environment: { STACK: stack } };
  return JSON.stringify({ services: { [ROUTES_SERVICE]: routes } });
}

/** Returns what all three kinds of service have. @param update how their tasks are replaced */
function serviceRunning(script: string, { image }: Proxies, update: object): object {
  return {
    image,
    entrypoint: ['sh', `/${script}`],
    read_only: true,
    cap_drop: ['ALL'],
    cap_add: [NEEDED_BY_CADDY],
    healthcheck: { test: ['CMD', 'sh', `/${FILES.ready}`], interval: '1s', timeout: '10m' },
    stop_grace_period: STOP_GRACE_PERIOD,
    deploy: {
      mode: 'global',
      placement: { constraints: [`node.labels.${PROXY_LABEL.key} == ${PROXY_LABEL.value}`] },
      restart_policy: { delay: '1s' },
      update_config: { monitor: '2s', ...update },
    },
  };
}

function gatewayService(proxies: Proxies, network: string): object {
  return {
    ...serviceRunning(FILES.gateway, proxies, { parallelism: 0, order: 'start-first' }),
    command: [gatewaySocket(network)],
    configs: [FILES.gateway, FILES.gatewayConfiguration, FILES.ready],
    networks: [networkKey(network)],
    volumes: [MOUNTS.gateways, SCRATCH],
  };
}

/** @param files names of the configs that belong to Caddy's configuration */
function routesService(proxies: Proxies, files: readonly string[]): object {
  const inFolder = (source: string): object => ({ source, target: `/files/${source}`, mode: 0o400 });
  const gateways = gatewayNetworks(proxies.sites).map((network) => [gatewayName(network), HEALTHY] as const);
  return {
    // One proxy reloads at a time, so that clients with several addresses find another that takes connections.
    ...serviceRunning(FILES.routes, proxies, { parallelism: 1, order: 'stop-first' }),
    depends_on: Object.fromEntries(gateways),
    labels: routeLabels(proxies.sites),
    configs: [FILES.routes, FILES.ready, ...files.map(inFolder)],
    secrets: [...keysOf(proxies).map(inFolder), ...passwordsOf(proxies).map((source) => ({ source, mode: 0o400 }))],
    volumes: [MOUNTS.routes, SCRATCH],
  };
}

/** Nothing here may depend on the sites. */
function proxyService(proxies: Proxies): object {
  const update = { parallelism: 1, order: 'stop-first', delay: `${PAUSE_SECONDS}s` };
  return {
    ...serviceRunning(FILES.serve, proxies, update),
    // A proxy has to stop before its successor can have its ports. So a new image is pulled and tried there first.
    depends_on: { [ROUTES_SERVICE]: HEALTHY },
    // After a reload, Caddy would go on serving the certificates of the former server, such as a staging server.
    environment: { ACME_DIRECTORY: proxies.acme.directory },
    // For a route in the container, see serve.sh. The image's documentation grants it too.
    cap_add: [NEEDED_BY_CADDY, 'NET_ADMIN'],
    configs: [FILES.serve, FILES.ready],
    // The routing mesh would replace the client's address.
    ports: publishedPorts(proxies).map((port) => ({ target: port, published: port, mode: 'host' })),
    volumes: [MOUNTS.certificates, MOUNTS.routes, MOUNTS.gateways],
  };
}

/** The prefix keeps it apart from `default`, the proxies' own network. */
function networkKey(name: string): string {
  return `to-${name}`;
}

/** Returns Caddy's configuration and the public files that it names. */
function filesOf(proxies: Proxies): Record<string, string> {
  const { sites, areSeveral, acme } = proxies;
  const chains = sites.flatMap((site) => (site.chain === undefined ? [] : [[FILES.chain(site), site.chain] as const]));
  const sharesChallenges = areSeveral && namesIssuedBy('acme', sites).length > 0;
  return {
    [FILES.configuration]: JSON.stringify(caddyConfiguration(proxies)),
    ...(sharesChallenges && { [FILES.relay]: JSON.stringify(relayConfiguration(proxies)) }),
    ...(acme.certificateAuthority !== undefined && { [FILES.acmeAuthority]: acme.certificateAuthority }),
    ...Object.fromEntries(chains),
  };
}

/** Lists the secrets that Caddy's configuration names as files. */
function keysOf({ sites }: Proxies): string[] {
  return [
    ...(namesIssuedBy('internal', sites).length > 0 ? [FILES.rootCertificate, FILES.rootKey] : []),
    ...sites.filter(({ issuer }) => issuer === 'own').map(FILES.key),
  ];
}

function passwordsOf({ sites }: Proxies): string[] {
  return loginsOf(sites).map(({ number }) => FILES.password(number));
}
