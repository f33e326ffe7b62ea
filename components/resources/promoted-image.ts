import * as pulumi from '@pulumi/pulumi';
import type { PromotedImageArgs } from './arguments';

/** An image that another environment has released. Resources that depend on it are only changed if there is one. */
export class PromotedImage extends pulumi.CustomResource {
  declare readonly image: pulumi.Output<string>;
  /** What services run: `image`, with its digest if it is in a registry. */
  declare readonly reference: pulumi.Output<string>;

  constructor(name: string, args: PromotedImageArgs, options?: pulumi.CustomResourceOptions) {
    super('swarm:index:PromotedImage', name, { reference: undefined, ...args }, options);
  }
}
