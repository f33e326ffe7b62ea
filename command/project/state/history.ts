/**
 * Finds the commits that an environment was deployed from, in Pulumi's history of updates. Every backend keeps one, also for
 * plain `pulumi up`, and it is no part of the resources: a new commit makes no diff.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import * as path from 'node:path';
import type { NamedEnvironment } from '../../target';
import { stateFiles } from './presence';

/** The fields that Pulumi's files and `pulumi stack history --json` share. Source: pulumi/pulumi, backend.UpdateInfo. */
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

/** A bucket needs a request for each update. */
const MAX_UPDATES = 20;

const LIMITING_FLAGS = ['pulumi.flag.target', 'pulumi.flag.exclude'];
const CHANGES = ['create', 'update', 'replace', 'delete'];

/** @throws Error if the history can't be read */
export function deploymentsOf(stack: NamedEnvironment): DeployedCommit[] {
  const newest = readUpdates(stack, 1);
  return deploymentsAmong(newest.every(isComplete) ? newest : readUpdates(stack, MAX_UPDATES));
}

/**
 * Returns the last complete deployment, after the last partial one that has changed something since: a run that failed, or
 * had `--only`. Leaves out those that weren't made from a commit.
 * @param updates newest first
 */
export function deploymentsAmong(updates: readonly Update[]): DeployedCommit[] {
  const complete = updates.find(isComplete);
  const partial = updates.slice(0, complete && updates.indexOf(complete)).find(hasDeployedPart);
  return [partial, complete].flatMap((update) => (update?.kind === 'update' ? deploymentIn(update) : []));
}

/**
 * True if the history shows a successful run of the whole environment that began at or after a time, to the second. False if it
 * can't be read.
 * @param time milliseconds since 1970
 */
export function hasSucceededSince(stack: NamedEnvironment, time: number, { withChanges = false } = {}): boolean {
  const counts = (update: Update): boolean =>
    isComplete(update) &&
    secondsOf(update.startTime) >= Math.floor(time / 1000) &&
    (!withChanges || hasDeployedPart(update));
  try {
    return readUpdates(stack, MAX_UPDATES).some(counts);
  } catch {
    return false;
  }
}

/** True if the last run has ended at or after a time, to the second. A killed run never does. False if the history can't be read. */
export function hasEndedSince(stack: NamedEnvironment, time: number): boolean {
  try {
    return readUpdates(stack, 1).some(({ endTime = 0 }) => secondsOf(endTime) >= Math.floor(time / 1000));
  } catch {
    return false;
  }
}

function secondsOf(time: Update['startTime']): number {
  return typeof time === 'number' ? time : Date.parse(time) / 1000;
}

/** True if nothing of earlier updates is left after this one. */
function isComplete({ kind, result, environment }: Update): boolean {
  const isLimited = LIMITING_FLAGS.some((flag) => environment?.[flag] !== undefined);
  return ['update', 'destroy'].includes(kind) && result === 'succeeded' && !isLimited;
}

function hasDeployedPart({ kind, resourceChanges }: Update): boolean {
  return kind === 'update' && CHANGES.some((change) => (resourceChanges?.[change] ?? 0) > 0);
}

function deploymentIn({ startTime, message = '', environment }: Update): DeployedCommit[] {
  const { 'git.head': commit = '', 'git.author': author = '', 'git.dirty': dirty } = environment ?? {};
  if (!/^[\da-f]{40,64}$/.test(commit)) return [];
  return [{ commit, subject: message, author, startTime: secondsOf(startTime), isDirty: dirty === 'true' }];
}

/** Returns the last updates, newest first. */
function readUpdates(stack: NamedEnvironment, count: number): Update[] {
  const args = ['stack', 'history', '--json', '--page-size', String(count), '--stack', stack.environment];
  return updatesInFolder(stack, count) ?? (JSON.parse(stack.project.pulumi(args)) as Update[]);
}

/** Saves a start of Pulumi, which takes 0.3 s. Returns undefined for other backends, and for compressed files. */
function updatesInFolder(stack: NamedEnvironment, count: number): Update[] | undefined {
  const folder = stateFiles(stack)?.history;
  if (folder === undefined) return undefined;
  // The names differ in their time, in nanoseconds.
  const names = (existsSync(folder) ? readdirSync(folder) : []).filter((name) =>
    /\.history\.json(\.gz|\.zst)?$/.test(name),
  );
  const last = names.sort().reverse().slice(0, count);
  if (!last.every((name) => name.endsWith('.json'))) return undefined;
  return last.map((name) => JSON.parse(readFileSync(path.join(folder, name), 'utf8')) as Update);
}
