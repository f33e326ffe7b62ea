/** Result of a machine's last backup, as provider/backup/scripts/program/save.sh stores it. */
export const RESULT_FILE = '/var/lib/pulumi-swarm/backup/result';
/** Exists from the start of a backup until its result is stored. */
export const RUNNING_FILE = '/var/lib/pulumi-swarm/backup/running';

export interface BackupResult {
  succeeded: boolean;
  /** One for each volume and folder. */
  lines: string[];
}

/** @returns undefined if the text is no result: the machine has made no backup yet */
export function parseResult(text: string): BackupResult | undefined {
  const [time, failures, ...lines] = text.trimEnd().split('\n');
  if (time === undefined || !/^\d+$/.test(failures ?? '')) return undefined;
  return { succeeded: failures === '0', lines };
}
