/** The calls of the Engine API for the images of one machine. */
import { ApiError, type ApiRequest, type CallOptions } from './engine-client';
import { jsonLines } from './engine-streams';
import { type ApiFilter, type ApiImage, type ApiListedImage } from './types';
import { authenticated, WorkloadApi } from './workload-api';

interface Progress {
  stream?: string;
  errorDetail?: { message?: string };
}

export class ImageApi extends WorkloadApi {
  image(id: string, options?: CallOptions): Promise<ApiImage> {
    return this.client.json({ step: 'reading an image', path: `/images/${id}/json` }, options);
  }

  /** Lists images, the newest first. */
  images(filter?: ApiFilter, options?: CallOptions): Promise<ApiListedImage[]> {
    return this.client.json({ step: 'listing the images', path: '/images/json', filter }, options);
  }

  /**
   * Removes a name of an image. Removing the last name deletes the image, which the engine refuses while a container
   * uses it.
   */
  async imageRemove(name: string, options?: CallOptions): Promise<void> {
    await this.client.bytes({ step: `removing the image ${name}`, method: 'DELETE', path: `/images/${name}` }, options);
  }

  async imageTag(id: string, repo: string, tag: string, options?: CallOptions): Promise<void> {
    const call = { step: 'tagging an image', method: 'POST', path: `/images/${id}/tag`, repeatable: true } as const;
    await this.client.bytes({ ...call, query: { repo, tag } }, options);
  }

  /** @param authentication the header X-Registry-Auth, secret */
  imagePush(repository: string, tag: string, authentication: string, options?: CallOptions): Promise<void> {
    const call = { step: 'pushing an image', path: `/images/${repository}/push`, query: { tag }, repeatable: true };
    return this.transfer({ ...call, headers: { 'X-Registry-Auth': authentication } }, options);
  }

  /** @param authentication the header X-Registry-Auth, secret; undefined for none */
  imagePull(image: string, authentication: string | undefined, options?: CallOptions): Promise<void> {
    const call = { step: `pulling ${image}`, path: '/images/create', query: { fromImage: image }, repeatable: true };
    return this.transfer({ ...call, headers: authenticated(authentication) }, options);
  }

  /** Streams an image with all its layers, like `docker save`. */
  imageArchive(name: string, { signal, timeoutSeconds }: CallOptions = {}): AsyncGenerator<Buffer> {
    return this.client.stream({ step: `saving ${name}`, path: `/images/${name}/get` }, signal, timeoutSeconds);
  }

  /** @param name of the image in the archive, for messages */
  imageLoad(name: string, archive: AsyncIterable<Buffer>, options?: CallOptions): Promise<void> {
    return this.transfer({ step: `loading ${name}`, path: '/images/load', query: { quiet: true }, archive }, options);
  }

  /** Removes the least recently used parts of BuildKit's cache until it has at most `keptBytes`. */
  async pruneBuildCache(keptBytes: number, options?: CallOptions): Promise<void> {
    // API 1.48 has renamed the parameter.
    const query = { all: true, 'keep-storage': keptBytes, 'reserved-space': keptBytes };
    await this.client.json({ step: 'shrinking the build cache', method: 'POST', path: '/build/prune', query }, options);
  }

  /** The engine answers with status 200 at once, and reports a failure in its lines of progress. */
  private async transfer(call: ApiRequest, options?: CallOptions): Promise<void> {
    const answer = await this.client.bytes({ ...call, method: 'POST' }, options);
    for await (const { errorDetail, stream = '' } of jsonLines<Progress>([answer])) {
      // With containerd, a load succeeds although the image is unusable (moby, daemon/containerd/image_exporter.go).
      const failure = errorDetail?.message ?? /^Error unpacking image \S+ (.*)/.exec(stream)?.[1];
      if (failure !== undefined) throw new ApiError(this.client.machine, call.step, 500, failure);
    }
  }
}
