/** Decides which services start their new task before the old one stops, and which are unavailable during an update. */
import { mapValues } from '../records';
import { isDatabaseFolder } from '../swarm/data/paths';
import { declaredMounts, localNames } from '../swarm/data/volumes/local';
import { storageOf } from '../swarm/specs';
import type { ServiceModel, StackModel, UpdateModel } from './model';
import { isUserDefined, networkName } from './swarm-spec';
import { mountsOf } from './swarm-spec/mounts';

/**
 * Makes `start-first` the default order of updates and rollbacks for the services that have clients: those behind a
 * site, or with a port in the routing mesh. Leaves out jobs, and services with a {@link reasonToStopFirst}.
 * @param served names of the services behind a site
 */
export function withStartFirst(model: StackModel, served: readonly string[]): StackModel {
  const services = mapValues(model.services, (service, name) => {
    const { deploy } = service;
    const hasClients = served.includes(name) || hasMeshPort(service);
    if (!hasClients || deploy.mode.endsWith('-job') || reasonToStopFirst(service, model) !== undefined) return service;
    const update_config = startingFirst(deploy.update_config);
    return { ...service, deploy: { ...deploy, update_config, rollback_config: startingFirst(deploy.rollback_config) } };
  });
  return { ...model, services };
}

function startingFirst(update: UpdateModel = {}): UpdateModel {
  return { ...update, order: update.order ?? 'start-first' };
}

export function hasMeshPort({ ports }: ServiceModel): boolean {
  return ports.some(({ mode }) => mode === 'ingress');
}

/**
 * Returns why the old and the new task of a service can't run side by side, such as `it has a local volume`; undefined
 * if they can.
 */
export function reasonToStopFirst(service: ServiceModel, model: StackModel): string | undefined {
  const { deploy, ports, networks } = service;
  if (deploy.update_config?.order === 'stop-first') return 'its update_config says stop-first';
  // Here and below, the stack's name is left empty: it only changes the names of volumes and networks.
  if (localNames(declaredMounts('', model, service)).length > 0) return 'it has a local volume';
  if (writtenOnNode(service, model).length > 0) return 'it writes to a folder of its node';
  if (writesAlone(service, model)) return 'it writes to a volume that its old task would still use';
  // A predefined network, such as `host`, belongs to the node, so its ports count as the node's.
  const isOnHost = Object.keys(networks).some((key) => {
    const network = model.networks[key];
    return network !== undefined && !isUserDefined(networkName('', key, network));
  });
  if (isOnHost || ports.some(({ mode }) => mode === 'host')) return 'it has a port of its node';
  // The new task would wait for ever for the old one to leave its node (moby issue 40797).
  return deploy.placement.max_replicas_per_node ? 'it has max_replicas_per_node' : undefined;
}

/**
 * True if a task expects to be the only writer of a volume, even of one on shared storage. That is assumed if the
 * service has one replica, if the volume's name is a template (each replica has its own), or if it has a database's
 * files.
 */
function writesAlone({ image, deploy, volumes }: ServiceModel, model: StackModel): boolean {
  const hasOneReplica = deploy.mode === 'replicated' && (deploy.replicas ?? 1) <= 1;
  return mountsOf(volumes, { stack: '', volumes: model.volumes })
    .filter((mount) => storageOf({ ContainerSpec: { Image: image, Mounts: [mount] } }).length > 0)
    .some(({ Source = '', Target }) => hasOneReplica || Source.includes('{{') || isDatabaseFolder(Target, image));
}

/**
 * Returns the setting by which the user asks to roll back a service with data when its new image isn't ready in time;
 * undefined if there is none. By default such a service keeps running, as it may be converting its data.
 * `order: start-first` only counts if the user has written it.
 * @param startFirst true if {@link withStartFirst} was applied, which may have added that order
 */
export function rollbackSettingOf(service: ServiceModel, model: StackModel, startFirst: boolean): string | undefined {
  const { failure_action: action, order } = service.deploy.update_config ?? {};
  if (action === 'rollback') return 'failure_action: rollback';
  const mayBeAdded = startFirst && reasonToStopFirst(service, model) === undefined;
  return order === 'start-first' && !mayBeAdded ? 'order: start-first' : undefined;
}

/** Returns the paths in the container at which a service writes to a local volume or a folder of its node. */
export function writtenOnNode(service: ServiceModel, model: StackModel): string[] {
  const written = service.volumes.filter((mount) => {
    const isLocalVolume = localNames(declaredMounts('', model, { ...service, volumes: [mount] })).length > 0;
    // `storageOf` leaves out read-only mounts, sockets and volumes in memory.
    const Mounts = mountsOf([mount], { stack: '', volumes: model.volumes });
    return (isLocalVolume || mount.type === 'bind') && storageOf({ ContainerSpec: { Image: '', Mounts } }).length > 0;
  });
  return written.map(({ target }) => target);
}

/** True if an update stops all tasks of a service before a new one runs. A global service is taken to have several. */
export function isAwayDuringUpdate({ deploy: { mode, replicas, update_config } }: ServiceModel): boolean {
  if (mode.endsWith('-job') || replicas === 0 || update_config?.order === 'start-first') return false;
  const { parallelism = 1 } = update_config ?? {};
  return parallelism === 0 || (replicas !== undefined && replicas <= parallelism);
}
