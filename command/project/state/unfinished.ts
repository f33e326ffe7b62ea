/** Tells what this checkout knows of a run that has left an environment off, or its state incomplete. */
import { statSync } from 'node:fs';
import { readRecord, recordFile } from '../../../operations/power/record';
import type { NamedEnvironment } from '../../target';
import { hasSucceededSince } from './history';

/**
 * Returns the start of a warning. Undefined if this checkout has no such run, or if a later `up`, such as one from another
 * checkout, has succeeded.
 */
export function describeUnfinished(target: NamedEnvironment): string | undefined {
  const { environment } = target;
  const { notedAt, isOff } = lastRunOf(target);
  if (notedAt === undefined || isOvertaken(target, notedAt, isOff)) return undefined;
  return isOff
    ? `this checkout has run \`off\` for ${environment}`
    : `a run of this checkout for ${environment} has failed or was interrupted`;
}

/** True if `off` has run in this checkout, and no run has brought the environment back since. */
export function isSwitchedOff(target: NamedEnvironment): boolean {
  const { notedAt, isOff } = lastRunOf(target);
  return notedAt !== undefined && isOff && !isOvertaken(target, notedAt, isOff);
}

/** `notedAt` is undefined if the last run of this checkout has succeeded. */
function lastRunOf({ project, environment }: NamedEnvironment): { notedAt?: number; isOff: boolean } {
  const notedAt = changeTime(project.statePath('unfinished', environment));
  const { unfinished, switchedOff = [] } = readRecord(project.folder, environment);
  // The record of `off` also outlasts an `up`, so it only counts if no run has begun since.
  const isRecent = (changeTime(recordFile(project.folder, environment)) ?? 0) >= (notedAt ?? Infinity);
  return { notedAt, isOff: isRecent && (unfinished === 'off' || switchedOff.length > 0) };
}

function isOvertaken(target: NamedEnvironment, notedAt: number, isOff: boolean): boolean {
  // An `up` without changes connects to no machine, so it also succeeds while the machines are off.
  return hasSucceededSince(target, notedAt, { withChanges: isOff });
}

/** Returns milliseconds since 1970; undefined if the file doesn't exist. */
function changeTime(file: string): number | undefined {
  return statSync(file, { throwIfNoEntry: false })?.mtimeMs;
}
