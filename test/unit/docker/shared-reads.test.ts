import * as fc from 'fast-check';
import { SharedReads } from '../../../core/docker/shared-reads';

describe('a read that several callers ask for at once', () => {
  it('is made once for all that ask while another read is under way', async () => {
    const reads = new SharedReads();
    const begun: (() => void)[] = [];
    const read = (): Promise<number> => {
      const number = begun.length + 1;
      return new Promise((resolve) => {
        begun.push(() => {
          resolve(number);
        });
      });
    };
    const first = reads.read('nodes', read);
    const others = [1, 2, 3].map(() => reads.read('nodes', read));
    expect(begun).toHaveLength(1);
    begun[0]?.();
    expect(await first).toBe(1);
    await Promise.resolve();
    begun[1]?.();
    expect(await Promise.all(others)).toEqual([2, 2, 2]);
    expect(begun).toHaveLength(2);
  });

  it('passes its failure to each caller, and is made again for the next', async () => {
    const reads = new SharedReads();
    const fail = (): Promise<never> => Promise.reject(new Error('no leader'));
    const asked = await Promise.allSettled([1, 2, 3].map(() => reads.read('nodes', fail)));
    expect(asked.map(({ status }) => status)).toEqual(['rejected', 'rejected', 'rejected']);
    expect(await reads.read('nodes', () => Promise.resolve('fine'))).toBe('fine');
  });

  it('never returns a result from before the caller asked', async () => {
    const steps = fc.array(fc.record({ pause: fc.nat(4), takes: fc.nat(9), fails: fc.boolean() }), { maxLength: 30 });
    await fc.assert(
      fc.property(steps, async (asked) => {
        const reads = new SharedReads();
        let now = 0;
        const ticks = async (count: number): Promise<void> => {
          for (let tick = 0; tick < count; tick++) await Promise.resolve(now++);
        };
        const answers: Promise<void>[] = [];
        for (const { pause, takes, fails } of asked) {
          await ticks(pause);
          const at = now++;
          const read = async (): Promise<number> => {
            const begun = now++;
            await ticks(takes);
            if (fails) throw new Error(String(begun));
            return begun;
          };
          const told = reads.read('nodes', read).catch((error: unknown) => Number((error as Error).message));
          answers.push(
            told.then((begun) => {
              expect(begun).toBeGreaterThan(at);
            }),
          );
        }
        await Promise.all(answers);
      }),
    );
  });
});
