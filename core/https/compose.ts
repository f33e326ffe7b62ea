/** Generates the compose file of the proxies. */
import { mapValues } from '../records';
import { caddyConfiguration, GRACE_SECONDS, relayConfiguration } from './caddy';
import readyScript from './ready.sh';
import { routeLabels } from './route-labels';
import serveScript from './serve.sh';
import {
  FILES,
  loginsOf,
  namesIssuedBy,
  PROXY_LABEL,
  PROXY_SERVICE,
  PROXY_VOLUME,
  type Proxies,
  publishedPorts,
} from './sites';
import startScript from './start.sh';

/**
 * Seconds from when a proxy serves until the next one stops. It gets the certificates of new sites in this time: a
 * challenge would fail if it reached the next proxy while that restarts.
 */
const PAUSE_SECONDS = { signing: 2, ordering: 10 };

/**
 * Seconds in which a proxy that has to stop takes no new connections, so that its last clients can send their requests.
 * Its host gives up on it after three seconds without an answer to ARP, which it doesn't give meanwhile.
 */
const HANDSHAKE_SECONDS = 2;

/** Returns the text of the compose file. The contents of its secrets have to be given with it. */
export function proxyCompose(proxies: Proxies): string {
  const configs = configsOf(proxies);
  const secrets = secretsOf(proxies);
  const joined = [...new Set(proxies.sites.flatMap(({ routes }) => routes.map(({ network }) => network)))].sort();
  const placement = { constraints: [`node.labels.${PROXY_LABEL.key} == ${PROXY_LABEL.value}`] };
  const pause = sharesChallenges(proxies) ? PAUSE_SECONDS.ordering : PAUSE_SECONDS.signing;
  const caddy = {
    image: proxies.image,
    entrypoint: ['sh', `/${FILES.start}`],
    configs: Object.keys(configs),
    secrets: secrets.map((source) => ({ source, mode: 0o400 })),
    read_only: true,
    cap_drop: ['ALL'],
    cap_add: ['NET_BIND_SERVICE'],
  };
  const compose = {
    services: {
      // A proxy has to stop before its successor can have its ports. So Caddy tries the configuration first, on each
      // node, which also pulls the image while the old proxy still runs.
      check: {
        ...caddy,
        command: ['validate'],
        volumes: [{ type: 'tmpfs', target: '/data' }],
        deploy: { mode: 'global-job', placement, restart_policy: { condition: 'none' } },
      },
      [PROXY_SERVICE]: {
        ...caddy,
        command: ['run'],
        environment: { HANDSHAKE_SECONDS: String(HANDSHAKE_SECONDS) },
        // For a route in the container, see serve.sh. The image's documentation grants it too.
        cap_add: [...caddy.cap_add, 'NET_ADMIN'],
        depends_on: { check: { condition: 'service_completed_successfully' } },
        labels: routeLabels(proxies.sites),
        // The routing mesh would replace the client's address.
        ports: publishedPorts(proxies).map((port) => ({ target: port, published: port, mode: 'host' })),
        networks: ['default', ...joined.map(networkKey)],
        // The proxy is on the networks of several stacks, and must not be a router between them.
        sysctls: { 'net.ipv4.ip_forward': '0' },
        volumes: [`${PROXY_VOLUME}:/data`],
        healthcheck: { test: ['CMD', 'sh', `/${FILES.ready}`], interval: '1s', timeout: '10m' },
        stop_grace_period: `${HANDSHAKE_SECONDS + GRACE_SECONDS + 2}s`,
        deploy: {
          mode: 'global',
          placement,
          restart_policy: { delay: '1s' },
          update_config: { parallelism: 1, order: 'stop-first', delay: `${pause}s`, monitor: '2s' },
        },
      },
    },
    networks: Object.fromEntries(joined.map((name) => [networkKey(name), { name, external: true }])),
    volumes: { [PROXY_VOLUME]: {} },
    configs: mapValues(configs, (content) => ({ content })),
    secrets: Object.fromEntries(secrets.map((name) => [name, {}])),
  };
  // In a compose file, a single dollar sign starts a variable.
  return JSON.stringify(compose, undefined, 1).replaceAll('$', '$$$$');
}

/** The prefix keeps it apart from `default`, the proxies' own network. */
function networkKey(name: string): string {
  return `to-${name}`;
}

function configsOf(proxies: Proxies): Record<string, string> {
  const { certificateAuthority } = proxies.acme;
  const chains = proxies.sites.flatMap((site) => (site.chain === undefined ? [] : [[FILES.chain(site), site.chain]]));
  return {
    [FILES.start]: startScript,
    [FILES.serve]: serveScript,
    [FILES.ready]: readyScript,
    [FILES.configuration]: JSON.stringify(caddyConfiguration(proxies)),
    ...(sharesChallenges(proxies) && { [FILES.relay]: JSON.stringify(relayConfiguration(proxies)) }),
    ...(certificateAuthority !== undefined && { [FILES.acmeAuthority]: certificateAuthority }),
    ...(Object.fromEntries(chains) as Record<string, string>),
  };
}

function secretsOf({ sites }: Proxies): string[] {
  return [
    ...(namesIssuedBy('internal', sites).length > 0 ? [FILES.rootCertificate, FILES.rootKey] : []),
    ...sites.filter(({ issuer }) => issuer === 'own').map(FILES.key),
    ...loginsOf(sites).map(({ number }) => FILES.password(number)),
  ];
}

function sharesChallenges({ areSeveral, sites }: Proxies): boolean {
  return areSeveral && namesIssuedBy('acme', sites).length > 0;
}
