/**
 * A minimal image registry on this computer, for one `docker push`. ./store.ts lets a machine's engine push to it, to
 * get only some layers of an image. It serves no downloads, and answers only the engine that has its token. Source: OCI
 * Distribution Specification 1.1, "Push".
 */
import { randomUUID } from 'node:crypto';
import { type IncomingMessage, type OutgoingHttpHeaders, type ServerResponse } from 'node:http';
import { type BlobFile, type Blobs } from './blobs';

export const REPOSITORY = 'pulumi-swarm';

const ROUTE = new RegExp(`^/v2/${REPOSITORY}/(blobs/uploads|blobs|manifests)/([^/]*)$`);

type Answer = [status: number, headers?: OutgoingHttpHeaders];

export class PushRegistry {
  /** Secret: every user of the machine can connect to the port. */
  readonly token = randomUUID();
  readonly manifests: BlobFile[] = [];
  /** Why an upload could not be stored. */
  failure?: Error;
  private readonly uploads = new Map<string, BlobFile>();

  /** @param isWanted false for a blob that the registry pretends to have, so that the engine doesn't even read it */
  constructor(
    private readonly blobs: Blobs,
    private readonly isWanted: (digest: string) => boolean,
  ) {}

  async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const [status, headers] = await this.answer(request).catch((error: unknown): Answer => {
      this.failure = error as Error;
      // After a status of 500, the engine would try again for a minute.
      return [403, { Connection: 'close' }];
    });
    const common = { 'Content-Length': 0, 'Docker-Distribution-Api-Version': 'registry/2.0' };
    response.writeHead(status, { ...common, ...headers }).end();
  }

  private async answer(request: IncomingMessage): Promise<Answer> {
    if (request.headers.authorization !== `Bearer ${this.token}`)
      return [401, { 'WWW-Authenticate': `Bearer realm="${REPOSITORY}"`, Connection: 'close' }];
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://registry');
    const [, kind = '', name = ''] = ROUTE.exec(pathname) ?? [];
    const body = request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>;
    switch (`${request.method ?? ''} ${kind}`) {
      case 'HEAD blobs':
        return this.has(name) ? [200, this.headersOf(name)] : [404];
      case 'POST blobs/uploads':
        return this.beginUpload();
      case 'PATCH blobs/uploads':
      case 'PUT blobs/uploads':
        return this.continueUpload(name, body, searchParams.get('digest'));
      case 'PUT manifests':
        return this.storeManifest(body);
      default:
        return [404];
    }
  }

  private has(digest: string): boolean {
    return !this.isWanted(digest) || this.blobs.find(digest) !== undefined;
  }

  /**
   * Reports the size 1 for a blob that the registry only pretends to have. The older image store writes that wrong size
   * into its manifest.
   */
  private headersOf(digest: string): OutgoingHttpHeaders {
    return { 'Docker-Content-Digest': digest, 'Content-Length': this.blobs.find(digest)?.size ?? 1 };
  }

  private async beginUpload(): Promise<Answer> {
    const id = randomUUID();
    this.uploads.set(id, await this.blobs.create());
    return uploadAt(id, 0);
  }

  /** @param digest of the whole blob; null in all but the last request of an upload */
  private async continueUpload(id: string, body: AsyncIterable<Buffer>, digest: string | null): Promise<Answer> {
    const blob = this.uploads.get(id);
    if (!blob) return [404];
    await blob.append(body);
    if (digest === null) return uploadAt(id, blob.size);
    this.uploads.delete(id);
    return blob.digest === digest ? created('blobs', blob) : [400];
  }

  private async storeManifest(body: AsyncIterable<Buffer>): Promise<Answer> {
    const manifest = await this.blobs.create();
    await manifest.append(body);
    this.manifests.push(manifest);
    return created('manifests', manifest);
  }
}

function uploadAt(id: string, size: number): Answer {
  const Location = `/v2/${REPOSITORY}/blobs/uploads/${id}`;
  return [202, { Location, 'Docker-Upload-Uuid': id, Range: `0-${Math.max(size - 1, 0)}` }];
}

function created(kind: string, { digest }: BlobFile): Answer {
  return [201, { Location: `/v2/${REPOSITORY}/${kind}/${digest}`, 'Docker-Content-Digest': digest }];
}
