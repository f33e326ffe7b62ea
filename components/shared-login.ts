/**
 * Stores the login that machines share only once in the state: in the configuration of a provider for all `swarm`
 * resources. As an input, the private key would be stored in three resources of every node.
 */
import * as pulumi from '@pulumi/pulumi';
import { isSameLogin, withoutLogin } from '../core/ssh/login';
import { machineEncoding } from '../provider/preflight/state-encoding';
import { lacksKey, type ConnectionArgs } from './resources';

type Login = Pick<ConnectionArgs, 'privateKey' | 'privateKeyPassword'>;

class SwarmProvider extends pulumi.ProviderResource {
  constructor(name: string, args: { login: Login }, options?: pulumi.ResourceOptions) {
    super('swarm', name, args, options);
  }
}

let shared: SwarmProvider | undefined;

/** Returns the shared provider of the package `swarm`; undefined if Pulumi's default provider is used. */
export function swarmProvider(): pulumi.ProviderResource | undefined {
  return shared;
}

/**
 * Shares the login of the program's first environment. Other environments keep theirs in their resources.
 * @param connection of any machine. It must be known during previews, otherwise Pulumi doesn't call the provider in
 * them.
 */
export function shareLogin(connection: Login): void {
  // In tests with Pulumi's mocks, there is no stack resource.
  if (shared !== undefined || !pulumi.runtime.getStackResource()) return;
  const { privateKey, privateKeyPassword } = connection;
  const former = `urn:pulumi:${pulumi.getStack()}::${pulumi.getProject()}::pulumi:providers:swarm::default`;
  const provider = new SwarmProvider(
    'swarm',
    { login: { privateKey, privateKeyPassword } },
    // Takes over the default provider of states from earlier versions, so that existing resources keep their provider.
    { aliases: [former], ignoreChanges: lacksKey(connection) ? ['login'] : [] },
  );
  shared = provider;
  pulumi.runtime.registerStackTransformation(({ type, props, opts }) => {
    if (!type.startsWith('swarm:index:') || 'provider' in opts) return undefined;
    return { props: withoutKnownLogin(props, { privateKey, privateKeyPassword }), opts: { ...opts, provider } };
  });
}

/** Leaves the provider's login out of a resource's inputs, as the state has them, so that the key isn't sent for each node. */
function withoutKnownLogin(inputs: pulumi.Inputs, login: Login): pulumi.Inputs {
  const { connection } = inputs as { connection?: Login };
  if (!connection) return machineEncoding.encode(inputs, new Set());
  // Without the key, the provider keeps the login from the state, which has none if an earlier version wrote it.
  return isSameLogin(connection, login) && !lacksKey(login)
    ? { ...inputs, connection: withoutLogin(connection) }
    : inputs;
}
