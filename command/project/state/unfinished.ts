/** Tells what this checkout knows of a run that has left an environment off, or its state incomplete. */
import { mkdirSync, statSync, writeFileSync } from 'node:fs';
import { readRecord, recordFile } from '../../../operations/power/record';
import type { NamedEnvironment } from '../../target';
import { wasKilled } from '../../terminal/process';
import { removeRecord } from '../project';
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

/**
 * Runs a deployment, with a record that stays if it is killed. Pulumi's state only shows a run that was killed within
 * a step, and only until the next command cleans up.
 * @param deploy gets the record's path, for the provider's notes of new stacks
 */
export async function withPendingRun<T extends { status: number }>(
  { project, environment }: NamedEnvironment,
  deploy: (record: string) => Promise<T>,
): Promise<T> {
  const record = project.statePath('open', environment);
  // Only a complete deployment ends the record of an earlier run.
  if (hasPendingRun({ project, environment })) return deploy(record);
  mkdirSync(project.statePath('open'), { recursive: true });
  writeFileSync(record, '');
  let result: T | undefined;
  try {
    return (result = await deploy(record));
  } finally {
    // Pulumi alone may have been killed, for example for lack of memory.
    if (!result || !wasKilled(result.status)) removeRecord(record);
  }
}

/** True if a deployment of this checkout is running, or was killed, and no complete one has succeeded since. */
export function hasPendingRun(target: NamedEnvironment): boolean {
  const begin = changeTime(target.project.statePath('open', target.environment));
  return begin !== undefined && !hasSucceededSince(target, begin);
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
