import * as fc from 'fast-check';
import { backupList } from '../../../../operations/backup/list';
import { emptinessWarning, liveBackupsOf } from '../../../../operations/backup/live-copies';
import { upgradeTags } from '../../../../operations/backup/old-formats/snapshots';
import { formatTime, type Snapshot } from '../../../../operations/backup/snapshots';
import { mismatchOf, planRestore, wantedOf } from '../../../../provider/resources/backup/restore-plan';

const day = (number: number): Date => new Date(Date.UTC(2026, 0, number));
const hourOf = (number: number): string => new Date(Date.UTC(2026, 0, 1, number)).toISOString();
/** @param id a letter for the machine, then the day */
const saved = (id: string, ...tags: string[]): Snapshot => ({
  id,
  hostname: id.charAt(0),
  time: day(Number(id.slice(1))).toISOString(),
  tags: upgradeTags(id, ['home', 'volume:db', ...tags]),
  paths: ['/var/lib/pulumi-swarm/backup/definitions/db', '/volumes/db'],
});
const live = (id: string, slot = '1'): Snapshot => saved(id, `live:db.${slot}`);
const global = (id: string): Snapshot => live(id, id.charAt(0).repeat(25));
const idle = (id: string, written: number): Snapshot => saved(id, `written:${day(written).getTime() / 1000}`);
const chosen = (history: Snapshot[], before?: Date): string[] =>
  liveBackupsOf(history, 'db', before).map(({ snapshot }) => snapshot);
const MOVED = [live('a1'), live('b2'), idle('a3', 1)];

describe('the live copy of a volume', () => {
  it.each<[string, Snapshot[], string[]]>([
    ['without backups', [], []],
    ['that has moved', MOVED, ['b2']],
    ['that was restored elsewhere after its node was lost', [live('a1'), live('b2')], ['b2']],
    ['whose node is gone, while an old copy is still backed up', [...MOVED, idle('a9', 1)], ['b2']],
    ['whose service is stopped', [...MOVED, idle('b4', 1), idle('a5', 1)], ['b4']],
    ['that moved and stopped between two backups', [live('a1'), idle('b4', 3), idle('a5', 2)], ['b4']],
    ['that was never seen in use', [idle('a3', 2), idle('b4', 1)], ['a3']],
    ['of a global service, of which a node has missed backups', [global('a1'), global('b5')], ['a1', 'b5']],
    ['of a global service on a drained node', [global('a1'), idle('a2', 1), global('b2')], ['a2', 'b2']],
    ['of two stopped replicas', [live('a1'), live('b1', '2'), idle('a2', 1), idle('b2', 1)], ['a2', 'b2']],
    ['of a service that was scaled down', [live('a1'), live('b1', '2'), live('a2'), idle('b2', 1)], ['a2']],
    [
      'on NFS',
      [saved('a1', 'shared', 'live:db.1'), saved('b1', 'shared', 'live:db.2'), saved('c1', 'shared', 'written:0')],
      ['b1'],
    ],
    [
      'on NFS, saved again on the day that its service has stopped',
      [saved('a1', 'shared', 'live:db.1'), { ...saved('a1', 'shared', 'written:0'), id: 'later', time: hourOf(1) }],
      ['later'],
    ],
    ['of an earlier release', [saved('a1'), saved('a2'), saved('b2')], ['a2', 'b2']],
    ['that was seen in use since an earlier release', [saved('a1'), live('b2')], ['b2']],
  ])('%s', (_, history, expected) => {
    expect(chosen(history)).toEqual(expected);
    expect(chosen([...history].reverse())).toEqual(expected);
  });

  it('follows a service through any moves and stops, at any time', async () => {
    const days = fc.array(fc.record({ node: fc.constantFrom('a', 'b', 'c'), runs: fc.boolean() }));
    await fc.assert(
      fc.property(days, (events) => {
        const written = new Map<string, number>();
        const history = events.flatMap(({ node, runs }, today) =>
          [...written.set(node, today)].map(([name, last]) =>
            name === node && runs ? live(`${name}${today}`) : idle(`${name}${today}`, last),
          ),
        );
        expect(events.map((_, today) => chosen(history, day(today)))).toEqual(
          events.map(({ node }, today) => [`${node}${today}`]),
        );
      }),
      { numRuns: 200, seed: 1 },
    );
  });

  it('is found by the time that the list shows', () => {
    const time = '2026-01-01T03:00:00.123456789Z';
    expect(chosen([{ ...live('a1'), time }], new Date(formatTime(new Date(time))))).toEqual(['a1']);
  });

  it('is marked in the list, which also names what has no backup', () => {
    expect(
      backupList(
        [live('a1'), { ...live('b2'), bytes: 48e6 }, idle('a3', 1)],
        ['volume db', 'folder /srv'],
        day(3),
      ).split('\n'),
    ).toEqual([
      'BACKUP OF    NODE  TIME                  AGE         SIZE     SNAPSHOT  NOTE',
      'folder /srv        no backup',
      'volume db    a     2026-01-01T00:00:00Z  2 days ago  unknown  a1',
      'volume db    b     2026-01-02T00:00:00Z  24 h ago    48 MB    b2        restore uses this',
      'volume db    a     2026-01-03T00:00:00Z  0 min ago   unknown  a3        not in use',
    ]);
  });
});

