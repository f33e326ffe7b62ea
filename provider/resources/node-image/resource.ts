/** `swarm:index:NodeImage`: an image that a machine has without a registry. */
import { isImageReference } from '../../../core/compose/image';
import { SECRET_ID, SECRET_ID_RULE } from '../../../core/docker/image-source';
import { messageOf, StepError } from '../../../core/errors';
import { isBuiltOnNodes } from '../../../core/registries';
import { nodeImage } from '../../../core/settings/node-image';
import { type NodeImageInputs } from '../../../core/settings/values';
import { withDefaultLimits } from '../../../operations/access/limits';
import { removeOldVersions, stockOf } from '../../../operations/images/stock';
import { lacks } from '../../../operations/images/supply';
import {
  type CheckResult,
  type Diff,
  type Existing,
  type Found,
  type OperationContext,
  type PreviewInputs,
  type Resource,
  type WithUnknowns,
} from '../../protocol/resource';
import {
  assertNotImported,
  connectionFailures,
  identityDiff,
  isPresent,
  valueDiff,
  limitFailures,
} from '../../run/inputs';
import { type Run } from '../../run/run';
import { connectForRefresh, isOnlyUnchecked, uncheckedDiff, type Checked } from '../../run/unchecked';
import { isUnreachable } from '../../run/unreachable';

export interface NodeImageOutputs extends Pick<NodeImageInputs, 'name' | 'image'>, Checked {
  /** True if a refresh hasn't found the image on the machine. */
  isMissing?: boolean;
}

type Built = Existing<NodeImageInputs, NodeImageOutputs>;

export class NodeImageResource implements Resource<NodeImageInputs, NodeImageOutputs> {
  readonly token = 'swarm:index:NodeImage';

  constructor(private readonly run: Run) {}

  check({ connection, limits, image, secrets, cacheGigabytes }: PreviewInputs<NodeImageInputs>): CheckResult {
    const failures = [...connectionFailures(connection, 'connection'), ...limitFailures(limits)];
    if (isPresent(image) && !(isImageReference(image) && /^[^@]+:[^/@]+$/.test(image))) {
      failures.push({ property: 'image', reason: 'must be a name with a tag, and without a digest' });
    }
    if (isPresent(image)) this.run.declaredImages.add(image);
    const ids = typeof secrets === 'object' ? Object.keys(secrets) : [];
    for (const id of ids.filter((one) => !SECRET_ID.test(one)))
      failures.push({ property: 'secrets', reason: `${id}: ${SECRET_ID_RULE}` });
    if (typeof cacheGigabytes === 'number' && cacheGigabytes < 0)
      failures.push({ property: 'cacheGigabytes', reason: 'must not be negative' });
    return { failures };
  }

  diff({ inputs, outputs }: Built, news: PreviewInputs<NodeImageInputs>): Diff {
    return {
      changes: {
        ...valueDiff('name', outputs.name, news.name),
        ...valueDiff('image', outputs.image, news.image),
        ...identityDiff(inputs.connection, news.connection),
        ...valueDiff('isMissing', outputs.isMissing, undefined, { input: false }),
        ...uncheckedDiff(outputs),
      },
    };
  }

  describe(_news: PreviewInputs<NodeImageInputs>, old: Built | undefined): string[] {
    return old?.outputs.isMissing ? [`${old.outputs.image} was not found on the machine`] : [];
  }

  preview({ name, image }: PreviewInputs<NodeImageInputs>): WithUnknowns<NodeImageOutputs> {
    return { name, image };
  }

  async create(inputs: NodeImageInputs, context: OperationContext): Promise<{ id: string; outputs: NodeImageOutputs }> {
    return { id: inputs.name, outputs: await this.provide(inputs, context) };
  }

  async update(old: Built, inputs: NodeImageInputs, context: OperationContext): Promise<NodeImageOutputs> {
    const canWait = isOnlyUnchecked(this.diff(old, inputs));
    if (canWait && (await isUnreachable(this.run, inputs, 'its images were not checked', context))) return old.outputs;
    const outputs = await this.provide(inputs, context);
    // Stacks remove old versions of the environment's own images, as only they know what a rollback needs.
    if (!isBuiltOnNodes(inputs.image))
      await removeOldVersions(
        await this.run.access.ssh(inputs, context),
        inputs.image,
        old.outputs.image,
        context.signal,
      );
    return outputs;
  }

  async read(
    old: Found<NodeImageInputs, Partial<NodeImageOutputs>>,
    context: OperationContext,
  ): Promise<Found<NodeImageInputs, NodeImageOutputs>> {
    assertNotImported(this.token, old.inputs);
    const { name, image, connection } = old.inputs;
    const ssh = await connectForRefresh(this.run.access, { name, connection }, context);
    if (!ssh) return { ...old, outputs: { ...(old.outputs as NodeImageOutputs), isUnchecked: true } };
    // The refresh has to succeed while Docker is stopped: the update that follows starts it, and then looks again.
    const stock = await stockOf(ssh, image, context.signal).catch((error: unknown) => {
      context.signal.throwIfAborted();
      context.warn(messageOf(error));
      return undefined;
    });
    const isMissing = !stock || lacks(stock, old.inputs);
    return { ...old, outputs: { name, image, ...(isMissing && { isMissing }) } };
  }

  /** The image stays: after a node was renamed, another resource stands for it. */
  delete(): Promise<void> {
    return Promise.resolve();
  }

  private async provide(inputs: NodeImageInputs, context: OperationContext): Promise<NodeImageOutputs> {
    const { name, connection, limits, cacheGigabytes = nodeImage.inputs.cacheGigabytes.default, ...build } = inputs;
    const wanted = { ...build, cacheGigabytes, seconds: withDefaultLimits(limits).installSeconds };
    await this.run.images.provide({ name, connection }, wanted, context).catch((error: unknown) => {
      // All machines of a platform wait for the same build.
      if (!(error instanceof StepError) || this.run.isFirstTime(error.message)) throw error;
      throw new StepError({ ...error.parts, cause: 'see the error of another node’s image', fix: undefined });
    });
    return { name, image: build.image };
  }
}
