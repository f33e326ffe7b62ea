/** Declares existing machines, and checks their settings. */
import { isDeferred } from '../../components/deferred';
import type { JumpHostArgs, MachineDeclaration, NetworkSettings } from '../../components/machines';
import type { Problem } from '../../core/problem';
import { checkAddressSettings } from '../../core/static-address';
import type { EnvironmentFile, NodeEntry } from '../schema';
import type { SshTarget } from '../ssh';
import type { DeclarationContext } from './context';

type Hosts = EnvironmentFile['hosts'];

export function declareExisting(
  hosts: Hosts,
  { node, at, connections, secrets }: DeclarationContext,
): MachineDeclaration {
  const { name, address } = node;
  const { jumpHost, ...reach } = connections.forExisting(node, at);
  const network = networkOf(hosts, node);
  const markSecrets = ({ connection, knownHostKeys }: SshTarget): JumpHostArgs => ({
    connection: { ...secrets.markAll(connection), port: connection.port },
    knownHostKeys,
  });
  return {
    kind: 'existing',
    name,
    address,
    network,
    ...markSecrets(reach),
    jumpHost: jumpHost && markSecrets(jumpHost),
  };
}

/**
 * Returns the settings for a static address: the node's `network` over `hosts.network`. Undefined if both are absent.
 */
function networkOf(hosts: Hosts, { network }: NodeEntry): NetworkSettings | undefined {
  return hosts.network || network ? { prefixLength: 24, ...hosts.network, ...network } : undefined;
}

/** Checks the settings of existing machines. */
export function existingProblems({ hosts, nodes }: EnvironmentFile): Problem[] {
  return nodes.flatMap((node, index) => addressProblems(hosts, node, `nodes[${index}]`));
}

function addressProblems(hosts: Hosts, node: NodeEntry, at: string): Problem[] {
  const { host, address } = node;
  if (host === undefined && address === undefined) {
    return [
      { path: at, message: 'has neither address nor host; set one, so that the machine can be reached over SSH' },
    ];
  }
  const network = networkOf(hosts, node);
  if (network === undefined) return [];
  if (address === undefined) return [{ path: `${at}.address`, message: 'missing; `network` needs the address to set' }];
  // The provider checks an address that is an output, once it is known.
  if (isDeferred(address)) return [];
  const pathOf = (field: 'prefixLength' | 'gateway' | 'nameservers'): string =>
    `${node.network?.[field] === undefined ? 'hosts' : at}.network.${field}`;
  return checkAddressSettings(
    { address, ...network },
    {
      address: `${at}.address`,
      prefixLength: pathOf('prefixLength'),
      gateway: pathOf('gateway'),
      nameservers: pathOf('nameservers'),
    },
  );
}
