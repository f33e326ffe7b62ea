/**
 * Converts a stack to requests of the Engine API. They are the same as those of `docker stack deploy`, key by key, so
 * that no task restarts if a stack is deployed by the other tool. Source: docker/cli cli/compose/convert.
 */
import type { NetworkRequest } from '../../docker/requests';
import type { ServiceSpec } from '../../docker/types';
import { withSchedule } from '../../swarm/schedules/marks';
import type { NetworkModel, StackModel } from '../model';
import { STACK_LABEL } from '../objects';
import { type FileIds, serviceSpec } from './service';

/** Networks that exist on every node and belong to no stack. */
const PREDEFINED = ['bridge', 'host', 'none', 'default'];

/** The networks that a stack's services use: those to create, and the names of external ones. */
export interface StackNetworks {
  own: NetworkRequest[];
  external: string[];
}

/** Returns the networks that services use. Unused networks are not created. */
export function networksOf(model: StackModel, stack: string): StackNetworks {
  const used = new Set(Object.values(model.services).flatMap(({ networks }) => Object.keys(networks)));
  const entries = Object.entries(model.networks).filter(([key]) => used.has(key));
  return {
    own: entries
      .filter(([, { external }]) => !external)
      .map(([key, network]) => networkRequest(networkName(stack, key, network), stack, network)),
    external: entries
      .filter(([, { external }]) => external)
      .map(([key, network]) => networkName(stack, key, network))
      .filter(isUserDefined),
  };
}

function networkRequest(name: string, stack: string, network: NetworkModel): NetworkRequest {
  const { driver = 'overlay', driver_opts, labels, internal, attachable, ipam } = network;
  const hasPools = ipam !== undefined && (ipam.driver !== undefined || ipam.config.length > 0);
  return {
    Name: name,
    Driver: driver,
    Options: Object.keys(driver_opts).length > 0 ? driver_opts : undefined,
    Labels: { ...labels, [STACK_LABEL]: stack },
    Internal: internal,
    Attachable: attachable,
    IPAM: hasPools ? { Driver: ipam.driver, Config: ipam.config.map(({ subnet }) => ({ Subnet: subnet })) } : undefined,
  };
}

/** Returns the name of a stack's network in the swarm. */
export function networkName(stack: string, key: string, { name, external }: NetworkModel): string {
  return name ?? (external ? key : `${stack}_${key}`);
}

export function isUserDefined(network: string): boolean {
  return !PREDEFINED.includes(network);
}

/**
 * Returns the specs of the services, by their names in the compose file.
 * @param ids the configs and secrets, which must be created first
 */
export function serviceSpecs(model: StackModel, stack: string, ids: FileIds): Record<string, ServiceSpec> {
  return Object.fromEntries(
    Object.entries(model.services).map(([key, service]) => {
      const networks = Object.entries(service.networks).map(([network, { aliases, driver_opts }]) => {
        const target = networkName(stack, network, model.networks[network] ?? NO_NETWORK);
        // Docker has no service discovery on predefined networks, and refuses aliases there.
        return {
          Target: target,
          Aliases: isUserDefined(target) ? [...aliases, key] : undefined,
          DriverOpts: driver_opts,
        };
      });
      const spec = serviceSpec(`${stack}_${key}`, service, { stack, networks, volumes: model.volumes, ids });
      return [key, service.schedule === undefined ? spec : withSchedule(spec, service.schedule, service.timeZone)];
    }),
  );
}

/** Stands for undeclared networks. Parsing has refused all except the default network. */
const NO_NETWORK: NetworkModel = { external: false, driver_opts: {}, attachable: false, internal: false, labels: {} };
