/** The file in which a checkout records that its last run has left an environment unfinished. */
import { readFileSync, statSync } from 'node:fs';
import { parseRunRecord, writeRunRecord } from '../../../core/run-records';
import { readRecord, recordFile } from '../../../operations/power/record';
import { upgradeUnfinishedRun } from './old-formats';

export interface UnfinishedRun {
  /**
   * - `begun`: it runs, was interrupted, or has failed on a machine.
   * - `failed release`: it has only failed in a release, which leaves a true state.
   * - `unrecorded failure`: it has failed, and the swarm couldn't be told.
   * - `off`: it has switched the machines off, or begun to.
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
  const isPowerNewer = (changeTime(recordFile(folder, environment)) ?? 0) >= since;
  return upgradeUnfinishedRun(text, since, isPowerNewer ? readRecord(folder, environment) : undefined);
}

/** Returns milliseconds since 1970; undefined if the file doesn't exist. */
export function changeTime(file: string): number | undefined {
  return statSync(file, { throwIfNoEntry: false })?.mtimeMs;
}
