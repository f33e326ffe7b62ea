import * as fc from 'fast-check';
import { quorumOf } from '../../../../core/swarm/membership/quorum';
import { planRecovery, type Survivor } from '../../../../core/swarm/membership/recovery';

/** A manager of a swarm that has `size` of them. */
const survivor = (index: number, size: number, more: Partial<Survivor> = {}): Survivor => ({
  ...{ name: `node${index}`, nodeId: `id${index}`, commit: 100, autolock: false },
  group: Array.from({ length: size }, (_none, other) => `id${other + 1}`),
  ...more,
});

describe('a swarm that has lost quorum', () => {
  it('is recovered from the only manager that is left', () => {
    expect(planRecovery([survivor(2, 3)])).toEqual({
      ...{ allowed: true, on: 'node2', reason: '3 managers, 1 reachable now, 2 needed' },
    });
  });

  it('is recovered from the manager with the newest state', () => {
    expect(planRecovery([survivor(1, 5, { commit: 41 }), survivor(4, 5, { commit: 43 })])).toMatchObject({
      on: 'node4',
    });
  });

  it('is not recovered if it is unknown which of several managers has the newest state', () => {
    expect(planRecovery([survivor(1, 5, { commit: undefined }), survivor(4, 5)])).toMatchObject({
      cause: expect.stringContaining("the log of node1 can't be read") as string,
    });
    expect(planRecovery([survivor(1, 3, { commit: undefined })])).toMatchObject({ on: 'node1' });
  });

  it('is left alone while a majority answers: it can elect a leader by itself', () => {
    expect(planRecovery([survivor(1, 3), survivor(2, 3)])).toMatchObject({
      cause:
        'node1, node2 have not elected a leader, although they are a majority: 3 managers, 2 reachable now, 2 needed',
    });
  });

  it('can’t be recovered with autolock', () => {
    expect(planRecovery([survivor(1, 3, { autolock: true })])).toMatchObject({
      cause: '3 managers, 1 reachable now, 2 needed; with autolock, Docker cannot recover the swarm from node1 alone',
    });
  });
});

/** Managers of one swarm, any of which may answer. */
const anySurvivors = fc
  .integer({ min: 1, max: 7 })
  .chain((size) =>
    fc.array(fc.option(fc.record({ commit: fc.nat(3), autolock: fc.boolean() })), { minLength: size, maxLength: size }),
  )
  .map((managers) => ({
    size: managers.length,
    survivors: managers.flatMap((traits, index) => (traits ? [survivor(index + 1, managers.length, traits)] : [])),
  }));

it('for any remaining managers, recovery chooses one with the newest state, and only if there is no other way', async () => {
  await fc.assert(
    fc.property(anySurvivors, ({ size, survivors }) => {
      const [first, ...others] = survivors;
      fc.pre(first !== undefined);
      const plan = planRecovery([first, ...others]);
      expect(plan.allowed).toBe(survivors.length < quorumOf(size) && survivors.every(({ autolock }) => !autolock));
      if (!plan.allowed) return;
      const chosen = survivors.filter(({ name }) => name === plan.on);
      expect(chosen.map(({ commit }) => commit)).toEqual([Math.max(...survivors.map(({ commit = NaN }) => commit))]);
    }),
    { numRuns: 500 },
  );
});