describe('the restore of an environment', () => {
  const declared = { volume: ['db', 'typo'], folder: [] };

  it('creates a volume only where it was live, and says what it leaves out', () => {
    const machines = new Set(['a', 'b']);
    expect(planRestore('b', MOVED, machines, declared)).toMatchObject({
      restorations: [{ snapshot: 'b2', source: '/volumes/db' }],
      warnings: [],
    });
    expect(planRestore('a', MOVED, machines, declared)).toEqual({
      restorations: [],
      warnings: [
        'volume db: left out the copy of a (2026-01-03T00:00:00Z, snapshot a3), as the live copy was on b',
        'volume typo: not restored, as it has no backup',
      ],
    });
  });

  it('takes the unlisted volumes of a backup, also of an earlier release, unless they are left out', () => {
    expect(wantedOf({}, [saved('a1')]).volume).toEqual(['db']);
    expect(wantedOf({ excludedVolumes: ['db'] }, [saved('a1')]).volume).toEqual([]);
  });

  it('is not refused for the missing node of a volume that was empty, or whose stack was removed', () => {
    const retirement = { ...saved('a5'), tags: ['home', 'retires:db'] };
    const causeOf = (snapshots: Snapshot[]) => mismatchOf(snapshots, new Set(['a']), wantedOf({}, snapshots))?.cause;
    expect(causeOf([...MOVED, retirement])).toBeUndefined();
    expect(causeOf([live('a1'), { ...live('b2'), bytes: 0 }])).toBeUndefined();
    expect(causeOf([...MOVED, retirement, live('b6')])).toContain('the volume db was backed up on b');
  });

  it('is refused if only the node of an old copy is left', () => {
    expect(mismatchOf(MOVED, new Set(['a']), declared)?.cause).toContain('the volume db was backed up on b, but');
  });
});

it('a restore of an empty backup names the last one with files', () => {
  const snapshots = [5, 7, 0, 0].map((bytes, day) => ({
    id: String(day),
    time: `2026-12-2${day}T03:00:00Z`,
    hostname: 'node1',
    tags: ['volume:/srv/letters', 'live:shop_web.1'],
    paths: ['/srv/letters'],
    bytes,
  }));
  const warningsFor = (before?: Date): unknown[] =>
    liveBackupsOf(snapshots, '/srv/letters', before).map((backup) => emptinessWarning(backup, snapshots));
  expect(warningsFor()).toEqual([expect.stringContaining('--before 2026-12-21T03:00:00Z')]);
  expect(warningsFor(new Date('2026-12-21T03:00:00Z'))).toEqual([undefined]);
});
