import * as pulumi from '@pulumi/pulumi';
import type { ClaimArgs } from './arguments';

/**
 * Reserves something that only one stack can have at a time, such as `port 8080/tcp`. That stack lists the claim's name
 * in its input `claims`.
 */
export class Claim extends pulumi.CustomResource {
  declare readonly name: pulumi.Output<string>;
  declare readonly stack: pulumi.Output<string>;

  constructor(name: string, args: ClaimArgs, options?: pulumi.CustomResourceOptions) {
    super('swarm:index:Claim', name, { ...args }, options);
  }
}
