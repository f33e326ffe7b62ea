/**
 * `swarm:index:PromotedImage`: checks that another environment has released an image, for `build.from`. With `from:
 * staging`, production runs the image that has passed a release in staging, instead of building it. The output
 * `reference` names that image. This resource changes no machine: NodeImage copies the image, or the nodes pull it.
 */
import { existsSync } from 'node:fs';
import { repositoryOf, withDigest } from '../../../core/compose/image';
import { messageOf, StepError } from '../../../core/errors';
import { isBuiltOnNodes, registryOf } from '../../../core/registries';
import { type PromotedImageInputs } from '../../../core/settings/values';
import { environmentOf } from '../../../core/state/urn';
import { UNKNOWN } from '../../../core/state/values';
import {
  architecturesFor,
  describeRelease,
  findEarlierPromotion,
  type ReleasedImage,
} from '../../../core/swarm/releases/promotion';
import { type ConnectedMachine } from '../../../operations/access/access';
import { askRegistry } from '../../../operations/access/registry-logins';
import { promotionRefusal, readReleasedImages } from '../../../operations/images/origin';
import {
  type CheckContext,
  type CheckResult,
  type Diff,
  type Existing,
  type Found,
  type OperationContext,
  type PreviewInputs,
  type Resource,
  type WithUnknowns,
} from '../../protocol/resource';
import { isPresent, valueDiff } from '../../run/inputs';
import { type RunParts } from '../../run/run';
import { promotionFailures } from './failures';

export interface PromotedImageOutputs extends Pick<PromotedImageInputs, 'image'> {
  reference: string;
}

type Promoted = Existing<PromotedImageInputs, PromotedImageOutputs>;

export class PromotedImageResource implements Resource<PromotedImageInputs, PromotedImageOutputs> {
  readonly token = 'swarm:index:PromotedImage';

  constructor(
    private readonly run: RunParts<'access' | 'downNodes' | 'environment' | 'failures' | 'origins' | 'state'>,
  ) {}

  check(inputs: PreviewInputs<PromotedImageInputs>, { urn }: CheckContext): CheckResult {
    return { failures: promotionFailures(inputs, urn) };
  }

  /**
   * Only a new image is a change. So other runs don't need the other environment, which may be off, or run something
   * newer by now.
   */
  diff({ outputs }: Promoted, news: PreviewInputs<PromotedImageInputs>): Diff {
    return { changes: valueDiff('image', outputs.image, news.image) };
  }

  describe({ from }: PreviewInputs<PromotedImageInputs>): string[] {
    return isPresent(from) ? [`from ${from}, without a build`] : [];
  }

  /**
   * Refuses a `from` that names no environment. Without an environment file, the state is tried, as a program may
   * declare its environments in code.
   */
  async warnInPreview(
    { from }: PreviewInputs<PromotedImageInputs>,
    _old: Promoted | undefined,
    context: OperationContext,
  ): Promise<void> {
    if (!isPresent(from) || existsSync(`Pulumi.${from}.yaml`)) return;
    await this.run.state.readOther(from, context.urn).catch(() => {
      throw new StepError({
        subject: environmentOf(context.urn),
        step: `finding the environment ${from}`,
        cause: 'it has neither a file nor a state that can be read',
        fix: 'name another Pulumi stack of this project in build.from',
      });
    });
  }

  preview({ image }: PreviewInputs<PromotedImageInputs>): WithUnknowns<PromotedImageOutputs> {
    return { image, reference: isPresent(image) && isBuiltOnNodes(image) ? image : UNKNOWN };
  }

  async create(
    inputs: PromotedImageInputs,
    context: OperationContext,
  ): Promise<{ id: string; outputs: PromotedImageOutputs }> {
    return { id: repositoryOf(inputs.image), outputs: await this.promote(inputs, context) };
  }

  update(_old: Promoted, inputs: PromotedImageInputs, context: OperationContext): Promise<PromotedImageOutputs> {
    return this.promote(inputs, context);
  }

  /** Asks nobody: an image that has passed a release once has passed it for good. */
  read(
    old: Found<PromotedImageInputs, Partial<PromotedImageOutputs>>,
  ): Promise<Found<PromotedImageInputs, PromotedImageOutputs> | undefined> {
    const { image, reference } = old.outputs;
    const isKnown = image !== undefined && reference !== undefined;
    return Promise.resolve(isKnown ? { ...old, outputs: { image, reference } } : undefined);
  }

  delete(): Promise<void> {
    return Promise.resolve();
  }

  private async promote(inputs: PromotedImageInputs, context: OperationContext): Promise<PromotedImageOutputs> {
    const { image } = inputs;
    try {
      // Before the first `up`, no manager answers.
      const manager = await this.run.access.checkOwner(this.run.downNodes.managers, context);
      const tested = await this.findImage(inputs, manager, context);
      if (isBuiltOnNodes(image)) return { image, reference: image };
      // An image in a registry: the released image's repository and digest, with this environment's tag.
      const tagged = repositoryOf(tested.image) + image.slice(repositoryOf(image).length);
      const reference = withDigest(tagged, tested.image.replace(/.*@/, ''));
      if (manager) await assertInRegistry(manager, reference, inputs, context);
      return { image, reference };
    } catch (error) {
      this.run.failures.recordContained(context.urn, error);
      throw error instanceof StepError ? new StepError({ ...error.parts, outcome: 'nothing was changed' }) : error;
    }
  }

  /**
   * Finds the released image: first among this environment's own releases, then in the other environment. So a return
   * to the sources of an earlier release works without the other environment.
   */
  private async findImage(
    inputs: PromotedImageInputs,
    manager: ConnectedMachine | undefined,
    context: OperationContext,
  ): Promise<ReleasedImage> {
    const { from, architectures = [], options } = inputs;
    const earlier =
      manager && findEarlierPromotion(inputs, await readReleasedImages(manager, this.run.access.guest, context.signal));
    if (earlier) {
      context.info(`has already run here in ${describeRelease(earlier)}`);
      return earlier;
    }
    const ownConnection = this.run.environment.declaration?.machines[0]?.connection;
    const origin = await this.run.origins.open(inputs, context.urn, ownConnection);
    const tested = await origin.tested(inputs, architecturesFor(architectures, options), context);
    context.info(`has passed ${describeRelease(tested)} on ${from}`);
    return tested;
  }
}

/**
 * Refuses an image that the registry reports as unknown. Other errors are ignored, as this run may still have to give
 * the nodes the registry's certificate.
 */
async function assertInRegistry(
  { api }: ConnectedMachine,
  reference: string,
  inputs: PromotedImageInputs,
  { signal }: OperationContext,
): Promise<void> {
  await askRegistry(api, reference, inputs.registries ?? {}, signal).catch((error: unknown) => {
    signal.throwIfAborted();
    if (!/(manifest|name) unknown/i.test(messageOf(error))) return;
    throw promotionRefusal(inputs, {
      cause: `${inputs.from} has released it, but the registry ${registryOf(reference)} doesn’t have it`,
      fix: `make sure that this name is the same registry for both environments; if it has lost the image, set build.rebuild in ${inputs.from}, and deploy that first`,
    });
  });
}
