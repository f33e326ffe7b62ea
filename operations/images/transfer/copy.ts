/**
 * Copies an image from one machine to others, through this computer. The source pushes only the layers that a target lacks,
 * and the target loads them, so no machine reads a layer that hasn't changed.
 */
import { repositoryOf } from '../../../core/compose/image';
import { isConnectionFailure, messageOf, StepError } from '../../../core/errors';
import { sizeText } from '../../../core/text/sizes';
import { type SshConnection } from '../../../core/ssh/session';
import { Mutex } from '../../access/mutex';
import { type StepContext } from '../../context';
import { DISK_FULL } from '../build-output';
import { imageArchive, type Manifest } from './archive';
import { Blobs } from './blobs';
import { ImageStore, type StoredImage, type TransferLimits } from './store';

/** Upper bound for the size of the manifests in one download. */
const MANIFEST_BYTES = 1e6;

/** An image on its source machine, from which it is copied to other machines. */
export class Original {
  private readonly source: ImageStore;
  /** A layer is downloaded once for all targets. */
  private readonly blobs = new Blobs();
  private readonly downloads = new Mutex();
  private stored?: Promise<StoredImage>;
  private manifest?: Manifest;

  /**
   * @param image the name that the copies get
   * @param seconds time limit of each transfer
   * @param nameOnSource default: the same name
   */
  constructor(
    readonly ssh: SshConnection,
    private readonly image: string,
    private readonly seconds: number,
    private readonly nameOnSource = image,
  ) {
    this.source = ImageStore.of(ssh);
  }

  /** @throws StepError */
  async copyTo(ssh: SshConnection, context: StepContext): Promise<void> {
    const target = ImageStore.of(ssh);
    const limits = { signal: context.signal, timeoutSeconds: this.seconds };
    const copy = async (): Promise<void> => {
      const stored = await (this.stored ??= this.source.inspect(this.nameOnSource, context.signal));
      await this.copyMissingLayers(stored, target, limits, context).catch(async (error: unknown) => {
        const isFull =
          error instanceof StepError && error.parts.subject === ssh.machine && DISK_FULL.test(error.message);
        if (context.signal.aborted || isConnectionFailure(error) || isFull) throw error;
        // After any other failure, falls back to `docker save` and `docker load`: a slow release is better than none.
        context.warn(`${ssh.machine} gets the whole image, which takes longer: ${messageOf(error)}`);
        await this.copyWhole(target, limits);
      });
    };
    await target.arrivals.run(context.signal, copy).catch((error: unknown) => {
      throw error instanceof StepError ? new StepError({ ...error.parts, fix: fixFor(error) }) : error;
    });
  }

  /** Frees the space of the downloads. */
  close(): Promise<void> {
    return this.blobs.close();
  }

  private async copyWhole(target: ImageStore, limits: TransferLimits): Promise<void> {
    const { image, nameOnSource } = this;
    const { api } = this.source;
    const copy = (): Promise<void> => target.load(image, api.imageArchive(image, limits), limits);
    if (nameOnSource === image) return copy();
    // An archive has the name under which it was saved, so the source needs the new name for that time.
    return this.downloads.run(limits.signal, async () => {
      const repository = repositoryOf(image);
      await api.imageTag(nameOnSource, repository, image.slice(repository.length + 1), { signal: limits.signal });
      await copy().finally(() => api.imageRemove(image, { timeoutSeconds: 5 }).catch(() => undefined));
    });
  }

  private async copyMissingLayers(
    stored: StoredImage,
    target: ImageStore,
    limits: TransferLimits,
    context: StepContext,
  ): Promise<void> {
    const { closest, shared } = await target.closestTo({ ...stored, name: this.image }, limits.signal);
    const describeLayersAbove = (count: number): string =>
      `${stored.layers.length - count} of ${stored.layers.length} layers from ${this.ssh.machine}`;
    context.status(`copying ${describeLayersAbove(shared)}`);
    // The target's manifest has to name the shared layers in the compressed form in which the target stores them. With
    // the older image store there is no such form, and the source's is used. If the target's image turns out to be
    // incomplete, `kept` is empty, and the second download fetches the remaining layers.
    const [targetLayers, { layers }] = await Promise.all([
      closest && target.compressedLayers(closest, limits),
      this.download(stored, shared, limits),
    ]);
    const kept = (targetLayers ?? layers).slice(0, shared);
    const manifest = await this.download(stored, kept.length, limits);
    const blobs = digestsAbove(kept.length, manifest).flatMap((digest) => this.blobs.find(digest) ?? []);
    const forTarget = { ...manifest, layers: [...kept, ...manifest.layers.slice(kept.length)] };
    await target.load(this.image, imageArchive(this.image, forTarget, blobs), limits);
    const bytes = blobs.reduce((sum, { size }) => sum + size, 0);
    const fetched =
      this.blobs.size > bytes + MANIFEST_BYTES ? `; ${sizeText(this.blobs.size)} downloaded to this computer` : '';
    context.info(`copied ${describeLayersAbove(kept.length)}: ${sizeText(bytes)}${fetched}`);
  }

  /** Makes sure that this computer has the image's configuration, and all but its lowest `shared` layers. */
  private download(stored: StoredImage, shared: number, limits: TransferLimits): Promise<Manifest> {
    const { source, blobs } = this;
    const isComplete = (manifest: Manifest): boolean =>
      digestsAbove(shared, manifest).every((digest) => blobs.find(digest));
    return this.downloads.run(limits.signal, async () => {
      // Only the manifest maps digests to layers, and a push sends it last, so a second push may be needed. With the
      // older image store, one push is usually enough: the image's id is the digest of its configuration, and the
      // engine uploads new layers without asking whether the registry has them.
      this.manifest ??= await source.push(stored, blobs, (digest) => shared === 0 || digest === stored.id, limits);
      if (isComplete(this.manifest)) return this.manifest;
      const needed = digestsAbove(shared, this.manifest);
      const unneeded = digestsAbove(0, this.manifest).filter((digest) => !needed.includes(digest));
      // The older store may compress a layer differently this time, under a digest that the manifest doesn't have.
      this.manifest = await source.push(stored, blobs, (digest) => !unneeded.includes(digest), limits);
      if (isComplete(this.manifest)) return this.manifest;
      throw new StepError({ subject: this.ssh.machine, step: `pushing ${this.image}`, cause: 'a layer is missing' });
    });
  }
}

/** Lists the digests of an image's configuration, and of all but its lowest `shared` layers. */
function digestsAbove(shared: number, { config, layers }: Manifest): string[] {
  return [...new Set([config, ...layers.slice(shared)].map(({ digest }) => digest))];
}

function fixFor({ code, parts: { subject: machine, cause, fix } }: StepError): string | undefined {
  if (code === 'time-limit')
    return `check that Docker runs on ${machine}; for a slow link, raise limits.installSeconds`;
  return DISK_FULL.test(cause) ? `make room on the disk of ${machine}, and run it again` : fix;
}
