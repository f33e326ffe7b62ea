import * as fc from 'fast-check';
import { type PropertyMap } from '../../../core/state/values';
import { type AnyResource } from '../../../provider/protocol/resource';
import { withTakeoverGuard } from '../../../provider/run/changes/takeover-guard';
import { Run } from '../../../provider/run/run';
import { StoredState } from '../../../provider/run/stored-state';
import { operation } from '../../support/provider/operation';

const token = 'swarm:index:Stack';
const contextOf = (resource: number) => ({ ...operation(token, String(resource)), secretPaths: new Set<string>() });
const old = (name: string) => ({ id: name, inputs: { name }, outputs: {} });

/** One Pulumi run with two provider processes. @param stored the object of each resource in the state */
function begin(stored: readonly string[] | Error) {
  const removed: string[] = [];
  const type = {
    token,
    objectOf: ({ name }: PropertyMap) => [name],
    check: jest.fn(),
    diff: jest.fn(),
    create: () => Promise.resolve({ outputs: {} }),
    delete: ({ id }: { id: string }) => removed.push(id),
  } as unknown as AnyResource;
  const state = new StoredState(() =>
    stored instanceof Error
      ? Promise.reject(stored)
      : Promise.resolve(stored.map((name, index) => ({ ...old(name), urn: contextOf(index).urn, type: token }))),
  );
  const runs = [new Run(undefined, state), new Run(undefined, state)] as const;
  const sets = runs.flatMap(({ objects }) => [objects.declared, objects.handled]);
  for (const set of sets) set.open(process.pid);
  /** @returns the objects that were removed */
  const end = (): string[] => {
    for (const set of sets) set.close();
    return removed.sort();
  };
  return { first: withTakeoverGuard(type, runs[0]), second: withTakeoverGuard(type, runs[1]), end };
}

it('an object is removed once, if all its resources are deleted, whichever process has them', async () => {
  const name = fc.constantFrom('shop', 'blög', 'two\nlines');
  const resource = fc.record({
    name,
    fate: fc.constantFrom('unchanged', 'deleted', 'no target'),
    process: fc.constantFrom('first', 'second'),
  });
  const property = fc.property(
    fc.array(resource),
    fc.array(name, { maxLength: 1 }),
    fc.boolean(),
    async (stored, created, hasAlias) => {
      // Under a parent with an alias, the state has other URNs than the deletions.
      const offset = hasAlias ? stored.length : 0;
      const run = begin(stored.map((one) => one.name));
      for (const name of created) {
        run.first.check({ name }, contextOf(-1));
        await run.first.create({ name }, contextOf(-1));
      }
      for (const [index, { name, fate, process }] of stored.entries()) {
        if (fate !== 'unchanged') continue;
        run[process].check({ name }, contextOf(index));
        run[process].diff(old(name), { name }, contextOf(index));
      }
      for (const [index, { name, fate, process }] of stored.entries())
        if (fate === 'deleted') await run[process].delete(old(name), contextOf(index + offset));
      const staying = [...created, ...stored.filter(({ fate }) => fate !== 'deleted').map((one) => one.name)];
      const all = [...new Set(stored.map((one) => one.name))];
      expect(run.end()).toEqual(all.filter((one) => !staying.includes(one)).sort());
    },
  );
  await fc.assert(property, { seed: 1 });
});

it.each([
  ['before its replacement', ['check', 'diff', 'check'], ['shop']],
  ['after its replacement', ['check', 'create'], []],
  ['after a comparison for a replaced dependency', ['diff'], ['shop']],
])('a resource that is deleted %s (%j) removes %j', async (_, calls, removed) => {
  const { first, end } = begin(['shop']);
  for (const call of calls) {
    if (call === 'check') first.check({ name: 'shop' }, contextOf(0));
    if (call === 'diff') first.diff(old('shop'), { name: 'shop' }, contextOf(0));
    if (call === 'create') await first.create({ name: 'shop' }, contextOf(0));
  }
  await first.delete(old('shop'), contextOf(0));
  expect(end()).toEqual(removed);
});

it('the run alone decides if the state can’t be exported', async () => {
  const { first, second, end } = begin(new Error('no backend'));
  first.check({ name: 'shop' }, contextOf(2));
  await first.create({ name: 'shop' }, contextOf(2));
  await second.delete(old('shop'), contextOf(0));
  await second.delete(old('blog'), contextOf(1));
  expect(end()).toEqual(['blog']);
});
