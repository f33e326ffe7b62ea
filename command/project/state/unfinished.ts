/** Tells what this checkout knows of a run that has left an environment off, or its state incomplete. */
import { mkdirSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { readText } from '../../../core/read-text';
import { describeHolder, type Holder } from '../../../core/swarm/lock';
import { type RunningChange } from '../../../operations/health/declared';
import { holderFor, mayRunHere } from '../../../operations/lock/holder';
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

/** The first line of a deployment's record. Up to 0.3.0, it had none. */
interface BegunRun {
  holder: Holder;
  since: string;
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
  const begun: BegunRun = { holder: holderFor(process.pid), since: new Date().toISOString() };
  writeFileSync(record, `${JSON.stringify(begun)}\n`);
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

/** Returns the deployment that runs in this checkout now. */
export function runningDeployment({ project, environment }: NamedEnvironment): RunningChange | undefined {
  const read = readText(project.statePath('open', environment));
  const line = 'text' in read ? /^\{.*\}\n/.exec(read.text)?.[0] : undefined;
  if (line === undefined) return undefined;
  const { holder, since } = JSON.parse(line) as BegunRun;
  return mayRunHere(holder) ? { what: 'a deployment', by: describeHolder(holder), since, services: [] } : undefined;
}

/** Returns a function that puts the record of an unfinished run back as it is now, with the time that tells of `off`. */
export function saveUnfinished({ project, environment }: NamedEnvironment): () => void {
  const record = project.statePath('unfinished', environment);
  const [read, time = 0] = [readText(record), changeTime(record)];
  return () => {
    if ('text' in read) {
      writeFileSync(record, read.text);
      utimesSync(record, new Date(time), new Date(time));
    } else removeRecord(record);
  };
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
