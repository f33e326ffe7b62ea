/** Judges the last backup of each machine, for `status`. */
import { commandLine } from '../../core/command-line';
import { unfinishedRestore } from '../../core/swarm/data/restore/loss';
import { align } from '../../core/text/columns';
import {
  type BackupResult,
  type BackupWarning,
  failureIn,
  parseResult,
  warningsIn,
  withoutWarnings,
} from '../backup/result';
import { formatAge, formatTime } from '../backup/snapshots';
import type { Finding } from './findings';

export interface BackupHealth {
  node: string;
  /**
   * `scheduled`: the first backup isn't due yet, or still runs. `stopped`: the timer doesn't run. `outdated`: the program
   * is that of an earlier release.
   */
  state: 'complete' | 'scheduled' | 'failed' | 'overdue' | 'stopped' | 'outdated' | 'unknown';
  /** When the last backup ended, in RFC 3339. */
  finished?: string;
  ageSeconds?: number;
  isRunning?: boolean;
  /** Set if the machine was restored, and has made no backup since. */
  isRestored?: true;
  /** Empty if the backups are healthy. */
  problems: string[];
  /** Why a complete backup may be of no use. Absent if there is no such reason. */
  warnings?: BackupWarning[];
}

/** Time for the timer to start a backup, also after a boot. */
const START_SECONDS = 600;
/** The first backup of a large volume takes hours. The visualizer's alarm waits as long. */
const RUN_SECONDS = 12 * 3600;

export function unknownBackup(node: string, reason: string): BackupHealth {
  return { node, state: 'unknown', problems: [reason] };
}

/**
 * Compares only times of the machine's own clock.
 * @param output of ../backup/state.sh. It has one line each for the time now, the time at which a backup is due (both
 * in seconds since 1970), the state of the timer, the backup's activity, and whether the installed program is current.
 * The stored result of the last backup follows.
 */
export function backupHealthOf(node: string, output: string): BackupHealth {
  const [, now, due, timer, activity, program, stored = ''] =
    /^(\d{1,11})\n(\d{0,11})\n(.*)\n(.*)\n(.*)\n([^]*)$/.exec(withoutWarnings(output)) ?? [];
  const warnings = warningsIn(output);
  const result = parseResult(stored);
  if (now === undefined || (stored !== '' && !result)) return unknownBackup(node, "its result can't be read");
  const isRunning = activity === 'running';
  const health = (state: BackupHealth['state'], ...problems: string[]): BackupHealth => ({
    node,
    state,
    ...(result && {
      finished: formatTime(result.finished),
      ageSeconds: Math.max(0, Number(now) - result.finished.getTime() / 1000),
    }),
    isRunning,
    ...(activity === 'restored' && !result && { isRestored: true }),
    problems,
    ...(warnings.length > 0 && { warnings }),
  });
  if (activity === 'interrupted') return health('failed', 'it was interrupted');
  if (result && !result.succeeded) return health('failed', ...failuresOf(result));
  if (timer !== 'active') return health('stopped', 'swarm-backup.timer does not run');
  if (!due) return health('unknown', 'the time of the next backup is unknown');
  const allowedDelay = isRunning ? RUN_SECONDS : START_SECONDS;
  if (Number(now) - Number(due) > allowedDelay) {
    return health('overdue', `it was due at ${formatTime(new Date(Number(due) * 1000))}`);
  }
  if (program !== 'current') {
    return health(
      'outdated',
      'the backup program of an earlier pulumi-swarm keeps only one backup a day, and can miss data silently',
    );
  }
  return health(result ? 'complete' : 'scheduled');
}

function failuresOf({ lines }: BackupResult): string[] {
  const failures = lines.filter((line) => failureIn(line) !== undefined);
  return failures.length > 0 ? failures : ['`journalctl -u swarm-backup` has the reason'];
}

export function backupsTable(backups: readonly BackupHealth[]): string {
  const rows = backups.map(({ node, state, ageSeconds, isRunning, isRestored, warnings }) => {
    const withoutAge = state === 'unknown' ? 'unknown' : `none ${isRestored ? 'since the restore' : 'yet'}`;
    return [
      node,
      ageSeconds === undefined ? withoutAge : formatAge(ageSeconds),
      [state, warnings && 'with warnings', isRunning && 'running now'].filter(Boolean).join(', '),
    ];
  });
  return align([['NODE', 'LAST BACKUP', 'RESULT'], ...rows]);
}

export function backupFindings(environment: string, backups: readonly BackupHealth[]): Finding[] {
  const fixes: Partial<Record<BackupHealth['state'], string>> = {
    stopped: commandLine('up', environment, '--refresh'),
    outdated: commandLine('up', environment),
    unknown: `check that the node answers and isn’t overloaded, then run: ${commandLine('status', environment)}`,
  };
  const failures = backups
    .filter(({ problems }) => problems.length > 0)
    .map(({ node, state, problems }): Finding => ({
      severity: 'problem',
      code: 'backup-problem',
      subject: node,
      cause: `backup ${state}`,
      details: problems,
      fix: fixes[state] ?? `correct that, then run: ${commandLine('backup', environment)}`,
    }));
  const doubts = backups.flatMap(({ node, warnings = [] }) =>
    warnings.map(({ cause, fix, isAboutVolume }): Finding => {
      const subject = isAboutVolume ? `the last backup on ${node}` : node;
      return { severity: 'warning', code: 'backup-warning', subject, cause, fix };
    }),
  );
  return [...failures, ...doubts];
}

export function restoreFinding(environment: string): Finding {
  return { severity: 'problem', code: 'restore-unfinished', ...unfinishedRestore(environment) };
}
