/** The registry behind the real listeners, and the archive as tar reads it. test/matrix/images/image-transfer has real engines. */
import { execFileSync, spawn } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { Duplex, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import * as fc from 'fast-check';
import { imageArchive } from '../../../../operations/images/transfer/archive';
import { Blobs } from '../../../../operations/images/transfer/blobs';
import { frameOf, framesOf, listenOn } from '../../../../operations/images/transfer/listener';
import { PushRegistry } from '../../../../operations/images/transfer/registry';

const digestOf = (bytes: Buffer): string => `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
const UNWANTED = digestOf(Buffer.from('base'));
const blobs = new Blobs();

afterEach(() => blobs.close());

describe.each([
  ['Perl', 'apt-get'],
  ['Python', 'no-such-program'],
])('the registry behind the listener in %s', (_, packageManager) => {
  const ends: (() => Promise<unknown>)[] = [];

  async function start() {
    const registry = new PushRegistry(blobs, (digest) => digest !== UNWANTED);
    const server = createServer((request, response) => void registry.serve(request, response));
    const converse = (_step: string, command: string): Promise<Duplex> => {
      const child = spawn('sh', ['-c', command.replace('apt-get', packageManager)]);
      ends.push(() => {
        child.stdin.end();
        return once(child, 'close');
      });
      return Promise.resolve(
        // @ts-expect-error Node.js documents this pair for its own streams too, but its types only allow web streams.
        Duplex.from({ readable: child.stdout, writable: child.stdin }).on('error', () => undefined),
      );
    };
    const { port } = await listenOn(
      { converse },
      (socket) => server.emit('connection', socket),
      new AbortController().signal,
    );
    const ask = (method: string, place: string, body?: Buffer, token: string = registry.token): Promise<Response> => {
      const headers = { Authorization: `Bearer ${token}`, Connection: 'close' };
      return fetch(new URL(place, `http://127.0.0.1:${port}/v2/pulumi-swarm/`), { method, body, headers });
    };
    const upload = async (bytes: Buffer, digest = digestOf(bytes)): Promise<number> => {
      const place = (await ask('POST', 'blobs/uploads/')).headers.get('location') ?? '';
      await ask('PATCH', place, bytes.subarray(0, -1));
      return (await ask('PUT', `${place}?digest=${digest}`, bytes.subarray(-1))).status;
    };
    return { port, ask, upload };
  }

  // Each process has to end with its input.
  afterEach(() => Promise.all(ends.splice(0).map((end) => end())));

  it('takes several layers at once, and hands none out', async () => {
    const { ask, upload } = await start();
    const layers = [1, 70_000, 5e6, 9e6].map((size) => randomBytes(size));
    expect(await Promise.all(layers.map((layer) => upload(layer)))).toEqual([201, 201, 201, 201]);
    for (const digest of layers.map(digestOf)) {
      expect(digestOf(await buffer(blobs.find(digest)?.chunks() ?? Readable.from([])))).toBe(digest);
      expect((await ask('GET', `blobs/${digest}`)).status).toBe(404);
    }
  });

  it('pretends to have what isn’t wanted, and refuses a blob with another digest', async () => {
    const { ask, upload } = await start();
    const other = digestOf(Buffer.from('other'));
    expect((await ask('HEAD', `blobs/${UNWANTED}`)).status).toBe(200);
    expect(await upload(Buffer.from('forged'), other)).toBe(400);
    expect((await ask('HEAD', `blobs/${other}`)).status).toBe(404);
  });

  it('listens only on loopback, takes nothing without the token, and goes on afterwards', async () => {
    const { port, ask, upload } = await start();
    expect(execFileSync('ss', ['-Hltn', `sport = ${port}`], { encoding: 'utf8' })).toContain(` 127.0.0.1:${port} `);
    expect((await ask('POST', 'blobs/uploads/', undefined, 'guess')).status).toBe(401);
    const stranger = randomBytes(5e6);
    await ask('PUT', 'manifests/copy', stranger, 'guess').catch(() => undefined);
    expect(blobs.find(digestOf(stranger))).toBeUndefined();
    expect(await upload(Buffer.from('own'))).toBe(201);
  });

  it('takes another port while a second run has the first', async () => {
    const [first, second] = [await start(), await start()];
    expect(second.port).not.toBe(first.port);
    expect(await second.upload(Buffer.from('own'))).toBe(201);
  });
});

it('frames are read whole, wherever the stream is cut', async () => {
  const frame = fc.record({ number: fc.nat(), bytes: fc.uint8Array().map((bytes) => Buffer.from(bytes)) });
  await fc.assert(
    fc.property(fc.array(frame), fc.integer({ min: 1, max: 30 }), async (frames, size) => {
      const all = Buffer.concat(frames.map(({ number, bytes }) => frameOf(number, bytes)));
      const chunks = Array.from({ length: all.length }, (_, index) => all.subarray(index * size, (index + 1) * size));
      expect(await Readable.from(framesOf(Readable.from(chunks))).toArray()).toEqual(frames);
    }),
    { seed: 1 },
  );
});

it('text in place of frames is refused at once', async () => {
  await expect(framesOf(Readable.from([Buffer.from('Welcome to node1\n')])).next()).rejects.toThrow('unexpected');
});

it.each([0, 511, 512, 300_000])(
  'an archive has a layer of %i bytes, and only names the layers below it',
  async (size) => {
    const blob = await blobs.create();
    await blob.append(Readable.from([randomBytes(size)]));
    const [own, base] = [
      { mediaType: 'a', size, digest: blob.digest },
      { mediaType: 'a', size, digest: UNWANTED },
    ];
    const input = await buffer(imageArchive('web:1', { config: own, layers: [base, own] }, [blob]));
    const read = (file = ''): Buffer => execFileSync('tar', ['-xO', file], { input, stdio: 'pipe' });
    const [{ Layers }] = JSON.parse(read('manifest.json').toString()) as [{ Layers: string[] }];
    expect(digestOf(read(Layers[1]))).toBe(blob.digest);
    expect(() => read(Layers[0])).toThrow('Not found in archive');
    expect(read('index.json').toString()).toContain('docker.io/library/web:1');
  },
);
