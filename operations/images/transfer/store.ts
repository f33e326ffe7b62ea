/**
 * The images of one machine's engine, for ./copy.ts: finds out which layers the engine has, exports single layers by a
 * push to this computer, and loads archives. Docker has two image stores, containerd's and the older one, which differ
 * in whether they keep layers compressed.
 */
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { repositoryOf } from '../../../core/compose/image';
import { ApiError, EngineApi } from '../../../core/docker/engine-api';
import { type ApiVersion } from '../../../core/docker/types';
import { hasStepFailed, messageOf, StepError } from '../../../core/errors';
import { authenticationHeader } from '../../../core/registries';
import { type SshConnection } from '../../../core/ssh/session';
import { Mutex } from '../../access/mutex';
import { ignoreNotFound } from '../../access/services';
import { type Closest, closestImage, likelyRelatives } from '../plan';
import { type Descriptor, type Manifest } from './archive';
import { Blobs } from './blobs';
import { type ImageListener, listenOn } from './listener';
import { PushRegistry, REPOSITORY } from './registry';

/** Lets `docker image prune --all` spare these images, which can't be pulled again. */
export const BUILT_LABEL = 'pulumi-swarm.built';

/** All pushes use this temporary tag, so the next push removes a tag that a killed run has left behind. */
const TAG = 'copy';

export interface StoredImage {
  id: string;
  /** The name or id by which it was found. */
  name: string;
  /** Digests of the layers without compression, the lowest first. They are the same on every engine. */
  layers: readonly string[];
  /** The result of {@link ImageStore.compressedLayers}, once it is known. */
  compressed?: Descriptor[];
}

export interface TransferLimits {
  signal: AbortSignal;
  timeoutSeconds: number;
}

const stores = new WeakMap<SshConnection, ImageStore>();

export class ImageStore {
  readonly api: EngineApi;
  /** Images arrive one after the other, so that a base which they share travels once. */
  readonly arrivals = new Mutex();
  private readonly pushes = new Mutex();
  /** The images that were remembered or loaded. */
  private readonly known: StoredImage[] = [];
  private knownVersion?: Promise<ApiVersion>;
  private isContainerd?: boolean;
  private listener?: ImageListener;
  /** Set during a push. */
  private registry?: PushRegistry;

  private constructor(private readonly ssh: SshConnection) {
    this.api = new EngineApi(ssh);
  }

  /** Returns the store of a connection. All callers share it. */
  static of(ssh: SshConnection): ImageStore {
    const store = stores.get(ssh) ?? new ImageStore(ssh);
    stores.set(ssh, store);
    return store;
  }

  /** Asks once: the engine starts three programs for each answer. */
  version(signal: AbortSignal): Promise<ApiVersion> {
    this.knownVersion ??= this.api.version({ signal }).catch((error: unknown) => {
      // This run may still install or start the engine.
      this.knownVersion = undefined;
      throw error;
    });
    return this.knownVersion;
  }

  async inspect(name: string, signal: AbortSignal): Promise<StoredImage> {
    const { Id: id, RootFS } = await this.api.image(name, { signal });
    return { id, name, layers: RootFS?.Layers ?? [] };
  }

  /**
   * Caches the layers of an image that new images probably share, such as the running version. Does nothing if the
   * image is gone. Calling this during a build makes the later copy faster.
   */
  async remember(name: string, limits: TransferLimits): Promise<void> {
    const image = await this.inspect(name, limits.signal).catch(ignoreNotFound);
    if (!image) return;
    this.known.push(image);
    await this.compressedLayers(image, limits);
  }

  /** Returns how many of an image's lowest layers the engine has, and in which of its images. */
  async closestTo({ name, layers }: StoredImage, signal: AbortSignal): Promise<Closest<StoredImage>> {
    // A known version of the same image is taken without a search, as it nearly always shares the most layers. Listing
    // all images is slow with containerd: 0.1 s for each image on the lab.
    const likely = closestImage(layers, this.known);
    const hasVersion = this.known.some((image) => repositoryOf(image.name) === repositoryOf(name));
    if (hasVersion && likely.shared > 0) return likely;
    const [all, usesContainerd] = await Promise.all([this.api.images({}, { signal }), this.usesContainerd(signal)]);
    // With containerd, only built images count. A pulled image may lack compressed layers, as a pull skips each layer
    // that containerd has unpacked already.
    const whole = all.filter(({ Labels }) => !usesContainerd || Labels?.[BUILT_LABEL] !== undefined);
    const inspections = likelyRelatives(name, whole).map((id) => this.inspect(id, signal).catch(ignoreNotFound));
    return closestImage(
      layers,
      (await Promise.all(inspections)).flatMap((image) => image ?? []),
    );
  }

