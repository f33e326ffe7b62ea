/**
 * Writes an archive for `docker load` that lacks the layers which the engine has. containerd reads index.json (OCI Image
 * Layout 1.0), and the older image store manifest.json.
 */
import { createHash } from 'node:crypto';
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
const BLOCK_BYTES = 512;

/** @param blobs the configuration, and the layers that the engine lacks */
export async function* imageArchive(
  image: string,
  manifest: Manifest,
  blobs: readonly BlobFile[],
): AsyncGenerator<Buffer> {
  for (const blob of blobs) {
    yield tarHeader(pathOf(blob), blob.size);
    yield* blob.chunks();
    yield padding(blob.size);
  }
  const { mediaType = OCI_MANIFEST, config, layers } = manifest;
  const text = JSON.stringify(manifest);
  const digest = `sha256:${createHash('sha256').update(text).digest('hex')}`;
  const annotations = { 'io.containerd.image.name': fullName(image) };
  const index = { schemaVersion: 2, manifests: [{ mediaType, digest, size: Buffer.byteLength(text), annotations }] };
  // These come last, so that an archive which is cut off has no image.
  yield Buffer.concat([
    jsonFile(pathOf({ digest }), manifest),
    jsonFile('oci-layout', { imageLayoutVersion: '1.0.0' }),
    jsonFile('index.json', index),
    jsonFile('manifest.json', [{ Config: pathOf(config), RepoTags: [image], Layers: layers.map(pathOf) }]),
    Buffer.alloc(2 * BLOCK_BYTES),
  ]);
}

function pathOf({ digest }: Pick<Descriptor, 'digest'>): string {
  return `blobs/${digest.replace(':', '/')}`;
}

/** containerd doesn't complete the names of Docker Hub. */
function fullName(image: string): string {
  const name = normalImage(image);
  return hasRegistry(name) ? name : `docker.io/${name.includes('/') ? '' : 'library/'}${name}`;
}

function jsonFile(name: string, value: unknown): Buffer {
  const content = Buffer.from(JSON.stringify(value));
  return Buffer.concat([tarHeader(name, content.length), content, padding(content.length)]);
}

/** Offsets in the header of a file. Source: GNU tar's manual, "Basic Tar Format". */
const FIELD = { mode: 100, size: 124, checksum: 148, type: 156, magic: 257 };

function tarHeader(name: string, size: number): Buffer {
  const header = Buffer.alloc(BLOCK_BYTES);
  header.write(name);
  header.write('0000644', FIELD.mode);
  // The highest bit marks a binary number. Octal digits would end at 8 GiB.
  header.writeUInt8(0x80, FIELD.size);
  header.writeBigUInt64BE(BigInt(size), FIELD.size + 4);
  header.write('0', FIELD.type);
  header.write('ustar  ', FIELD.magic);
  header.fill(' ', FIELD.checksum, FIELD.type);
  const checksum = header.reduce((sum, byte) => sum + byte, 0);
  header.write(`${checksum.toString(8).padStart(6, '0')}\0`, FIELD.checksum);
  return header;
}

function padding(size: number): Buffer {
  return Buffer.alloc((BLOCK_BYTES - (size % BLOCK_BYTES)) % BLOCK_BYTES);
}
