import { buffer } from 'node:stream/consumers';
import { imageArchive } from '../../../../operations/images/transfer/archive';
import { type BlobFile } from '../../../../operations/images/transfer/blobs';

const config = { mediaType: 'layer', digest: `sha256:${'a'.repeat(64)}`, size: 1 };
const archiveOf = (size: number, chunks: () => AsyncGenerator<Buffer>) =>
  imageArchive('web:1', { config, layers: [] }, [{ ...config, size, chunks } as unknown as BlobFile]);

it('an archive fails with the error of a layer that breaks off', async () => {
  const archive = archiveOf(10, async function* () {
    yield await Promise.resolve(Buffer.from('half'));
    throw new Error('the connection was lost');
  });
  await expect(buffer(archive)).rejects.toThrow('the connection was lost');
});

it('a layer of 9 GiB is read no faster than it is sent, and no further once the target has gone', async () => {
  let sent = 0;
  let end: () => void;
  const ended = new Promise<void>((resolve) => (end = resolve));
  const archive = archiveOf(9 * 2 ** 30, async function* () {
    try {
      for (; ; sent++) yield await Promise.resolve(Buffer.alloc(2 ** 16));
    } finally {
      end();
    }
  });
  const header = (await archive.next()).value as Buffer;
  // Octal digits end at 8 GiB. The highest bit marks a binary number (GNU tar's manual, "Basic Tar Format").
  expect([header[124], header.readBigUInt64BE(128)]).toEqual([0x80, 9n * 2n ** 30n]);
  await archive.next();
  await archive.return(undefined);
  await ended;
  expect(sent).toBeLessThan(20);
});