  /**
   * Returns the compressed layers of an image, as this engine stores them. containerd keeps each layer as it arrived,
   * and another engine may have compressed the same layer differently. An image whose manifest names the other engine's
   * form would run, but could not be copied on to a new node.
   * @returns undefined for the older image store, which keeps no compressed layers; an empty list if the image is
   * incomplete
   */
  async compressedLayers(image: StoredImage, limits: TransferLimits): Promise<Descriptor[] | undefined> {
    if (image.compressed || !(await this.usesContainerd(limits.signal))) return image.compressed;
    const blobs = new Blobs();
    try {
      // A push that wants no blob still delivers the manifest, which lists the layers.
      return (image.compressed = (await this.push(image, blobs, () => false, limits)).layers);
    } catch (error) {
      if (error instanceof ApiError) return [];
      throw error;
    } finally {
      await blobs.close();
    }
  }

  /** @throws StepError */
  async load(name: string, archive: AsyncIterable<Buffer>, limits: TransferLimits): Promise<void> {
    await this.api.imageLoad(name, archive, limits).catch(async (error: unknown) => {
      // Removes the image, as containerd keeps one that it couldn't unpack. The next run would take it for complete.
      if (error instanceof ApiError) await this.api.imageRemove(name, { signal: limits.signal }).catch(() => undefined);
      throw error;
    });
    this.known.push(await this.inspect(name, limits.signal));
  }

  /** Opens the port for {@link push} ahead of time. */
  async preparePush(signal: AbortSignal): Promise<void> {
    await this.pushes.run(signal, () => this.listen(signal));
  }

  /**
   * Lets the engine push an image to this computer. Unlike `docker save`, a push doesn't read the layers that aren't wanted.
   * @param blobs gets the wanted blobs, and those whose digests the engine can't tell without compressing them
   * @throws StepError
   */
  push(
    image: StoredImage,
    blobs: Blobs,
    isWanted: (digest: string) => boolean,
    limits: TransferLimits,
  ): Promise<Manifest> {
    return this.pushes.run(limits.signal, async () => {
      const registry = (this.registry = new PushRegistry(blobs, isWanted));
      try {
        await this.pushTo(await this.listen(limits.signal), registry.token, image, limits);
        return await manifestOf(registry);
      } catch (error) {
        // If this computer couldn't store an upload, as on a full disk, the engine only reports a refused push, so the
        // registry's failure is the cause. A lost connection or a cancellation keeps its own error.
        if (error instanceof StepError && (!hasStepFailed(error) || !registry.failure)) throw error;
        const cause = registry.failure ? `on this computer: ${registry.failure.message}` : messageOf(error);
        throw new StepError({ subject: this.ssh.machine, step: 'pushing an image', cause });
      } finally {
        this.registry = undefined;
      }
    });
  }

  private async usesContainerd(signal: AbortSignal): Promise<boolean> {
    this.isContainerd ??= String((await this.api.info({ signal })).DriverStatus).includes('io.containerd.snapshotter');
    return this.isContainerd;
  }

  private async pushTo(
    { port }: ImageListener,
    token: string,
    { name }: StoredImage,
    limits: TransferLimits,
  ): Promise<void> {
    // Engines trust a registry on a loopback address without TLS, and use no proxy for it.
    const host = `127.0.0.1:${port}`;
    const repository = `${host}/${REPOSITORY}`;
    await this.api.imageTag(name, repository, TAG, { signal: limits.signal });
    try {
      await this.api.imagePush(repository, TAG, authenticationHeader(host, { registryToken: token }), limits);
    } finally {
      await this.api.imageRemove(`${repository}:${TAG}`, { timeoutSeconds: 5 }).catch(() => undefined);
    }
  }

  private async listen(signal: AbortSignal): Promise<ImageListener> {
    if (this.listener?.isOpen) return this.listener;
    const server = createServer({ requestTimeout: 0 }, (request, response) => {
      if (this.registry) void this.registry.serve(request, response);
      else request.socket.destroy();
    });
    return (this.listener = await listenOn(this.ssh, (connection) => server.emit('connection', connection), signal));
  }
}

/** Returns the pushed manifest whose layers are file systems. An image with attestations has further manifests. */
async function manifestOf({ manifests }: PushRegistry): Promise<Manifest> {
  const parsed = (await Promise.all(manifests.map((blob) => json(blob.chunks())))) as Partial<Manifest>[];
  const found = parsed.find(
    ({ config, layers }) => config && !layers?.some(({ mediaType }) => mediaType.endsWith('json')),
  );
  if (!found?.config) throw new Error('the engine has pushed no manifest');
  return { ...found, config: found.config, layers: found.layers ?? [] };
}
