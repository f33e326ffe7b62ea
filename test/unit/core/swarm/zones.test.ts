import * as fc from 'fast-check';
import { tolerates } from '../../../../core/swarm/membership/quorum';
import {
  managersByZone,
  movesForQuorum,
  zoneByName,
  type ManagerInZone,
} from '../../../../core/swarm/membership/zones';

const ZONES = ['a', 'b', 'c', 'd', 'e', 'f'];
const someZones = (least: number) =>
  fc.integer({ min: least, max: ZONES.length }).map((count) => ZONES.slice(0, count));
const oddCount = fc.integer({ min: 0, max: 5 }).map((half) => 2 * half + 1);

/** Managers anywhere: all in one zone, some in zones that are listed, any numbers in names. */
const scattered = someZones(1).chain((zones) =>
  fc.record({
    zones: fc.constant(zones),
    managers: fc
      .uniqueArray(fc.integer({ min: 1, max: 99 }), { minLength: 1, maxLength: 11 })
      .chain((numbers) =>
        fc.tuple(
          ...numbers.map((number) => fc.constantFrom(...zones).map((zone) => ({ name: `node${number}`, zone }))),
        ),
      ),
  }),
);

const largestZone = (managers: ManagerInZone[], zones: string[]) =>
  Math.max(...managersByZone(managers, zones).values());

const survivesAnyZone = (managers: ManagerInZone[], zones: string[]) =>
  largestZone(managers, zones) <= tolerates(managers.length);

function numbered(first: number, count: number, zones: string[]): ManagerInZone[] {
  return Array.from({ length: count }, (_, index) => {
    const name = `manager${first + index}`;
    return { name, zone: zoneByName(name, zones) ?? '' };
  });
}

describe('the zone of a node that is given none', () => {
  it.each([
    ['node1', 'a'],
    ['node2', 'b'],
    ['node3', 'c'],
    ['node4', 'a'],
    ['node0', 'c'],
    ['c2-swarm-02', 'b'],
    ['worker12.example.org', 'c'],
  ])('follows from the number in its name: %s is in %s', (name, zone) => {
    expect(zoneByName(name, ['a', 'b', 'c'])).toBe(zone);
  });

  it.each(['alpha', 'node1a', 'east.node1'])('is unknown for %s, whose host name ends in no number', (name) => {
    expect(zoneByName(name, ['a', 'b', 'c'])).toBeUndefined();
  });

  it('is such that managers numbered one after the other survive the loss of any zone, from three zones on', async () => {
    const many = oddCount.filter((count) => count >= 3);
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 50 }), many, someZones(3), (first, count, zones) =>
        survivesAnyZone(numbered(first, count, zones), zones),
      ),
    );
  });

  it('fills zones evenly where nodes are numbered one after the other', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 50 }), oddCount, someZones(1), (first, count, zones) => {
        const counts = [...managersByZone(numbered(first, count, zones), zones).values()];
        return Math.max(...counts) - Math.min(...counts) <= 1;
      }),
    );
  });
});

describe('managers that have to be in other zones', () => {
  const moved = (managers: ManagerInZone[], zones: string[]): ManagerInZone[] => {
    const targets = new Map(movesForQuorum(managers, zones).map(({ name, to }) => [name, to]));
    return managers.map(({ name, zone }) => ({ name, zone: targets.get(name) ?? zone }));
  };

  it('are those with the highest numbers in a zone that has too many, and go to the zone with the fewest', () => {
    const managers = [
      { name: 'manager2', zone: 'b' },
      { name: 'manager3', zone: 'c' },
      { name: 'manager6', zone: 'c' },
    ];
    expect(movesForQuorum(managers, ['a', 'b', 'c'])).toEqual([{ name: 'manager6', from: 'c', to: 'a' }]);
  });

  it('are none when any zone can be lost already', () => {
    expect(movesForQuorum(numbered(1, 5, ['a', 'b', 'c']), ['a', 'b', 'c'])).toEqual([]);
  });

  it('are none when nothing would help: one manager, or two zones', () => {
    expect(movesForQuorum(numbered(1, 1, ZONES), ZONES)).toEqual([]);
    expect(movesForQuorum(numbered(1, 5, ['a', 'b']), ['a', 'b'])).toEqual([]);
  });

  it('leave a swarm that survives the loss of any zone, whenever there is such a swarm at all', async () => {
    await fc.assert(
      fc.property(scattered, ({ zones, managers }) => {
        const possible = Math.ceil(managers.length / zones.length) <= tolerates(managers.length);
        return !possible || survivesAnyZone(moved(managers, zones), zones);
      }),
    );
  });

  it('are as few as can be', async () => {
    await fc.assert(
      fc.property(scattered, ({ zones, managers }) => {
        const most = tolerates(managers.length);
        const excess = [...managersByZone(managers, zones).values()].map((count) => Math.max(0, count - most));
        const moves = movesForQuorum(managers, zones);
        return moves.length === 0 || moves.length === excess.reduce((sum, one) => sum + one, 0);
      }),
    );
  });
});
