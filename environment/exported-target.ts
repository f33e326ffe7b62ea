/**
 * Builds the output `target` (config/target.ts) of an environment with `guests: true`. Guests in other Pulumi stacks
 * read it to deploy to this swarm. It has the nodes, their SSH addresses and the swarm's settings, but no credentials.
 */
import * as pulumi from '@pulumi/pulumi';
import type { Machine } from '../components/machines';
import type { FoundMachine, Preflight } from '../components/resources';
import type { NodeSummary, Swarm } from '../components/swarm';
import { programAsOwner } from '../components/swarm/owner';
import type { ParsedEnvironment } from '../config';
import { type Target, TARGET_FORMAT, targetSettingsOf } from '../config/target';
import type { EnvironmentAccess } from './access';
import { withoutUnknowns } from '../components/known-outputs';

interface DeclaredResources {
  swarm: Swarm;
  preflight: Preflight;
  machines: readonly (Pick<NodeSummary, 'role'> & { machine: Machine })[];
  https: EnvironmentAccess['https'];
}

/**
 * The output depends on no stack, and leaves out a node that has failed to join. So guests can still deploy after a run
 * of the owner has failed.
 * @returns undefined if the environment takes no guests
 */
export function exportTarget(
  environment: ParsedEnvironment,
  resources: DeclaredResources,
): pulumi.Output<Target> | undefined {
  const { guests, limits, portRules } = environment;
  const { swarm, preflight, machines, https } = resources;
  if (!guests) return undefined;
  const target = {
    format: TARGET_FORMAT,
    owner: programAsOwner(),
    clusterId: swarm.clusterId,
    machines: machines.map(({ role, machine }, index) => {
      const { name, address, endpoint, openPorts, portOffset } = machine;
      // Mocks may leave out all outputs.
      const found = preflight.found.apply((all?: Record<string, FoundMachine>) => all?.[name]);
      return {
        name,
        role,
        address,
        nodeId: swarm.nodes[index]?.nodeId,
        isActive: Object.hasOwn(swarm.activeNodeIds, name),
        architecture: found.apply((one) => one?.architecture ?? ''),
        kernelVersion: found.apply((one) => one?.kernelVersion ?? ''),
        ssh: withoutLogin(machine),
        endpoint: { address: endpoint, openPorts, portOffset },
      };
    }),
    settings: targetSettingsOf(environment),
    limits,
    portRules,
    guestPortRules: guests.portRules,
    https: https && { addresses: https.addresses, port: https.port, rootCertificate: https.rootCertificate },
  };
  return (pulumi.output(withoutUnknowns(target)) as pulumi.Output<Target>).apply((known) => ({
    ...known,
    machines: known.machines.filter(({ nodeId, ssh }) => nodeId && ssh.hostKey),
  }));
}

/** Returns a connection without its credentials. It lists the exported fields, so a new credential can't slip in. */
function withoutLogin({ connection }: Machine): object {
  const { host, port, user, hostKey, client, sudo, instanceId, proxy } = connection;
  const jumpHost = proxy && { host: proxy.host, port: proxy.port, user: proxy.user, hostKey: proxy.hostKey };
  return { host, port, user, hostKey, client, sudo, instanceId, jumpHost };
}
