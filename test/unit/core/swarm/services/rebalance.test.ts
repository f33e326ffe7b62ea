import * as fc from 'fast-check';
import { changedTriggers, servicesToRebalance, commonTriggers } from '../../../../../core/swarm/releases/rebalance';
import { modelOf } from '../../compose/fixtures/read';

const reasons = fc.dictionary(fc.constantFrom('n1', 'n2', 'n3', 'n4'), fc.constantFrom('a', 'b'));

describe('a trigger for rebalancing', () => {
  it('is an added or replaced node, never a removed one', () => {
    expect(changedTriggers({ n1: 'a', n2: 'b' }, { n1: 'a', n2: 'c', n3: 'd' })).toEqual(['n2', 'n3']);
    expect(changedTriggers({ n1: 'a', n2: 'b' }, { n1: 'a' })).toEqual([]);
    expect(changedTriggers(undefined, undefined)).toEqual([]);
  });

  it('is not a renamed node, but is a name that goes to another machine', () => {
    const [before, renamed] = [
      { n1: 'a', n2: 'b' },
      { n1: 'a', renamed: 'b' },
    ];
    expect(changedTriggers(before, renamed)).toEqual([]);
    expect(commonTriggers(renamed, before)).toEqual(renamed);
    expect(changedTriggers(before, { n1: 'a', n2: 'c', renamed: 'b' })).toContain('n2');
  });

  it('fires only once while it stays the same', async () => {
    await fc.assert(
      fc.property(reasons, reasons, (before, wanted) => {
        expect(changedTriggers(commonTriggers(wanted, wanted), wanted)).toEqual([]);
        const missing = changedTriggers(commonTriggers(before, wanted), wanted);
        expect(missing).toEqual(changedTriggers(before, wanted));
      }),
    );
  });
});

it('replicated services are rebalanced; jobs and global services are not', () => {
  const model = modelOf(`services:
    web: {image: web, deploy: {replicas: 3}}
    one: {image: web}
    none: {image: web, deploy: {replicas: 0}}
    all: {image: web, deploy: {mode: global}}
    job: {image: web, deploy: {mode: replicated-job}}`);
  expect(servicesToRebalance(model)).toEqual(['one', 'web']);
});
