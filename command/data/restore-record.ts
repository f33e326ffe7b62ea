/** The record of a restore that hasn't ended, in the project's folder. A successful run removes it. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { commandLine } from '../../core/command-line';
import { withFix } from '../../core/errors';
import { type RestoreRequest } from '../../core/restore-request';
import { allowingEmptyVolumes, allowsEmptyVolumes } from '../../core/swarm/data/agreement';
import { type NamedEnvironment } from '../target';

export interface RestoreRecord extends RestoreRequest {
  /** Names of the volumes that the machines still had. Default: none. */
  surviving?: string[];
}

export function readRestoreRecord({ project, environment }: NamedEnvironment): RestoreRecord | undefined {
  const file = project.statePath('restoring', environment);
  if (!existsSync(file)) return undefined;
  const { before, ...rest } = JSON.parse(readFileSync(file, 'utf8')) as Omit<RestoreRecord, 'before'> & {
    before?: string;
  };
  return { ...rest, ...(before !== undefined && { before: new Date(before) }) };
}

export function writeRestoreRecord({ project, environment }: NamedEnvironment, record: RestoreRecord): void {
  mkdirSync(project.statePath('restoring'), { recursive: true });
  writeFileSync(project.statePath('restoring', environment), JSON.stringify(record));
}

/** During a restore, the state no longer knows what had data. @throws Error unless the user agrees to empty starts */
export function refuseDuringRestore(target: NamedEnvironment): void {
  const { environment } = target;
  if (!readRestoreRecord(target) || allowsEmptyVolumes(environment)) return;
  throw new Error(
    withFix(
      `the restore of ${environment} is not finished, so services could start without their data, or with other images`,
      `continue it, which also applies your edits: ${commandLine('restore', environment)}`,
      `or give it up: ${allowingEmptyVolumes(environment, commandLine('up', environment))}`,
    ),
  );
}
