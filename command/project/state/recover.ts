/**
 * Cleans up after a Pulumi process that was killed: its lock on the state, and the operations that the state lists as
 * pending. Commands that change the state, such as `up` and `down`, call `recover` first.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import * as path from 'node:path';
import { readBegunResources, UNFINISHED_NODE } from '../../../core/begun-resources';
import { commandLine } from '../../../core/command-line';
import { Failure } from '../../../core/errors';
import { FORMAT } from '../../../core/old-formats/format';
import type { StoredResource } from '../../../core/state/exported';
import type { CommandTarget } from '../../target';
import { printError } from '../../terminal/print';
import { describeProcess } from '../../terminal/process';
import { removeRecord } from '../project';
import { backendOf } from '../pulumi/settings';
import { importState, tryExportState } from '../pulumi/state';
import { describeLock, readLocks, type StateLock } from './lock';
import { removeEmptyAttributes, stateFiles } from './presence';

/** Removes the locks of this computer's dead processes, and interrupted creates. @throws Error if Pulumi still runs */
export function recover(target: CommandTarget): void {
  const files = stateFiles(target);
  // Only a state in a folder has files.
  if (!files) {
    recoverInBucket(target);
    return;
  }
  removeEmptyAttributes(target);
  const locks = namesIn(files.locks)
    .filter((name) => name.endsWith('.json'))
    .map((name) => lockIn(path.join(files.locks, name)));
  if (!removeStaleLocks(target, locks)) return;
  if (existsSync(files.state) && readFileSync(files.state).includes('"pending_operations"'))
    clearPendingCreates(target);
}

/**
 * Notes the id of a starting Pulumi process in `.state/running`, if the state is in a bucket. Reading a bucket's locks
 * takes a run of Pulumi, so `recover` only does it when such a record is left. Pulumi Cloud has no such locks.
 * @returns a function that removes the record
 */
export function recordProcess(target: CommandTarget, pid: number | undefined): () => void {
  if (pid === undefined || !isBucket(backendOf(target.project.folder))) return () => undefined;
  mkdirSync(recordsOf(target), { recursive: true });
  const file = path.join(recordsOf(target), String(pid));
  writeFileSync(file, '');
  return () => {
    removeRecord(file);
  };
}

/** True unless the backend is a folder, Pulumi Cloud, or left to Pulumi's login. */
function isBucket(backend: string): boolean {
  return !/^(file:|https?:|$)/.test(backend);
}

/**
 * Removes the locks in a bucket only if all belong to processes that {@link recordProcess} has noted. The host name in
 * a lock isn't enough, as computers that share a bucket may have the same one.
 */
function recoverInBucket(target: CommandTarget): void {
  const { environment } = target;
  const pids = namesIn(recordsOf(target)).map(Number);
  if (pids.length === 0) return;
  requireEnded(
    environment,
    pids.map((pid) => ({ pid, hostname: hostname() })),
  );
  const locks = readLocks(target);
  // The records stay for the next run if the bucket hasn't answered.
  if (!locks) return;
  // No lock at all passes too: the state may still have pending operations.
  if (!locks.every(({ pid }) => pids.includes(pid)) || !removeStaleLocks(target, locks)) return;
  clearPendingCreates(target);
  for (const pid of pids) removeRecord(path.join(recordsOf(target), String(pid)));
}

/**
 * Removes the locks of this computer's dead processes.
 * @returns true if no lock is left. False if another computer has one: all stay then, as `pulumi cancel` can't remove
 * single locks.
 */
function removeStaleLocks({ project, environment }: CommandTarget, locks: readonly StateLock[]): boolean {
  const localLocks = locks.filter((lock) => lock.hostname === hostname());
  const pids = localLocks.map(({ pid }) => pid);
  requireEnded(environment, localLocks);
  if (pids.length < locks.length) return false;
  if (pids.length === 0) return true;
  printError(
    `removing the lock on environment ${environment} that was left by a killed pulumi (process ${pids.join(' ')})`,
  );
  if (project.tryPulumi(['cancel', '--yes', '--stack', environment]).status === 0) return true;
  throw new Failure({
    cause: `the lock on environment ${environment} could not be removed`,
    fix: `run: ${commandLine('state unlock', environment)}`,
  });
}

/** @param locks of this computer @throws Error if the Pulumi of a lock still runs */
export function requireEnded(environment: string, locks: readonly StateLock[]): void {
  // The arguments are checked too: a killed process keeps its name until init has reaped it, but has no arguments.
  const running = locks.find(
    ({ pid }) => describeProcess(pid, 'comm').includes('pulumi') && describeProcess(pid, 'cmdline').some(Boolean),
  );
  if (!running) return;
  const details = running.timestamp ? [`locked by ${describeLock(running)}`] : [];
  throw new Failure({
    cause: `environment ${environment} is being changed by another pulumi (process ${running.pid})`,
    details,
    fix: `wait until it is done, or stop it: kill -INT ${running.pid}`,
  });
}

/**
 * Drops the pending operations from the state, by importing it again, if all belong to the providers `swarm` and
 * `command`. Pulumi asks the user to check every interrupted create, but creating these resources again adopts what
 * exists. With any other type, such as a machine on AWS, all are left to the user.
 */
export function clearPendingCreates(target: CommandTarget): void {
  const { project, environment } = target;
  const state = tryExportState(target);
  if (!state) return;
  const { resources = [], pending_operations: pending = [] } = state.deployment ?? {};
  if (pending.length === 0 || !pending.every(({ resource }) => /^(swarm|command):/.test(resource.type))) return;
  printError(`environment ${environment}: clearing interrupted create operations; they will be repeated`);
  // The provider notes each new stack and node when it begins to create it. Those are added to the state, as the next
  // run would otherwise take them for somebody else's.
  const begun = readBegunResources(project.pendingRunFile(environment));
  for (const { resource } of pending) {
    const isUnrecorded = begun.includes(resource.urn) && !resources.some(({ urn }) => urn === resource.urn);
    if (isUnrecorded) resources.push(...asFailedResource(resource));
  }
  try {
    importState(target, state);
  } catch {
    printError('the interrupted operations could not be cleared; Pulumi will only print a warning');
  }
}

/** Returns a stack or node as the state has it after a failed creation: the next run completes it, or removes it. */
function asFailedResource(resource: StoredResource): StoredResource[] {
  const { name, clusterId, file, address, role }: Record<string, unknown> = { ...resource.inputs };
  if (typeof name !== 'string') return [];
  const outputs =
    resource.type === 'swarm:index:Node'
      ? { ...UNFINISHED_NODE, name, clusterId, address, role }
      : { name, clusterId, file, services: {}, deployed: {}, data: '[]' };
  return [{ ...resource, id: name, outputs: { ...outputs, format: FORMAT } }];
}

/** A lock that can't be read, such as one that is just being removed, counts as that of another computer. */
function lockIn(file: string): StateLock {
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as StateLock;
  } catch {
    return { pid: 0, hostname: '' };
  }
}

function recordsOf({ project, environment }: CommandTarget): string {
  return project.statePath('running', environment);
}

function namesIn(folder: string): string[] {
  return existsSync(folder) ? readdirSync(folder) : [];
}
