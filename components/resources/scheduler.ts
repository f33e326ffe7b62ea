import * as pulumi from '@pulumi/pulumi';
import type { SchedulerArgs } from './arguments';
import { withSecrets } from './connection';

/** A timer on one manager that starts the jobs of one stack on their schedules. */
export class Scheduler extends pulumi.CustomResource {
  declare readonly name: pulumi.Output<string>;

  constructor(name: string, args: SchedulerArgs, options?: pulumi.CustomResourceOptions) {
    super('swarm:index:Scheduler', name, { ...args, connection: withSecrets(args.connection) }, options);
  }
}
