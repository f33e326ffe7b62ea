import * as fc from 'fast-check';
import { STATE_SCRIPT } from '../../../operations/backup/program';
import { unmentionedVolumes } from '../../../operations/backup/result';
import {
  type BackupHealth,
  backupHealthOf,
  backupFindings,
  backupsTable,
  unknownBackup,
} from '../../../operations/health/backups';
import { findingText } from '../../../operations/health/findings';
import { BackupRoot } from '../../support/hosts/backup-root';

const NOW = Date.parse('2026-12-20T12:00:00Z') / 1000;
const GOOD = '2026-12-20T03:00:00Z\n0\nvolume a: saved in 1 s\n';
const BAD = '2026-12-20T03:00:00Z\n1\nvolume a: saved in 1 s\nvolume b: failed: no node has it\n';
const output = (dueInHours: number, result: string, activity = 'idle', timer = 'active'): string =>
  [NOW, NOW + dueInHours * 3600, timer, activity, 'current', result].join('\n');

const backupHealthText = (environment: string, backups: BackupHealth[]): string =>
  [backupsTable(backups), ...backupFindings(environment, backups).map(findingText)].join('\n');

describe('the backups of a node', () => {
  it.each([
    ['complete', 'after a good one', output(15, GOOD)],
    ['complete', 'while the next one runs', output(-1, GOOD, 'running')],
    ['scheduled', 'before the first is due', output(1, '')],
    ['overdue', 'if the first is missing', output(-1, '')],
    ['overdue', 'if the next is missing', output(-1, GOOD)],
    ['overdue', 'if one hangs', output(-13, GOOD, 'running')],
    ['failed', 'after a bad one', output(15, BAD)],
    ['failed', 'after a power cut', output(15, GOOD, 'interrupted')],
    ['stopped', 'without a timer', output(15, GOOD, 'idle', 'inactive')],
    ['unknown', 'with a damaged result', output(15, 'text')],
  ])('are %s %s', (state, _, text) => {
    const health = backupHealthOf('node1', text);
    expect(health.state).toBe(state);
    expect(health.problems.length === 0).toBe(state === 'complete' || state === 'scheduled');
  });

  it('are never reported as healthy for arbitrary output', async () => {
    await fc.assert(
      fc.property(fc.array(fc.oneof(fc.string(), fc.nat().map(String))), (lines) => {
        expect(backupHealthOf('node1', lines.join('\n')).problems).not.toEqual([]);
      }),
      { numRuns: 500, seed: 1 },
    );
  });

  it('are shown with age, result and reason', () => {
    const text = backupHealthText('home', [
      backupHealthOf('node1', output(15, BAD)),
      unknownBackup('node2', 'it is off'),
    ]);
    expect(text).toMatch(/^node1 +9 h ago +failed\nnode2 +unknown +unknown$/m);
    expect(text).toContain('node1: backup failed\n  volume b: failed: no node has it\n  fix: ');
    expect(text).toMatch(/it is off\n +fix: check that the node answers/);
  });

  it('are outdated if release 1764206 has set them up, until up does it again', () => {
    const root = new BackupRoot();
    try {
      root.setUp();
      root.install('systemctl', 'echo active');
      const health = (before: string): BackupHealth => {
        const due = 'date +%s >/var/lib/pulumi-swarm/backup/due';
        return backupHealthOf('node1', root.run([due, before, STATE_SCRIPT].join('\n')).stdout);
      };
      expect(health('').state).toBe('scheduled');
      const old = health("sed -i '/_SECONDS=/d' /etc/pulumi-swarm/backup/settings");
      expect(backupHealthText('home', [old])).toMatch(/backup outdated\n.*\n {2}fix: setup\/command up home$/m);
    } finally {
      root.remove();
    }
  });

  it('get a warning for a repository on the disk of the volumes, also before the first backup', () => {
    const root = new BackupRoot();
    try {
      root.setUp();
      root.install('systemctl', 'echo active');
      const text = (before: string): string =>
        backupHealthText('home', [backupHealthOf('node1', root.run(`${before}\n${STATE_SCRIPT}`).stdout)]);
      expect(text('')).toMatch(/scheduled, with warnings\nwarning: node1: backup.repository: it is on the same disk/);
      expect(text('mount -t tmpfs none /var/lib/repository')).toMatch(/scheduled$/);
    } finally {
      root.remove();
    }
  });

  it('repeat the warnings of the last one', () => {
    const health = backupHealthOf('node1', output(15, `${GOOD}volume a: warning: it has no files; fix: look\n`));
    expect(backupHealthText('home', [health])).toMatch(
      /complete, with warnings\nwarning: .* volume a: it has no files\n {2}fix: look$/,
    );
  });

  it('lack the volumes that no result mentions', () => {
    const result = { finished: new Date(0), succeeded: true, lines: ['volume shop_db: saved in 1 s'] };
    expect(unmentionedVolumes(['shop', 'shop_db'], [result])).toEqual(['shop']);
  });
});
