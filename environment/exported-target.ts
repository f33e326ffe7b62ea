/** Builds the output `target` (config/target.ts). */
import * as pulumi from '@pulumi/pulumi';
import type { Machine } from '../components/machines';
import type { FoundMachine, Preflight } from '../components/resources';
import type { NodeSummary, Swarm } from '../components/swarm';
import { programAsOwner } from '../components/swarm/owner';
import type { ParsedEnvironment } from '../config';
import { type Target, TARGET_FORMAT, targetSettingsOf } from '../config/target';
import type { EnvironmentAccess } from './access';
import { withoutUnknowns } from '../components/known-outputs';

interface Parts {
  swarm: Swarm;
  preflight: Preflight;
  machines: readonly (Pick<NodeSummary, 'role'> & { machine: Machine })[];
  https: EnvironmentAccess['https'];
}

/**
 * It depends on no stack, and leaves out a node that has failed to join. So guests go on after a failure of the owner.
 * @returns undefined if the environment takes no guests
 */
export function exportTarget(environment: ParsedEnvironment, parts: Parts): pulumi.Output<Target> | undefined {
  const { guests, limits, portRules } = environment;
  const { swarm, preflight, machines, https } = parts;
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

/** Names each field that is exported, so that a new kind of credential can't slip in. */
function withoutLogin({ connection }: Machine): object {
  const { host, port, user, hostKey, client, sudo, instanceId, proxy } = connection;
  const jumpHost = proxy && { host: proxy.host, port: proxy.port, user: proxy.user, hostKey: proxy.hostKey };
  return { host, port, user, hostKey, client, sudo, instanceId, jumpHost };
}
