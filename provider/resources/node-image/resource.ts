/**
 * `swarm:index:NodeImage`: makes sure that one machine has one image, without a registry. The image is built there, or
 * copied from another node (operations/images/supply.ts).
 *
 * If the machine is down, the resource is stored as pending, and its node gets a label that keeps the image's tasks off
 * it. A later run delivers the image and removes the label.
 */
import { isImageReference } from '../../../core/compose/image';
import { SECRET_ID, SECRET_ID_RULE } from '../../../core/docker/build/image-source';
import { hasStepFailed, messageOf, StepError } from '../../../core/errors';
import { SEE_OTHER_NODE } from '../../../core/failure-notes';
import { isBuiltOnNodes } from '../../../core/registries';
import { nodeImage } from '../../../core/settings/node-image';
import { type NodeImageInputs } from '../../../core/settings/values';
import { shortImage } from '../../../core/swarm/missing-images';
import { type RunOnManager } from '../../../operations/access/access';
import { withDefaultLimits } from '../../../operations/access/limits';
import { markImageMissing, markImagePresent } from '../../../operations/images/labels';
import { removeOldVersions, stockOf } from '../../../operations/images/stock';
import { lacks, type WantedImage } from '../../../operations/images/supply';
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
import {
  assertNotImported,
  connectionFailures,
  getResolved,
  identityDiff,
  isPresent,
  valueDiff,
  limitFailures,
} from '../../run/inputs';
import { brokenEngine } from '../../run/outages/broken';
import { type RunParts } from '../../run/run';
import { connectForRefresh, isOnlyUnchecked, uncheckedDiff, type Checked } from '../../run/outages/unchecked';
import { connectionFailure, isUnreachable, UNREACHABLE_CODES, warnOfUnreachable } from '../../run/outages/unreachable';
import { promotionFailures } from '../promoted-image/failures';

export interface NodeImageOutputs extends Pick<NodeImageInputs, 'name' | 'image'>, Checked {
  /** True if a refresh hasn't found the image on the machine. */
  isMissing?: boolean;
}

type StoredImage = Existing<NodeImageInputs, NodeImageOutputs>;

export class NodeImageResource implements Resource<NodeImageInputs, NodeImageOutputs> {
  readonly token = 'swarm:index:NodeImage';

  constructor(private readonly run: RunParts<'access' | 'downNodes' | 'failures' | 'images' | 'notices' | 'origins'>) {}

  check(inputs: PreviewInputs<NodeImageInputs>, { urn }: CheckContext): CheckResult {
    const { connection, limits, image, secrets, cacheGigabytes } = inputs;
    const known = getResolved(inputs);
    if (isPresent(image)) this.run.images.declareImage(image, known && this.wantedBy(known, urn));
    const failures = [
      ...connectionFailures(connection, 'connection'),
      ...limitFailures(limits),
      ...promotionFailures(inputs, urn),
    ];
    // Accepts `registry.lan:5000/web:1`, but neither `registry.lan:5000/web` nor `web:1@sha256:…`.
    if (isPresent(image) && !(isImageReference(image) && /^[^@]+:[^/@]+$/.test(image))) {
      failures.push({ property: 'image', reason: 'must be a name with a tag, and without a digest' });
    }
    const ids = typeof secrets === 'object' ? Object.keys(secrets) : [];
    for (const id of ids.filter((one) => !SECRET_ID.test(one)))
      failures.push({ property: 'secrets', reason: `${id}: ${SECRET_ID_RULE}` });
    if (typeof cacheGigabytes === 'number' && cacheGigabytes < 0)
      failures.push({ property: 'cacheGigabytes', reason: 'must not be negative' });
    return { failures };
  }

