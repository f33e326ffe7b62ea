import { boundFolder } from '../../swarm/data/places';
import type { FileObjectModel, NetworkModel, StackModel, VolumeModel } from '../model';
import {
  CONFIG_KEYS,
  EXTERNAL_KEYS,
  IPAM_KEYS,
  IPAM_POOL_KEYS,
  NETWORK_KEYS,
  SECRET_KEYS,
  VOLUME_KEYS,
} from '../support/objects';
import { Cursor, compact, sorted } from '../yaml/cursor';
import { awaitedServices } from './depends-on';
import { HOST, HOST_NETWORK, isOnHostNetwork } from './networks';
import { readService } from './service';

/** Reads the services of a compose file, and its networks, volumes, configs and secrets. */
export function readModel(root: Cursor): StackModel {
  const awaited = awaitedServices(root.at('services'));
  const services = readSection(root, 'services', (service, name) => readService(service, awaited.has(name)));
  const usesDefault = Object.values(services).some((service) => Object.hasOwn(service.networks, 'default'));
  const declared = readSection(root, 'networks', readNetwork);
  const networks = usesDefault
    ? { default: readNetwork(new Cursor(root.source, ['networks', 'default'], null)), ...declared }
    : declared;
  const mounted = Object.values(services).flatMap(({ volumes }) => volumes.map(({ source }) => source));
  return {
    services,
    networks: sorted({ ...hostNetworkOf(root, declared), ...networks }),
    volumes: readSection(root, 'volumes', (volume, key) => readVolume(volume, mounted.includes(key))),
    configs: readSection(root, 'configs', (config) => readFileObject(config.support(CONFIG_KEYS))),
    secrets: readSection(root, 'secrets', (secret) => readFileObject(secret.support(SECRET_KEYS))),
  };
}

/** Returns the network that `network_mode: host` stands for, if a service has that. */
function hostNetworkOf(root: Cursor, declared: Record<string, NetworkModel>): Record<string, NetworkModel> {
  const services = root.at('services').records();
  if (!services.some(([, service]) => isOnHostNetwork(service))) return {};
  const { external, name = HOST } = declared[HOST] ?? HOST_NETWORK;
  if (!external || name !== HOST)
    root.at('networks').at(HOST).report('network_mode: host needs this key; rename the network');
  return { [HOST]: HOST_NETWORK };
}

/** Valid names of services (swarmkit controlapi), and of networks, volumes, configs and secrets (docker). */
const SERVICE_NAME = /^[a-z0-9](?:[\w-]*[a-z0-9])?$/i;
const OTHER_NAME = /^[a-z0-9._-]+$/i;

function readSection<T>(
  root: Cursor,
  name: string,
  read: (entry: Cursor, key: string) => T | undefined,
): Record<string, T> {
  const pattern = name === 'services' ? SERVICE_NAME : OTHER_NAME;
  const entries = root
    .at(name)
    .entries()
    .map(([key, entry]): [string, T | undefined] => {
      if (!pattern.test(key))
        entry.report('not a valid name; use letters, digits, - and _, with a letter or digit at both ends');
      return [key, read(entry, key)];
    });
  return sorted(Object.fromEntries(entries.filter((entry): entry is [string, T] => entry[1] !== undefined)));
}

function readNetwork(network: Cursor): NetworkModel {
  network.support(NETWORK_KEYS);
  const ipam = network.at('ipam').support(IPAM_KEYS);
  const pools = ipam
    .at('config')
    .items()
    .map((pool) => pool.support(IPAM_POOL_KEYS).at('subnet').text());
  const config = pools.filter((subnet): subnet is string => subnet !== undefined).map((subnet) => ({ subnet }));
  // `driver: bridge` is dropped, so the network becomes an overlay. A bridge ends at its node, and services can't use
  // it.
  const isBridge = network.at('driver').value === 'bridge';
  const options = network.at('driver_opts').textMap();
  if (isBridge && Object.keys(options).some((option) => option.startsWith('com.docker.network.bridge.')))
    network.at('driver_opts').report('in a swarm, this is an overlay network; remove the options of the bridge');
  return compact<NetworkModel>({
    ...readNaming(network, ['driver', 'driver_opts', 'attachable', 'internal', 'labels', 'ipam']),
    driver: isBridge ? undefined : network.at('driver').text(),
    driver_opts: options,
    attachable: network.at('attachable').flag() ?? false,
    internal: network.at('internal').flag() ?? false,
    labels: network.at('labels').textMap(),
    ipam: ipam.present ? compact({ driver: ipam.at('driver').text(), config }) : undefined,
  });
}

function readVolume(volume: Cursor, isMounted: boolean): VolumeModel {
  volume.support(VOLUME_KEYS);
  const options = volume.at('driver_opts').textMap();
  // A volume that binds a relative folder (`o: bind`, `device: ./data`) is refused. Docker compose makes such a path
  // absolute, but a node would take it as it is, and keep a volume that can't be mounted. A volume that no service
  // mounts does no harm, as no node creates it.
  if (isMounted && /^[.~]/.test(options.device ?? '') && boundFolder({ Options: options }) !== undefined) {
    const fix =
      'in place of this volume, mount the folder in the service, as in `./data:/data`; or name an absolute path of the nodes';
    volume.at('driver_opts').at('device').report(`the nodes don’t have this folder of your computer; ${fix}`);
  }
  return compact<VolumeModel>({
    ...readNaming(volume, ['driver', 'driver_opts', 'labels']),
    driver: volume.at('driver').text(),
    driver_opts: options,
    labels: volume.at('labels').textMap(),
  });
}

function readFileObject(object: Cursor): FileObjectModel {
  const [file, content] = [object.at('file'), object.at('content')];
  if (file.present && content.present) content.report('file sets the content too; remove one of the two');
  return compact<FileObjectModel>({
    ...readNaming(object, ['file', 'content', 'template_driver', 'labels']),
    file: file.file(),
    content: content.text(),
    template_driver: object.at('template_driver').oneOf(['golang'] as const),
    labels: object.at('labels').textMap(),
  });
}

/**
 * Reads `name`, and `external: true` or the older `external: {name: ...}`. An external object exists outside the stack,
 * so its other keys can't be set. docker stack deploy ignores them for networks, and refuses them otherwise.
 */
function readNaming(entry: Cursor, forbiddenIfExternal: readonly string[]): { name?: string; external: boolean } {
  const external = entry.at('external');
  const isOlderForm = typeof external.value === 'object' && external.present;
  const isExternal = isOlderForm || (external.flag() ?? false);
  for (const key of isExternal ? forbiddenIfExternal : []) {
    const other = entry.at(key);
    if (!other.present) continue;
    if (entry.path[0] === 'networks') other.warn('has no effect, because the network is external');
    else other.report('not allowed together with external');
  }
  const name = isOlderForm ? external.support(EXTERNAL_KEYS).at('name').text() : undefined;
  return { name: name ?? entry.at('name').text(), external: isExternal };
}
