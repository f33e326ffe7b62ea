/** Copies an image from one machine to others through this computer, without the layers that they have. */
import * as fs from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { StepError } from '../../core/errors';
import { lastLines } from '../../core/ssh/output';
import { scriptCall } from '../../core/ssh/script';
import { type SshConnection } from '../../core/ssh/session';
import { quote } from '../../core/ssh/shell';
import { type StepContext } from '../context';
import loadScript from './load.sh';
import { sharedLayers } from './plan';
import saveScript from './save.sh';
import { allLayers, layersOf } from './stock';
import { sizeText } from '../../core/sizes';
import { pipe, type Piped } from './streams';

const CHUNK_BYTES = 256 * 1024;

/** An image on the machine that others get it from. */
export class Original {
  private layers?: Promise<string[]>;
  /** By the number of layers that they leave out. Machines that lack the same layers share one download. */
  private readonly archives = new Map<number, Promise<fs.FileHandle>>();

  /** @param seconds time limit of each transfer */
  constructor(
    readonly ssh: SshConnection,
    private readonly image: string,
    private readonly seconds: number,
  ) {}

  /** @throws StepError */
  async copyTo(target: SshConnection, context: StepContext): Promise<void> {
    const { ssh, image } = this;
    this.layers ??= layersOf(ssh, image, context.signal);
    const [layers, present] = await Promise.all([this.layers, allLayers(target, context.signal)]);
    let bytes = 0;
    let failure = '';
    // containerd knows a layer by its compressed form, which differs between a registry and another engine's store.
    for (const leftOut of new Set([sharedLayers(layers, present), 0])) {
      const part = `${layers.length - leftOut} of ${layers.length} layers from ${ssh.machine}`;
      context.status(`copying ${part}`);
      const loaded = await this.load(target, leftOut, context.signal);
      bytes += loaded.bytes;
      failure = loaded.text;
      if (loaded.code !== 0) continue;
      context.info(`copied ${part}: ${sizeText(bytes)}`);
      return;
    }
    throw new StepError({
      machine: target.machine,
      step: `loading ${image}`,
      cause: lastLines(failure),
      fix: `check that Docker runs on ${target.machine}, and that its disk has room`,
    });
  }

  /** Frees the space of the downloads. */
  async close(): Promise<void> {
    await Promise.allSettled([...this.archives.values()].map(async (archive) => (await archive).close()));
  }

  private async load(target: SshConnection, leftOut: number, signal: AbortSignal): Promise<Piped> {
    const { image, seconds } = this;
    const archive = this.archives.get(leftOut) ?? this.download(leftOut, signal);
    this.archives.set(leftOut, archive);
    const command = `set -- ${quote(image)} ${leftOut}\n${loadScript}`;
    return pipe(target, command, { step: `loading ${image}`, input: chunksOf(await archive), signal, seconds });
  }

  private async download(leftOut: number, signal: AbortSignal): Promise<fs.FileHandle> {
    const { ssh, image, seconds } = this;
    const step = `handing out ${image}`;
    const variables = { IMAGE: image, LEFT_OUT: String(leftOut) };
    const { command, stdin } = scriptCall({ shell: 'bash', text: saveScript, variables });
    const file = await openUnnamed();
    try {
      const output = new Writable({
        write: (chunk: Buffer, _encoding, done) => {
          file.appendFile(chunk).then(() => {
            done();
          }, done);
        },
      });
      const { code, text } = await pipe(ssh, command, { step, input: [stdin], output, signal, seconds });
      await finished(output.end());
      if (code === 0) return file;
      const fix = `check that Docker runs on ${ssh.machine}, and that its disk has room for two more copies of the image`;
      throw new StepError({ machine: ssh.machine, step, cause: lastLines(text), fix });
    } catch (error) {
      await file.close();
      throw error;
    }
  }
}

/** Opens a temporary file without a name: nobody else can read it, and it is gone however the process ends. */
async function openUnnamed(): Promise<fs.FileHandle> {
  const folder = await fs.mkdtemp(join(tmpdir(), 'pulumi-swarm-image-'));
  try {
    return await fs.open(join(folder, 'archive'), 'a+', 0o600);
  } finally {
    await fs.rm(folder, { recursive: true });
  }
}

/** Reads a file from its beginning, whoever else reads it at the same time. */
async function* chunksOf(file: fs.FileHandle): AsyncGenerator<Buffer> {
  for (let position = 0; ;) {
    const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(CHUNK_BYTES), 0, CHUNK_BYTES, position);
    if (bytesRead === 0) return;
    position += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}
