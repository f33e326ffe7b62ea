import * as fc from 'fast-check';
import {
  nextNode,
  PATIENCE_SECONDS,
  SETTLE_SECONDS,
  nodesBefore,
  type UpdateRank,
  type UpdateCandidate,
} from '../../../../core/swarm/membership/rolling-update';

const taker = (name: string, rank: UpdateRank, state: UpdateCandidate['state'] = 'waiting'): UpdateCandidate => ({
  name,
  rank,
  state,
});
const LONG_AGO = { sinceArrival: 1e6, sinceProgress: 1e6, begun: true };
const JUST_NOW = { sinceArrival: 0, sinceProgress: 0, begun: true };
const ago = (seconds: number, begun = true) => ({ sinceArrival: seconds, sinceProgress: seconds, begun });

describe('the next turn in a rolling update', () => {
  it('is not given while a node is being changed', () => {
    const decision = nextNode([taker('node1', 'worker', 'changing'), taker('node2', 'worker')], LONG_AGO);
    expect(decision).toEqual({ kind: 'hold', reason: 'node1 is being changed' });
  });

  it('is not given until all nodes that have arrived are prepared, as a refusal stops the update', () => {
    const decision = nextNode([taker('node1', 'manager', 'preparing'), taker('node2', 'worker')], LONG_AGO);
    expect(decision).toEqual({ kind: 'hold', reason: 'node1 is being prepared' });
  });

  it('is not given while further nodes keep arriving', () => {
    const decision = nextNode([taker('node1', 'worker')], ago(0.5));
    expect(decision).toMatchObject({ kind: 'hold', seconds: SETTLE_SECONDS - 0.5 });
  });

  it('goes to the node at which an earlier update stopped, then to workers, managers and the leader', () => {
    const rest = [
      taker('node1', 'manager'),
      taker('node2', 'manager'),
      taker('node3', 'worker'),
      taker('node4', 'unfinished'),
    ];
    const order = [];
    while (rest.length > 0) {
      const decision = nextNode(rest, LONG_AGO, 'node1');
      if (decision.kind !== 'begin') throw new Error(decision.kind);
      order.push(decision.name);
      rest.splice(
        rest.findIndex(({ name }) => name === decision.name),
        1,
      );
    }
    expect(order).toEqual(['node4', 'node3', 'node2', 'node1']);
  });

  it('waits for nodes that should go first, but only for a limited time', () => {
    const waiting = [taker('node1', 'manager'), taker('node2', 'worker', 'expected')];
    expect(nextNode(waiting, ago(5))).toEqual({
      kind: 'hold',
      reason: 'node2 has not started yet',
      seconds: PATIENCE_SECONDS - 5,
    });
    expect(nextNode(waiting, LONG_AGO)).toEqual({ kind: 'begin', name: 'node1' });
  });

  it('does not wait for nodes that go later anyway', () => {
    const waiting = [taker('node1', 'worker'), taker('node2', 'manager', 'expected')];
    expect(nextNode(waiting, ago(2))).toEqual({ kind: 'begin', name: 'node1' });
  });

  it('waits a limited time for all nodes before the first one, as a refusal stops the update', () => {
    const waiting = [taker('node1', 'worker'), taker('node2', 'manager', 'expected')];
    expect(nextNode(waiting, ago(2, false)).kind).toBe('hold');
    expect(nextNode(waiting, ago(PATIENCE_SECONDS, false))).toEqual({ kind: 'begin', name: 'node1' });
  });

  it('comes with the number of nodes that go before each waiting one', () => {
    const takers = [
      taker('node1', 'manager'),
      taker('node2', 'worker', 'changing'),
      taker('node3', 'worker'),
      taker('node4', 'worker', 'expected'),
    ];
    expect(nodesBefore(takers, 'node1')).toBe(2);
    expect(nodesBefore(takers, 'node3')).toBe(0);
  });
});

describe('any rolling update', () => {
  const anyTakers = fc
    .array(
      fc.record({
        rank: fc.constantFrom<UpdateRank>('unfinished', 'worker', 'manager'),
        state: fc.constantFrom<UpdateCandidate['state']>('expected', 'preparing', 'waiting'),
      }),
      { maxLength: 8 },
    )
    .map((traits) => traits.map((trait, index): UpdateCandidate => ({ name: `node${index}`, ...trait })));

  /** Takes turns until no one waits; a decision to hold lets either those that prepare be ready, or the time pass. */
  const rollThrough = (takers: UpdateCandidate[], leader: string): string[] => {
    const order: string[] = [];
    let rest = takers;
    for (let step = 0; step < 100; step++) {
      const decision = nextNode(rest, LONG_AGO, leader);
      if (decision.kind === 'idle') return order;
      if (decision.kind === 'begin') {
        order.push(decision.name);
        rest = rest.filter(({ name }) => name !== decision.name);
      } else rest = rest.map((other) => (other.state === 'preparing' ? { ...other, state: 'waiting' } : other));
    }
    throw new Error('it never ends');
  };

  it('begins, whether or not the expected nodes arrive', async () => {
    await fc.assert(
      fc.property(anyTakers, (takers) => {
        const ready = takers.filter(({ state }) => state !== 'preparing');
        const waits = ready.some(({ state }) => state === 'waiting');
        expect(nextNode(ready, ago(PATIENCE_SECONDS, false)).kind).toBe(waits ? 'begin' : 'idle');
      }),
    );
  });

  it('ends with a turn for each waiting node, even if expected nodes never arrive', async () => {
    await fc.assert(
      fc.property(anyTakers, (takers) => {
        const came = takers.filter(({ state }) => state !== 'expected');
        const waits = takers.some(({ state }) => state === 'waiting');
        const order = rollThrough(takers, 'node0');
        expect([...order].sort()).toEqual(waits ? came.map(({ name }) => name).sort() : []);
      }),
    );
  });

  it('never has a worker after a manager, nor the leader before another manager', async () => {
    await fc.assert(
      fc.property(anyTakers, fc.nat(7), (takers, index) => {
        const leader = `node${index}`;
        const place = (name: string): number => {
          const rank = takers.find((other) => other.name === name)?.rank ?? 'worker';
          const places = { unfinished: 0, worker: 1, manager: 2 };
          return places[rank] + (rank === 'manager' && name === leader ? 1 : 0);
        };
        const places = rollThrough(takers, leader).map(place);
        expect(places).toEqual([...places].sort());
      }),
    );
  });

  it('never gives a turn while a node is being changed or prepared, or has just arrived', async () => {
    await fc.assert(
      fc.property(anyTakers, fc.constantFrom<UpdateCandidate['state']>('changing', 'preparing'), (takers, state) => {
        const busy = [...takers, taker('busy', 'worker', state)];
        expect(nextNode(busy, LONG_AGO).kind).not.toBe('begin');
        expect(nextNode(takers, JUST_NOW).kind).not.toBe('begin');
      }),
    );
  });
});
