/**
 * Reads Pulumi's history of updates, which tells from which commits an environment was deployed, and when runs have
 * ended. Every backend keeps a history, also for plain `pulumi up`. It isn't stored in the resources, so a new commit
 * makes no diff.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import * as path from 'node:path';
import type { NamedEnvironment } from '../../target';
import { stateFiles } from './presence';

/**
 * The fields that Pulumi's files and `pulumi stack history --json` share. Source: pulumi/pulumi, backend.UpdateInfo.
 */
export interface Update {
  kind: string;
  result: string;
  /** Seconds since 1970 in a file, a date in Pulumi's output. */
  startTime: number | string;
  endTime?: Update['startTime'];
  /** The commit's subject, unless `--message` gave another. */
  message?: string;
  environment?: Record<string, string | undefined> | null;
  resourceChanges?: Record<string, number> | null;
}

export interface DeployedCommit {
  /** Full hash. */
  commit: string;
  subject: string;
  author: string;
  /** Seconds since 1970. */
  startTime: number;
  /** True if its checkout had changed or untracked files. */
  isDirty: boolean;
}

/** How far back the history is read. A bucket needs a request for each update. */
const MAX_UPDATES = 20;

const LIMITING_FLAGS = ['pulumi.flag.target', 'pulumi.flag.exclude'];
const CHANGES = ['create', 'update', 'replace', 'delete'];

/**
 * Returns the commits that the environment runs; see {@link deploymentsAmong}.
 * @throws Error if the history can't be read
 */
export function deploymentsOf(target: NamedEnvironment): DeployedCommit[] {
  const newest = readUpdates(target, 1);
  // Older updates are only read if the newest one isn't complete. An empty history has none.
  return deploymentsAmong(newest.every(isComplete) ? newest : readUpdates(target, MAX_UPDATES));
}

/**
 * Returns up to two commits, newest first: that of the last complete deployment, and that of the newest partial one
 * since. A partial deployment has changed something, but has failed or had `--only`. Updates that weren't made from a
 * commit are left out.
 * @param updates newest first
 */
export function deploymentsAmong(updates: readonly Update[]): DeployedCommit[] {
  const complete = updates.find(isComplete);
  const sinceComplete = complete ? updates.slice(0, updates.indexOf(complete)) : updates;
  const partial = sinceComplete.find(hasDeployedChanges);
  return [partial, complete].flatMap((update) => (update?.kind === 'update' ? deploymentIn(update) : []));
}

/**
 * True if the history shows a successful run of the whole environment that began at or after a time, to the second.
 * False if it can't be read.
 * @param time milliseconds since 1970
 * @param withChanges true to count only a run that has changed a resource
 */
export function hasSucceededSince(target: NamedEnvironment, time: number, { withChanges = false } = {}): boolean {
  const counts = (update: Update): boolean =>
    isComplete(update) &&
    secondsOf(update.startTime) >= Math.floor(time / 1000) &&
    (!withChanges || hasDeployedChanges(update));
  try {
    return readUpdates(target, MAX_UPDATES).some(counts);
  } catch {
    return false;
  }
}

/**
 * True if the last run has ended at or after a time, to the second. A killed run never does. False if the history can't
 * be read.
 */
export function hasEndedSince(target: NamedEnvironment, time: number): boolean {
  try {
    return readUpdates(target, 1).some(({ endTime = 0 }) => secondsOf(endTime) >= Math.floor(time / 1000));
  } catch {
    return false;
  }
}

function secondsOf(time: Update['startTime']): number {
  return typeof time === 'number' ? time : Date.parse(time) / 1000;
}

/** True for a successful `up` or `destroy` of all resources, which leaves nothing of earlier updates. */
function isComplete({ kind, result, environment }: Update): boolean {
  const isLimited = LIMITING_FLAGS.some((flag) => environment?.[flag] !== undefined);
  return ['update', 'destroy'].includes(kind) && result === 'succeeded' && !isLimited;
}

function hasDeployedChanges({ kind, resourceChanges }: Update): boolean {
  return kind === 'update' && CHANGES.some((change) => (resourceChanges?.[change] ?? 0) > 0);
}

function deploymentIn({ startTime, message = '', environment }: Update): DeployedCommit[] {
  const { 'git.head': commit = '', 'git.author': author = '', 'git.dirty': dirty } = environment ?? {};
  if (!/^[\da-f]{40,64}$/.test(commit)) return [];
  return [{ commit, subject: message, author, startTime: secondsOf(startTime), isDirty: dirty === 'true' }];
}

/** Returns the last updates, newest first. */
function readUpdates(target: NamedEnvironment, count: number): Update[] {
  const args = ['stack', 'history', '--json', '--page-size', String(count), '--stack', target.environment];
  return updatesInFolder(target, count) ?? (JSON.parse(target.project.pulumi(args)) as Update[]);
}

/**
 * Reads the last updates directly from the files of a state in a folder. That saves a start of Pulumi, which takes 0.3
 * s. Returns undefined for other backends, and for compressed files.
 */
function updatesInFolder(target: NamedEnvironment, count: number): Update[] | undefined {
  const folder = stateFiles(target)?.history;
  if (folder === undefined) return undefined;
  // The names differ only in their time, in nanoseconds, so sorting them gives the order of the updates.
  const names = (existsSync(folder) ? readdirSync(folder) : []).filter((name) =>
    /\.history\.json(\.gz|\.zst)?$/.test(name),
  );
  const last = names.sort().reverse().slice(0, count);
  if (!last.every((name) => name.endsWith('.json'))) return undefined;
  return last.map((name) => JSON.parse(readFileSync(path.join(folder, name), 'utf8')) as Update);
}
