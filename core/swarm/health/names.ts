/** Shows nodes by their names in the environment. Swarm knows their host names, which a boot may have reset. */
import { canonicalAddress } from '../../ip-addresses';
import { compareNames } from '../membership/nodes';
import type { SwarmHealth } from '.';

export function withEnvironmentNames(
  health: SwarmHealth,
  machines: readonly { name: string; address: string }[],
): SwarmHealth {
  const nodes = health.nodes.map((node) => {
    // An entry that is down may be that of an earlier machine at the address.
    const machine = machines.find(
      ({ address }) => node.state === 'ready' && canonicalAddress(address) === node.address,
    );
    const isRenamed = machine !== undefined && machine.name.toLowerCase() !== node.name.toLowerCase();
    return isRenamed ? { ...node, name: machine.name, hostname: node.name } : node;
  });
  // Machines from one image may all have the same host name.
  const nameOf = (hostname: string): string => {
    const named = nodes.filter((node) => (node.hostname ?? node.name) === hostname);
    return named.length === 1 ? (named[0]?.name ?? hostname) : hostname;
  };
  return {
    ...health,
    nodes: nodes.sort((one, other) => compareNames(one.name, other.name)),
    services: health.services.map((service) => ({ ...service, nodes: service.nodes.map(nameOf) })),
  };
}
