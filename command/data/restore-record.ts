/** The record of a restore that hasn't ended, in the project's folder. A successful run removes it. */
import { existsSync, readFileSync } from 'node:fs';
import { type RestoreRequest } from '../../core/restore-request';
import { parseRunRecord, writeRunRecord } from '../../core/run-records';
import { type NamedEnvironment } from '../target';

export interface RestoreRecord extends RestoreRequest {
  /** Names of the volumes that the machines still had. Default: none. */
  surviving?: string[];
}

export function readRestoreRecord({ project, environment }: NamedEnvironment): RestoreRecord | undefined {
  const file = project.statePath('restoring', environment);
  if (!existsSync(file)) return undefined;
  const { before, ...rest } = parseRunRecord(file, readFileSync(file, 'utf8')) as Omit<RestoreRecord, 'before'> & {
    before?: string;
  };
  return { ...rest, ...(before !== undefined && { before: new Date(before) }) };
}

export function writeRestoreRecord({ project, environment }: NamedEnvironment, record: RestoreRecord): void {
  writeRunRecord(project.statePath('restoring', environment), record);
}
