import * as pulumi from '@pulumi/pulumi';

const REGISTRATION = /^Register(ing resource:|Resource(Outputs)? RPC )/;

/**
 * Drops the SDK's debug messages about registrations, unless SWARM_DEBUG is set. It sends three for each resource, one after
 * the other, and only `pulumi --debug` shows them. With an SDK that logs in another way, programs are at worst slower.
 */
export function dropRegistrationMessages(): void {
  if (process.env.SWARM_DEBUG) return;
  const { debug } = pulumi.log;
  const filtered: typeof debug = (message, ...rest) =>
    REGISTRATION.test(message) ? Promise.resolve() : debug(message, ...rest);
  Reflect.set(pulumi.log, 'debug', filtered);
}
