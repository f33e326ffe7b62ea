import { Duplex } from 'node:stream';
import { withBatchedWrites } from '../../../core/ssh/built-in/transport';

/** Keeps what reaches the other end, a text for each system call there would be. */
class Wire extends Duplex {
  readonly calls: string[] = [];

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.calls.push(chunk.toString());
    done();
  }

  override _writev(chunks: { chunk: Buffer }[], done: () => void): void {
    this.calls.push(chunks.map(({ chunk }) => chunk.toString()).join(''));
    done();
  }
}

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

describe('a stream that batches writes', () => {
  it('sends the writes of one turn of the event loop together, and those of different turns apart', async () => {
    const wire = new Wire();
    const stream = withBatchedWrites(wire);
    for (const piece of ['length ', 'payload ', 'tag']) stream.write(piece);
    expect(wire.calls).toEqual([]);
    await turn();
    stream.write('next');
    await turn();
    expect(wire.calls).toEqual(['length payload tag', 'next']);
  });

  it('loses nothing when it ends at once, and reports when a write is done', async () => {
    const wire = new Wire();
    const stream = withBatchedWrites(wire);
    const gone = new Promise<void>((resolve) => {
      stream.write('last ', () => {
        resolve();
      });
    });
    stream.end('words');
    await gone;
    expect(wire.calls.join('')).toBe('last words');
  });

  it('signals backpressure when it is full', () => {
    const stream = withBatchedWrites(new Wire({ highWaterMark: 4 }));
    expect(stream.write('12')).toBe(true);
    expect(stream.write('34')).toBe(false);
  });
});
