import * as fc from 'fast-check';
import { upgradeTags } from '../../../../operations/backup/old-formats/snapshots';
import { parseSnapshots, restorationsOf, snapshotsUntil, type Snapshot } from '../../../../operations/backup/snapshots';
import { mismatchOf } from '../../../../provider/resources/backup/restore-plan';

const snapshot = (id: string, time: string, hostname: string, ...tags: string[]): Snapshot => ({
  ...{ id, time, hostname, tags: upgradeTags(id, ['home', ...tags]) },
  paths: [`/data/${id}`],
});
const SNAPSHOTS = [
  snapshot('c', '2026-12-20T03:00:01.5+01:00', 'node1', 'volume:shop_db'),
  snapshot('a', '2026-12-18T03:00:00Z', 'node1', 'volume:shop_db'),
  snapshot('b', '2026-12-19T03:00:00Z', 'node1', 'folder:/srv/photos'),
  snapshot('d', '2026-12-21T03:00:00Z', 'node2', 'volume:shop_db'),
  snapshot('e', '2026-12-21T03:00:00Z', 'node1', 'swarm'),
  snapshot('f', '2026-12-21T03:00:00Z', 'node1', 'unfinished'),
];

describe('snapshots to restore', () => {
  it('are the newest of each volume and folder of the machine', () => {
    expect(restorationsOf('node1', SNAPSHOTS)).toMatchObject([
      { kind: 'volume', name: 'shop_db', snapshot: 'c', source: '/data/c' },
      { kind: 'folder', name: '/srv/photos', snapshot: 'b', source: '/data/b' },
    ]);
  });

  it('are those until a time, if one is given', () => {
    const found = restorationsOf('node1', snapshotsUntil(SNAPSHOTS, new Date('2026-12-19')));
    expect(found.map((one) => one.snapshot)).toEqual(['a']);
  });

  it('are the same in any order of the list', async () => {
    const names = (list: readonly Snapshot[]): string[] =>
      restorationsOf('node1', list)
        .map((one) => one.snapshot)
        .sort();
    await fc.assert(
      fc.property(fc.shuffledSubarray(SNAPSHOTS, { minLength: SNAPSHOTS.length }), (list) => {
        expect(names(list)).toEqual(['b', 'c']);
      }),
      { numRuns: 20, seed: 1 },
    );
  });

  it('are none if restic prints null for an empty repository', () => {
    expect(parseSnapshots('null')).toEqual([]);
  });
});

describe('backups that no machine would restore', () => {
  const declared = { volume: ['shop_db', 'unused'], folder: ['/srv/photos'] };
  const causeWith = (...machines: string[]) => mismatchOf(SNAPSHOTS, new Set(machines), declared)?.cause;

  it('are refused if they are of another swarm', () => {
    expect(causeWith('alpha', 'beta')).toBe('the backups are of another swarm, with the nodes node1, node2');
  });

  it('are refused if the only node that had a folder has another name now', () => {
    expect(causeWith('alpha', 'node2')).toContain('the folder /srv/photos was backed up on node1, but');
  });

  it('are no obstacle if a node that is still there has the same volume', () => {
    expect(causeWith('node1', 'alpha')).toBeUndefined();
  });
});
