import * as pulumi from '@pulumi/pulumi';
import type { PromotedImageArgs } from './arguments';

/**
 * An image that is taken from another environment (`build.from`). The resource fails unless that environment has
 * released the image, so the resources that depend on it are only changed if it has.
 */
export class PromotedImage extends pulumi.CustomResource {
  declare readonly image: pulumi.Output<string>;
  /** What services run: `image`, with its digest if it is in a registry. */
  declare readonly reference: pulumi.Output<string>;

  constructor(name: string, args: PromotedImageArgs, options?: pulumi.CustomResourceOptions) {
    super('swarm:index:PromotedImage', name, { reference: undefined, ...args }, options);
  }
}
