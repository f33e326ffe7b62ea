/**
 * Parses the result of a machine's last backup, as operations/backup/program/run.sh stores it: a line with the time, a
 * line with the number of failures, and then lines such as `volume shop_data: failed: <cause>`.
 */
import { type Cause } from '../../core/swarm/cause';
import { volumesText } from '../../core/swarm/data/volumes/local';

export interface BackupResult {
  finished: Date;
  succeeded: boolean;
  /** One for each volume and folder. */
  lines: string[];
}

/** @returns undefined if the text is no result */
export function parseResult(text: string): BackupResult | undefined {
  const [time = '', failures = '', ...lines] = text.trimEnd().split('\n');
  const finished = new Date(time);
  if (Number.isNaN(finished.getTime()) || !/^\d+$/.test(failures)) return undefined;
  return { finished, succeeded: failures === '0', lines };
}

/**
 * Returns the volumes that no machine's result mentions. The machines can't notice such a gap themselves if each has a
 * repository of its own.
 */
export function unmentionedVolumes(volumes: readonly string[], results: readonly BackupResult[]): string[] {
  return volumes.filter((name) => !results.some((result) => mentions(result, volumesText([name]))));
}

/** @param item `volume <name>` or `folder <path>` */
export function mentions(result: BackupResult | undefined, item: string): boolean {
  return result?.lines.some((line) => line.startsWith(`${item}: `)) ?? false;
}

/** Returns `volume shop_data: <cause>` for a line of the form `volume shop_data: failed: <cause>`. */
export function failureIn(line: string): string | undefined {
  const [, item, cause] = /^(.*?): failed: (.*)$/s.exec(line) ?? [];
  return item === undefined ? undefined : `${item}: ${cause}`;
}

export interface BackupWarning extends Cause {
  /** Default: it is about the machine's backups as a whole. */
  isAboutVolume?: true;
}

/** Matches `<item>: warning: <cause>; fix: <fix>`, but not in the cause of a line with `: failed: `. */
const WARNING = /^((?:(?!: failed: ).)*?): warning: (.*); fix: (.*)\n?/gm;

/** Finds the lines of the form `volume shop_data: warning: <cause>; fix: <fix>`. */
export function warningsIn(text: string): BackupWarning[] {
  return [...text.matchAll(WARNING)].map(([, item = '', cause, fix = '']) => ({
    cause: `${item}: ${cause}`,
    fix,
    ...(item.startsWith('volume ') && { isAboutVolume: true }),
  }));
}

export function withoutWarnings(text: string): string {
  return text.replaceAll(WARNING, '');
}
