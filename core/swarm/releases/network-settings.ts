/**
 * Compares a stack's networks with its compose file. Docker can't change a network, so a deployment replaces one that
 * differs, whether the file has changed or the network.
 */
import type { StackModel } from '../../compose/model';
import { networksOf } from '../../compose/swarm-spec';
import type { NetworkRequest } from '../../docker/requests';
import type { ApiNetwork } from '../../docker/types';
import { MTU_OPTION, mtuOf } from '../mtu';
import { stackOf } from '../specs';
import { type Fingerprint, fingerprintNetwork, isSame } from './fingerprint';

export interface DeclaredNetworks {
  name: string;
  model: StackModel;
  /** The model of the last deployment. Default: there was none. */
  previous?: StackModel;
}

/** Lists the stack's own networks that exist with other settings than the compose file has. */
export function changedNetworks(stack: DeclaredNetworks, networks: readonly ApiNetwork[]): ApiNetwork[] {
  return networks.filter(
    (network) =>
      stackOf(network) === stack.name && differsFromFile(network.Name, fingerprintNetwork(network, true), stack),
  );
}

/** True for a network that was made again by hand, without the MTU that it had after the last deployment. */
export function hasLostMtu(network: ApiNetwork, deployed: Fingerprint | undefined): boolean {
  const mtu = mtuOf({ Options: deployed?.driver_opts as Record<string, string> | undefined });
  return mtu !== undefined && mtu !== mtuOf(network);
}

/**
 * True if a network has other settings than the compose file. Swarm fills in subnets and an MTU, so those only count if
 * the file chooses them, or chose them in the last deployment.
 * @param network its name in the swarm
 */
export function differsFromFile(network: string, found: Fingerprint, stack: DeclaredNetworks): boolean {
  const requestIn = (model: StackModel | undefined): NetworkRequest | undefined =>
    model && networksOf(model, stack.name).own.find(({ Name }) => Name === network);
  const wanted = requestIn(stack.model);
  if (!wanted) return false;
  const versions = [wanted, requestIn(stack.previous)];
  const choosesSubnets = versions.some((request) => (request?.IPAM?.Config.length ?? 0) > 0);
  const choosesMtu = versions.some((request) => mtuOf(request) !== undefined);
  const chosenIn = ({ subnets, driver_opts: allOptions, ...others }: Fingerprint): Fingerprint => {
    const options = Object.entries(allOptions ?? {}).filter(([key]) => choosesMtu || key !== MTU_OPTION);
    return { ...others, driver_opts: Object.fromEntries(options), ...(choosesSubnets && subnets && { subnets }) };
  };
  return !isSame(chosenIn(found), chosenIn(fingerprintNetwork(wanted, true)));
}
