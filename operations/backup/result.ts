/** Result of a machine's last backup, as operations/backup/program/run.sh stores it. */
import { type Cause } from '../../core/swarm/cause';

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

/** Returns the volumes that no result mentions. Machines can't find that out if each has a repository of its own. */
export function unmentionedVolumes(volumes: readonly string[], results: readonly BackupResult[]): string[] {
  return volumes.filter((name) => !results.some((result) => mentions(result, `volume ${name}`)));
}

/** @param item `volume <name>` or `folder <path>` */
export function mentions(result: BackupResult | undefined, item: string): boolean {
  return result?.lines.some((line) => line.startsWith(`${item}: `)) ?? false;
}

const WARNING = /^((?:(?!: failed: ).)*?): warning: (.*); fix: (.*)\n?/gm;

/** Finds the lines of the form `volume shop_data: warning: <cause>; fix: <fix>`. */
export function warningsIn(text: string): Cause[] {
  return [...text.matchAll(WARNING)].map(([, subject, cause, fix = '']) => ({ cause: `${subject}: ${cause}`, fix }));
}

export function withoutWarnings(text: string): string {
  return text.replaceAll(WARNING, '');
}
