import * as fc from 'fast-check';
import { Progress } from '../../../provider/protocol/progress';

const urn = (name: string): string => `urn:pulumi:home::swarm::swarm:index:Node::${name}`;
const succeeding = (): Promise<void> => Promise.resolve();
const failing = (): Promise<void> => Promise.reject(new Error('no space left'));
const mayDelete = (progress: Progress, name: string): boolean => {
  try {
    progress.beforeDeletion(urn(name));
    return true;
  } catch {
    return false;
  }
};

it('a resource that has left the program is deleted only if every required one is unchanged or done', async () => {
  const resource = fc.record({ fate: fc.constantFrom('same', 'done', 'failed', 'skipped'), isRequired: fc.boolean() });
  const property = fc.property(fc.array(resource), async (resources) => {
    const progress = new Progress();
    for (const [index, { fate, isRequired }] of resources.entries()) {
      const own = urn(`n${index}`);
      progress.checked(own, isRequired);
      progress.compared(own, fate === 'same' ? 'same' : 'update');
      if (fate === 'done') await progress.change(own, isRequired, succeeding);
      if (fate === 'failed') await expect(progress.change(own, isRequired, failing)).rejects.toThrow('no space');
    }
    const isComplete = resources.every(({ fate, isRequired }) => !isRequired || ['same', 'done'].includes(fate));
    expect(mayDelete(progress, 'old')).toBe(isComplete);
  });
  await fc.assert(property, { seed: 1 });
});

it('a resource that Pulumi previews without a check counts as skipped, and blocks deletions', () => {
  const progress = new Progress();
  progress.checked(urn('same'), true);
  progress.compared(urn('same'), 'same');
  progress.previewed(urn('same'), true);
  progress.previewed(urn('optional'), false);
  expect(mayDelete(progress, 'old')).toBe(true);
  progress.previewed(urn('successor'), true);
  expect(mayDelete(progress, 'old')).toBe(false);
});

it('a resource that is replaced is deleted while others are still under way', () => {
  const progress = new Progress();
  for (const name of ['busy', 'declared']) progress.checked(urn(name), true);
  progress.compared(urn('dependent'), 'replace');
  expect(['declared', 'dependent', 'old'].map((name) => mayDelete(progress, name))).toEqual([true, true, false]);
});

it('a replacement after a failure is refused with the name of the failed resource', async () => {
  const progress = new Progress();
  await expect(progress.change(urn('n1'), true, failing)).rejects.toThrow('no space');
  expect(() => {
    progress.compared(urn('n2'), 'replace');
  }).toThrow('Node n2: replacing it failed: refused, because Node n1 has failed');
});

it('a deleted resource is created again only from inputs that this run has checked', async () => {
  const progress = new Progress();
  progress.beforeDeletion(urn('n1'));
  await expect(progress.change(urn('n1'), true, succeeding)).rejects.toThrow('it is excluded from this run');
  progress.checked(urn('n1'), true);
  await expect(progress.change(urn('n1'), true, succeeding)).resolves.toBeUndefined();
});

it('a process that has only old resources deletes none while their successors in another process are unfinished', async () => {
  const [moved, former, beside] = [new Progress(), new Progress(), new Progress()];
  for (const { unfinished } of [moved, former, beside]) unfinished.open(process.pid);
  moved.checked(urn('successor'), true);
  beside.checked(urn('of another environment'), false);
  expect([mayDelete(former, 'old'), mayDelete(beside, 'old')]).toEqual([false, true]);
  await moved.change(urn('successor'), true, succeeding);
  expect(mayDelete(former, 'old')).toBe(true);
  for (const { unfinished } of [moved, former, beside]) unfinished.close();
});