  diff({ inputs, outputs }: StoredImage, news: PreviewInputs<NodeImageInputs>): Diff {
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

  describe(_news: PreviewInputs<NodeImageInputs>, old: StoredImage | undefined): string[] {
    if (old?.outputs.isPending) return [`the machine was down, and has missed ${old.outputs.image}`];
    return old?.outputs.isMissing ? [`${old.outputs.image} was not found on the machine`] : [];
  }

  preview({ name, image }: PreviewInputs<NodeImageInputs>): WithUnknowns<NodeImageOutputs> {
    return { name, image };
  }

  async create(inputs: NodeImageInputs, context: OperationContext): Promise<{ id: string; outputs: NodeImageOutputs }> {
    return { id: inputs.name, outputs: await this.provide(inputs, context) };
  }

  async update(old: StoredImage, inputs: NodeImageInputs, context: OperationContext): Promise<NodeImageOutputs> {
    // "Unchecked" means that the last refresh couldn't reach the machine. If that is the only difference, the update can
    // wait for the machine. A pending image goes on to `provide` instead, which labels the node again if it is still down.
    const canWait = isOnlyUnchecked(this.diff(old, inputs)) && !old.outputs.isPending;
    if (canWait && (await isUnreachable(this.run, inputs, 'its images were not checked', context))) return old.outputs;
    const outputs = await this.provide(inputs, context, old.outputs.image);
    // The resource stays pending while no manager answers, as the node's label couldn't be removed then.
    if (old.outputs.isPending && !(await this.hasManagerAnswered(context))) return { ...outputs, isPending: true };
    // Removes old versions only of an image that a program has named itself. Those of the environment's own images are
    // removed by the stacks, as only they know what a rollback needs.
    if (!isBuiltOnNodes(inputs.image) && !outputs.isPending)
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
    const ssh = await connectForRefresh(this.run, { name, connection }, context);
    if (!ssh) return { ...old, outputs: { ...(old.outputs as NodeImageOutputs), isUnchecked: true } };
    // The refresh has to succeed while Docker is stopped: the update that follows starts Docker, and checks again.
    const step = { subject: name, step: 'looking for the image' };
    const stock = await this.run.downNodes
      .unlessDown(step, context, (signal) => stockOf(ssh, image, signal))
      .catch(async (error: unknown) => {
        context.signal.throwIfAborted();
        // No warning for a node that is Down: its Engine resource reports the cause.
        if (!(await this.run.downNodes.isDown(name, context))) context.warn(messageOf(error));
        return undefined;
      });
    const isMissing = !stock || lacks(stock, old.inputs);
    // A pending resource stays pending even if the image is there: the node's label still has to be removed.
    const { isPending } = old.outputs;
    return { ...old, outputs: { name, image, ...(isMissing && { isMissing }), ...(isPending && { isPending }) } };
  }

  /** The image stays: after a node was renamed, another resource stands for it. */
  delete(): Promise<void> {
    return Promise.resolve();
  }

  /** Goes by the last request for the list of nodes, of any age. That list is only empty if no manager has answered. */
  private async hasManagerAnswered(context: OperationContext): Promise<boolean> {
    return (await this.run.downNodes.byMachine(context, Infinity)).size > 0;
  }

  /** Succeeds for a node that can't be reached, as the stacks then keep the image's tasks off that node. */
  private async provide(
    inputs: NodeImageInputs,
    context: OperationContext,
    previous?: string,
  ): Promise<NodeImageOutputs> {
    const { name, connection, image } = inputs;
    try {
      await this.run.images.provide({ name, connection }, { ...this.wantedBy(inputs, context.urn), previous }, context);
    } catch (error) {
      if (await this.postpone(inputs, error, context)) return { name, image, isPending: true };
      // The state is still true after a failed build or copy, so the next run needs no refresh.
      this.run.failures.recordContained(context.urn, error);
      // All machines of a platform wait for the same build, so only the first shows its error in full.
      if (!(error instanceof StepError) || this.run.notices.isFirstTime(error.message)) throw error;
      throw new StepError({ ...error.parts, code: 'repeated', cause: SEE_OTHER_NODE, details: [], fix: undefined });
    }
    // Removes the label that says the image is missing. Only an earlier run can have set it, so a cached node list of
    // any age will do.
    const node = await this.run.downNodes.nodeOf(name, context, Infinity);
    if (node)
      await this.changeLabels(inputs, context, (onManager) => markImagePresent(onManager, node, image, context));
    return { name, image };
  }

  /**
   * Lets the image wait if its machine is unreachable or broken: labels the node as lacking the image, and warns.
   * @returns false if the error has another cause, or the swarm doesn't list the node
   */
  private async postpone(inputs: NodeImageInputs, error: unknown, context: OperationContext): Promise<boolean> {
    const { name, image } = inputs;
    const mayBeOff = error instanceof StepError && (UNREACHABLE_CODES.includes(error.code) || hasStepFailed(error));
    if (!mayBeOff || error.parts.subject !== name) return false;
    // The machine may also have died in the middle of a copy.
    const failure = await this.whyUnusable(inputs, error, context);
    if (failure === undefined) return false;
    const node = await this.run.downNodes.nodeOf(name, context);
    if (!node) return false;
    await this.changeLabels(inputs, context, (onManager) => markImageMissing(onManager, node, image, context));
    const consequence =
      `the image ${shortImage(image)} waits for ${name}: its tasks are kept off that node, ` +
      `until you run \`up\` with ${name} back`;
    warnOfUnreachable(this.run, name, failure, consequence, context);
    return true;
  }

  /** Returns undefined if the machine and its engine work, so that the failure is that of the image. */
  private async whyUnusable(
    inputs: NodeImageInputs,
    error: StepError,
    context: OperationContext,
  ): Promise<string | undefined> {
    if (error.code === 'unreachable') return error.message;
    return (await connectionFailure(this.run, inputs, context)) ?? brokenEngine(this.run, inputs, context);
  }

  /** Changes the labels of a node for one image at a time, as swarm refuses concurrent changes. */
  private changeLabels(
    { name, limits }: NodeImageInputs,
    context: OperationContext,
    change: (onManager: RunOnManager) => Promise<void>,
  ): Promise<void> {
    const { access, downNodes } = this.run;
    const swarm = { managers: downNodes.managers, limits };
    return access.mutexes
      .get(`image labels of ${name}`)
      .run(context.signal, () => change((work) => access.onManager(swarm, context, work)));
  }

  /** Returns the request for the image supply. With `from`, the image is fetched from that environment, not built. */
  private wantedBy({ name: _name, connection, limits, from, ...build }: NodeImageInputs, urn: string): WantedImage {
    const { image, cacheGigabytes = nodeImage.inputs.cacheGigabytes.default } = build;
    const seconds = withDefaultLimits(limits).installSeconds;
    const wanted = { ...build, cacheGigabytes, seconds };
    if (from === undefined) return wanted;
    const findOriginal: WantedImage['findOriginal'] = async (platform, context) => {
      const origin = await this.run.origins.open({ image, from }, urn, connection);
      return origin.original({ image, from }, platform, seconds, context);
    };
    return { ...wanted, findOriginal };
  }
}
