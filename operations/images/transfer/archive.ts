/**
 * Writes an image as an archive for `docker load`, without the layers that the receiving engine already has. The
 * archive suits both of Docker's image stores: containerd reads index.json (OCI Image Layout 1.0), and the older store
 * reads manifest.json.
 */
import { createHash } from 'node:crypto';
import { pipeline } from 'node:stream/promises';
import { pack, type Pack } from 'tar-stream';
import { normalImage } from '../../../core/compose/image';
import { hasRegistry } from '../../../core/registries';
import { type BlobFile } from './blobs';

/** Names a blob. The digest of a layer is that of its compressed form. */
export interface Descriptor {
  mediaType: string;
  digest: string;
  size: number;
}

export interface Manifest {
  mediaType?: string;
  config: Descriptor;
  /** The lowest first. */
  layers: Descriptor[];
}

const OCI_MANIFEST = 'application/vnd.oci.image.manifest.v1+json';

/** @param blobs the configuration, and the layers that the engine lacks */
export async function* imageArchive(
  image: string,
  manifest: Manifest,
  blobs: readonly BlobFile[],
): AsyncGenerator<Buffer> {
  const archive = pack();
  addFiles(archive, image, manifest, blobs).catch((error: unknown) => {
    archive.destroy(error as Error);
  });
  yield* archive as AsyncIterable<Buffer>;
}

async function addFiles(archive: Pack, image: string, manifest: Manifest, blobs: readonly BlobFile[]): Promise<void> {
  for (const blob of blobs) await pipeline(blob.chunks(), archive.entry({ name: pathOf(blob), size: blob.size }));
  const { mediaType = OCI_MANIFEST, config, layers } = manifest;
  const text = JSON.stringify(manifest);
  const digest = `sha256:${createHash('sha256').update(text).digest('hex')}`;
  const annotations = { 'io.containerd.image.name': fullName(image) };
  const index = { schemaVersion: 2, manifests: [{ mediaType, digest, size: Buffer.byteLength(text), annotations }] };
  // These come last, so that an archive which is cut off has no image.
  archive.entry({ name: pathOf({ digest }) }, text);
  archive.entry({ name: 'oci-layout' }, JSON.stringify({ imageLayoutVersion: '1.0.0' }));
  archive.entry({ name: 'index.json' }, JSON.stringify(index));
  const older = [{ Config: pathOf(config), RepoTags: [image], Layers: layers.map(pathOf) }];
  archive.entry({ name: 'manifest.json' }, JSON.stringify(older));
  archive.finalize();
}

function pathOf({ digest }: Pick<Descriptor, 'digest'>): string {
  return `blobs/${digest.replace(':', '/')}`;
}

/** Returns `docker.io/library/nginx:1` for `nginx:1`, as containerd doesn't complete the names of Docker Hub. */
function fullName(image: string): string {
  const name = normalImage(image);
  return hasRegistry(name) ? name : `docker.io/${name.includes('/') ? '' : 'library/'}${name}`;
}
