import * as pulumi from '@pulumi/pulumi';
import type { ScriptArgs } from './arguments';
import { withSecrets } from './connection';

/** A bash script that runs on a machine, and again when it changes. Deleting this resource undoes nothing. */
export class Script extends pulumi.CustomResource {
  declare readonly name: pulumi.Output<string>;
  declare readonly stdout: pulumi.Output<string>;

  constructor(name: string, args: ScriptArgs, options?: pulumi.CustomResourceOptions) {
    super(
      'swarm:index:Script',
      name,
      { stdout: undefined, ...args, connection: withSecrets(args.connection) },
      options,
    );
  }
}
