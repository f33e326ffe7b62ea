/**
 * Reads the running services and networks of a stack as fingerprints. A deployment stores them in the output
 * `deployed`, and a refresh compares them with that output to find drift.
 */
import { type StackModel } from '../../../../core/compose/model';
import { networksOf } from '../../../../core/compose/swarm-spec';
import { type EngineApi } from '../../../../core/docker/engine-api';
import { type ApiNetwork, type ServiceSpec } from '../../../../core/docker/types';
import { isInterimService, withDeclaredPorts } from '../../../../core/https/interim';
import { mapValues } from '../../../../core/records';
import { pinOf, withoutMarks } from '../../../../core/swarm/data/volumes/marks';
import { fingerprintNetwork, fingerprintService, type Fingerprint } from '../../../../core/swarm/releases/fingerprint';
import { nameInStack } from '../../../../core/swarm/specs';
import { listServices, type ServicesView } from '../../../../operations/services/view';

const NETWORK = 'network ';

/** Returns the key of a network's fingerprint. The key contains a space, so it can't be the name of a service. */
export function networkKey({ Name }: Pick<ApiNetwork, 'Name'>): string {
  return `${NETWORK}${Name}`;
}

/** Returns the network name in a key from {@link networkKey}; undefined for the key of a service. */
export function networkOf(key: string): string | undefined {
  return key.startsWith(NETWORK) ? key.slice(NETWORK.length) : undefined;
}

/**
 * Returns fingerprints of the stack's services and of its own networks. A service's key is its name in the compose
 * file, such as `web`; a network's key is like `network shop_default`. Empty if the stack has no services.
 * @param asDeclared true to leave out the old ports and services that only stay until the HTTPS proxies are deployed
 * (../hand-over/interim.ts). Default: false
 */
export async function observeStack(
  api: EngineApi,
  { name, model }: { name: string; model?: StackModel },
  signal: AbortSignal,
  { asDeclared = false } = {},
): Promise<Record<string, Fingerprint>> {
  const { services: all, networks, networkNames } = await listServices(api, name, signal);
  const services = asDeclared ? all.filter(({ Spec }) => !isInterimService(Spec)).map(withDeclaredPorts) : all;
  if (services.length === 0) return {};
  const ownNetworks = model ? networksOf(model, name).own : [];
  const prints = [
    ...services.map(({ Spec }) => [nameInStack(name, Spec), declaredPrint(Spec, networkNames)] as const),
    ...ownNetworks.flatMap(({ Name, IPAM }) => {
      const network = networks.find((one) => one.Name === Name);
      const hasChosenSubnets = IPAM !== undefined;
      return network ? [[networkKey(network), fingerprintNetwork(network, hasChosenSubnets)] as const] : [];
    }),
  ];
  return Object.fromEntries(prints.sort(([one], [other]) => (one < other ? -1 : 1)));
}

/**
 * Returns a service's fingerprint without the constraints, labels and mounts that this package adds, as for a volume
 * move or a drain. It only notes whether the service is pinned, so that a lost pin counts as drift.
 */
function declaredPrint(spec: ServiceSpec, networkNames: ServicesView['networkNames']): Fingerprint {
  const print = fingerprintService(withoutMarks(spec), networkNames);
  return pinOf(spec)?.kind === 'pinned' ? { ...print, pinned: 'true' } : print;
}

/**
 * Leaves out the pins that the services didn't have after the last deployment. A new pin is no drift: a service gets
 * one between deployments when its data is found or secured.
 */
export function withoutNewPins(
  observed: Record<string, Fingerprint>,
  deployed: Record<string, Fingerprint> = {},
): Record<string, Fingerprint> {
  return mapValues(observed, ({ pinned, ...print }, key) =>
    pinned && deployed[key]?.pinned ? { ...print, pinned } : print,
  );
}
