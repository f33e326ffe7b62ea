import * as pulumi from '@pulumi/pulumi';
import type { PortFilterArgs } from './arguments';
import { withSecrets } from './connection';

/** The firewall rules on one machine for ports that services publish. Deleting this resource removes them. */
export class PortFilter extends pulumi.CustomResource {
  declare readonly name: pulumi.Output<string>;

  constructor(name: string, args: PortFilterArgs, options?: pulumi.CustomResourceOptions) {
    super('swarm:index:PortFilter', name, { ...args, connection: withSecrets(args.connection) }, options);
  }
}
