/** The file in which a checkout records that its last run has left an environment unfinished. */
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { readRecord, recordFile } from '../../../operations/power/record';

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
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, `${JSON.stringify(run)}\n`);
}

/** @param folder of the project @returns undefined if the last run has succeeded */
export function readUnfinishedRun(file: string, folder: string, environment: string): UnfinishedRun | undefined {
  const since = changeTime(file);
  if (since === undefined) return undefined;
  const text = readFileSync(file, 'utf8');
  if (text.endsWith('}\n')) return JSON.parse(text) as UnfinishedRun;
  // Up to 0.3.0, the file had this line or none, and `off` showed only in that its own record was newer.
  if (text === 'failed release\n') return { kind: 'failed release', since };
  const { unfinished, switchedOff = [] } = readRecord(folder, environment);
  const isNewer = (changeTime(recordFile(folder, environment)) ?? 0) >= since;
  const isOff = unfinished === 'off' || switchedOff.length > 0;
  return { kind: isNewer && isOff ? 'off' : 'begun', since };
}

/** Returns milliseconds since 1970; undefined if the file doesn't exist. */
export function changeTime(file: string): number | undefined {
  return statSync(file, { throwIfNoEntry: false })?.mtimeMs;
}
