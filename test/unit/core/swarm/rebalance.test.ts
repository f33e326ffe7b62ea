import * as fc from 'fast-check';
import { changedTriggers, servicesToRebalance, commonTriggers } from '../../../../core/swarm/services/rebalance';
import { modelOf } from './compose/read';

const reasons = fc.dictionary(fc.constantFrom('n1', 'n2', 'n3', 'n4'), fc.constantFrom('a', 'b'));

describe('a reason to spread tasks anew', () => {
  it('is a node that was not there, or is another one, and never one that is gone', () => {
    expect(changedTriggers({ n1: 'a', n2: 'b' }, { n1: 'a', n2: 'c', n3: 'd' })).toEqual(['n2', 'n3']);
    expect(changedTriggers({ n1: 'a', n2: 'b' }, { n1: 'a' })).toEqual([]);
    expect(changedTriggers(undefined, undefined)).toEqual([]);
  });

  it('are unchanged when a node is renamed, but not when its name goes to another machine', () => {
    const [before, renamed] = [
      { n1: 'a', n2: 'b' },
      { n1: 'a', renamed: 'b' },
    ];
    expect(changedTriggers(before, renamed)).toEqual([]);
    expect(commonTriggers(renamed, before)).toEqual(renamed);
    expect(changedTriggers(before, { n1: 'a', n2: 'c', renamed: 'b' })).toContain('n2');
  });

  it('is none a second time, for as long as it is not withdrawn', () => {
    fc.assert(
      fc.property(reasons, reasons, (before, wanted) => {
        expect(changedTriggers(commonTriggers(wanted, wanted), wanted)).toEqual([]);
        const missing = changedTriggers(commonTriggers(before, wanted), wanted);
        expect(missing).toEqual(changedTriggers(before, wanted));
      }),
    );
  });
});

it('services are spread that have replicas; jobs and what runs on every node stay', () => {
  const model = modelOf(`services:
    web: {image: web, deploy: {replicas: 3}}
    one: {image: web}
    none: {image: web, deploy: {replicas: 0}}
    all: {image: web, deploy: {mode: global}}
    job: {image: web, deploy: {mode: replicated-job}}`);
  expect(servicesToRebalance(model)).toEqual(['one', 'web']);
});
