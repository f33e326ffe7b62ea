/** `swarm:index:NodeImage`: an image that a machine builds for itself. */
import { isImageReference } from '../../../core/compose/image';
import { messageOf } from '../../../core/errors';
import { nodeImage } from '../../../core/settings/node-image';
import { type NodeImageInputs } from '../../../core/settings/values';
import { withDefaultLimits } from '../../../operations/access/limits';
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
import { packContext } from './archive';
import { buildImage, removeOldVersions, versionsOf } from './docker';

export interface NodeImageOutputs extends Pick<NodeImageInputs, 'name' | 'image'>, Checked {
  /** True if a refresh hasn't found the image on the machine. */
  isMissing?: boolean;
}

type Built = Existing<NodeImageInputs, NodeImageOutputs>;

export class NodeImageResource implements Resource<NodeImageInputs, NodeImageOutputs> {
  readonly token = 'swarm:index:NodeImage';

  /** Build contexts, packed once for all machines. */
  private readonly archives = new Map<string, Promise<Buffer>>();

  constructor(private readonly run: Run) {}

  check({ connection, limits, image }: PreviewInputs<NodeImageInputs>): CheckResult {
    const failures = [...connectionFailures(connection, 'connection'), ...limitFailures(limits)];
    if (isPresent(image) && !(isImageReference(image) && /^[^@]+:[^/@]+$/.test(image))) {
      failures.push({ property: 'image', reason: 'must be a name with a tag, and without a digest' });
    }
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
    return { id: inputs.name, outputs: await this.build(inputs, context) };
  }

  async update(old: Built, inputs: NodeImageInputs, context: OperationContext): Promise<NodeImageOutputs> {
    const canWait = isOnlyUnchecked(this.diff(old, inputs));
    if (canWait && (await isUnreachable(this.run, inputs, 'its images were not checked', context))) return old.outputs;
    const outputs = await this.build(inputs, context);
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
    const versions = await versionsOf(ssh, image, context.signal).catch((error: unknown): string[] => {
      context.signal.throwIfAborted();
      context.warn(messageOf(error));
      return [];
    });
    return { ...old, outputs: { name, image, ...(!versions.includes(image) && { isMissing: true }) } };
  }

  /** The image stays: after a node was renamed, another resource stands for it. */
  delete(): Promise<void> {
    return Promise.resolve();
  }

  /** Builds the image unless the machine has it. */
  private async build(inputs: NodeImageInputs, operation: OperationContext): Promise<NodeImageOutputs> {
    const { name, image, context, dockerfile = nodeImage.inputs.dockerfile.default, args = {}, limits } = inputs;
    const { signal } = operation;
    const ssh = await this.run.access.ssh(inputs, operation);
    if ((await versionsOf(ssh, image, signal)).includes(image)) return { name, image };
    const build = { image, context, dockerfile, args };
    const key = JSON.stringify(build);
    const archive = this.archives.get(key) ?? packContext(build);
    this.archives.set(key, archive);
    operation.status(`building ${context}`);
    await buildImage(ssh, build, await archive, {
      signal,
      timeoutSeconds: withDefaultLimits(limits).installSeconds,
      onStdout: (line) => {
        if (/^(Step \d|#\d+ \[)/.test(line)) operation.status(line);
      },
    });
    return { name, image };
  }
}
