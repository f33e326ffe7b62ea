import * as pulumi from '@pulumi/pulumi';
import type { GuestArgs } from './arguments';
import { withSecrets } from './connection';

/** An application on the swarm of another Pulumi project or stack. Its images and stacks have to depend on it. */
export class Guest extends pulumi.CustomResource {
  declare readonly clusterId: pulumi.Output<string>;

  constructor(name: string, { machines, ...args }: GuestArgs, options?: pulumi.CustomResourceOptions) {
    const marked = machines.map((machine) => ({ ...machine, connection: withSecrets(machine.connection) }));
    super('swarm:index:Guest', name, { ...args, machines: marked }, options);
  }
}
