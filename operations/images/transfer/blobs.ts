/**
 * Stores the blobs of an image (layers, configurations and manifests) in temporary files of this computer, while the
 * image is copied between machines. The source's engine pushes them to ./registry.ts, and ./copy.ts sends them on.
 */
import { createHash } from 'node:crypto';
import * as fs from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const CHUNK_BYTES = 256 * 1024;

export class BlobFile {
  size = 0;
  private readonly hash = createHash('sha256');

  constructor(private readonly file: fs.FileHandle) {}

  /** Computed from the received bytes, so that a blob is never found under a wrong digest. */
  get digest(): string {
    return `sha256:${this.hash.copy().digest('hex')}`;
  }

  async append(chunks: AsyncIterable<Buffer>): Promise<void> {
    for await (const chunk of chunks) {
      await this.file.appendFile(chunk);
      this.hash.update(chunk);
      this.size += chunk.length;
    }
  }

  /** Reads the blob from its beginning, whoever else reads it at the same time. */
  async *chunks(): AsyncGenerator<Buffer> {
    for (let position = 0; position < this.size;) {
      const { buffer, bytesRead } = await this.file.read(Buffer.allocUnsafe(CHUNK_BYTES), 0, CHUNK_BYTES, position);
      position += bytesRead;
      yield buffer.subarray(0, bytesRead);
    }
  }

  close(): Promise<void> {
    return this.file.close();
  }
}

export class Blobs {
  private readonly files: BlobFile[] = [];

  get size(): number {
    return this.files.reduce((sum, { size }) => sum + size, 0);
  }

  /** Opens a file, and deletes its name at once. Nobody else can read it, and it is gone however the process ends. */
  async create(): Promise<BlobFile> {
    const folder = await fs.mkdtemp(join(tmpdir(), 'pulumi-swarm-image-'));
    try {
      const blob = new BlobFile(await fs.open(join(folder, 'blob'), 'a+', 0o600));
      this.files.push(blob);
      return blob;
    } finally {
      await fs.rm(folder, { recursive: true });
    }
  }

  find(digest: string): BlobFile | undefined {
    return this.files.find((blob) => blob.digest === digest);
  }

  /** Frees their space. */
  async close(): Promise<void> {
    await Promise.allSettled(this.files.splice(0).map((blob) => blob.close()));
  }
}
