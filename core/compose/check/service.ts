import { isIP } from 'node:net';
import { isImageReference, withLowercaseName } from '../image';
import type { ServiceModel } from '../model';
import { parseDuration } from '../units';
import type { Cursor } from '../yaml/cursor';

/** The minimum of swarm in nanoseconds (swarmkit controlapi). A smaller value was most likely meant in another unit. */
const LEAST_HEALTHCHECK = 1_000_000n;

/** Reports what swarm's managers would refuse at deployment (swarmkit controlapi), so that the preview shows it. */
export function checkService(at: Cursor, service: ServiceModel): void {
  if (service.image !== '' && !isImageReference(service.image)) {
    const { quoted } = at.at('image');
    const hasCapitals = isImageReference(withLowercaseName(service.image));
    const cause = hasCapitals ? ': image names are lowercase, such as ghcr.io/owner/app' : '';
    at.at('image').report(`${quoted} is not an image reference${cause}`);
  }
  checkPorts(at.at('ports'), service);
  checkLinks(at.at('links'));
  checkTargets(at.at('configs'), service.configs);
  checkTargets(at.at('secrets'), service.secrets);
  checkHealthcheck(at.at('healthcheck'), service);
  const update = at.at('deploy').at('update_config');
  if (service.deploy.mode.endsWith('-job') && update.present)
    update.report('swarm does not update jobs; remove the key');
  for (const address of service.dns) if (isIP(address) === 0) at.at('dns').report(`${address} is not an address`);
}

/** Ports in mode ingress need a virtual IP, which endpoint_mode dnsrr doesn't have. */
function checkPorts(at: Cursor, { ports, deploy }: ServiceModel): void {
  const ingress = ports.some((port) => port.mode === 'ingress');
  if (deploy.endpoint_mode === 'dnsrr' && ingress) at.report('with endpoint_mode dnsrr a port needs mode: host');
  const seen = new Set<string>();
  for (const { published, protocol } of ports) {
    const port = `${published ?? ''}/${protocol}`;
    if (published !== undefined && seen.has(port)) at.report(`${port} is published twice`);
    seen.add(port);
  }
}

/** Links are only needed for aliases: services find each other by name without them. */
function checkLinks(links: Cursor): void {
  for (const link of links.items()) {
    const [service = '', alias = service] = (link.text() ?? '').split(':');
    if (alias !== service)
      link.report(
        `swarm ignores links, so the name ${alias} does not exist; add it as an alias of ${service} under networks`,
      );
  }
}

function checkTargets(at: Cursor, files: readonly { target: string }[]): void {
  const seen = new Set<string>();
  for (const { target } of files) {
    if (seen.has(target)) at.report(`two entries have the target ${target}`);
    seen.add(target);
  }
}

function checkHealthcheck(at: Cursor, { healthcheck }: ServiceModel): void {
  for (const key of ['interval', 'timeout', 'start_period', 'start_interval'] as const) {
    const duration = parseDuration(healthcheck?.[key] ?? '0s') ?? 0n;
    if (duration !== 0n && duration < LEAST_HEALTHCHECK) at.at(key).report('must be at least 1ms');
  }
}
