import * as pulumi from '@pulumi/pulumi';
import type { StaticAddressArgs } from './arguments';
import { withSecrets } from './connection';

/**
 * The fixed IPv4 address of a machine whose network is managed by systemd-networkd. A machine that cannot be reached at
 * the new address restores its old settings. Deleting this resource leaves the address as it is.
 */
export class StaticAddress extends pulumi.CustomResource {
  declare readonly name: pulumi.Output<string>;
  /** IPv4 address. Its value is known once the machine has the address. */
  declare readonly address: pulumi.Output<string>;

  constructor(name: string, { connection, ...args }: StaticAddressArgs, options?: pulumi.CustomResourceOptions) {
    super('swarm:index:StaticAddress', name, { ...args, connection: withSecrets(connection) }, options);
  }
}
