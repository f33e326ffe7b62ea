import * as pulumi from '@pulumi/pulumi';
import type { NodeImageArgs } from './arguments';
import { withSecrets } from './connection';

/**
 * An image that a machine has without a registry. Deleting this resource leaves the image there, like one that was
 * pulled.
 */
export class NodeImage extends pulumi.CustomResource {
  declare readonly name: pulumi.Output<string>;
  declare readonly image: pulumi.Output<string>;

  constructor(name: string, args: NodeImageArgs, options?: pulumi.CustomResourceOptions) {
    const secrets = args.secrets && pulumi.secret(args.secrets);
    super('swarm:index:NodeImage', name, { ...args, secrets, connection: withSecrets(args.connection) }, options);
  }
}
