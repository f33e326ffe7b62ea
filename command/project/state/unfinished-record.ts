/**
 * Reads and writes `.state/unfinished/<environment>`. A run that changes an environment writes this record when it
 * begins, and a successful `up` removes it. So it tells later commands of this checkout that the last run has left
 * work.
 */
import { readFileSync, statSync } from 'node:fs';
import { parseRunRecord, writeRunRecord } from '../../../core/run-records';
import { readRecord, recordFile } from '../../../operations/power/record';
import { upgradeUnfinishedRun } from './old-formats';

export interface UnfinishedRun {
  /**
   * - `begun`: the run is going on, was interrupted, or has failed on a machine.
   * - `failed release`: only the release of a stack has failed, so Pulumi's state is still correct.
   * - `unrecorded failure`: the run has failed, and that failure couldn't be stored in the swarm.
   * - `off`: the subcommand `off` has switched the machines off, or begun to.
   */
  kind: 'begun' | 'failed release' | 'unrecorded failure' | 'off';
  /** Milliseconds since 1970. */
  since: number;
}

export function writeUnfinishedRun(file: string, run: UnfinishedRun): void {
  writeRunRecord(file, run);
}

/** @param folder of the project @returns undefined if the last run has succeeded */
export function readUnfinishedRun(file: string, folder: string, environment: string): UnfinishedRun | undefined {
  const since = changeTime(file);
  if (since === undefined) return undefined;
  const text = readFileSync(file, 'utf8');
  if (text.endsWith('}\n')) return parseRunRecord(file, text) as UnfinishedRun;
  // A file without JSON is from an earlier version, where only the record of `off` shows that the machines are off.
  const isPowerNewer = (changeTime(recordFile(folder, environment)) ?? 0) >= since;
  return upgradeUnfinishedRun(text, since, isPowerNewer ? readRecord(folder, environment) : undefined);
}

/** Returns milliseconds since 1970; undefined if the file doesn't exist. */
export function changeTime(file: string): number | undefined {
  return statSync(file, { throwIfNoEntry: false })?.mtimeMs;
}
