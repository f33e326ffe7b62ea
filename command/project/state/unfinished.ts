/**
 * Tells whether a run of this checkout has left an environment unfinished. Two records in `.state` show that:
 * - The unfinished run (unfinished-record.ts) stays after any run that hasn't succeeded, and after `off`.
 * - The pending run exists while a deployment runs, and only stays if the deployment is killed.
 * Neither counts once Pulumi's history shows a later successful run, as from another checkout.
 */
import { readText } from '../../../core/read-text';
import { parseRunRecord, writeRunRecord } from '../../../core/run-records';
import { DEPLOYMENT_WORK, describeHolder, type Holder } from '../../../core/swarm/lock';
import type { RunningChange } from '../../../operations/health/declared';
import { holderFor, mayRunHere } from '../../../operations/lock/holder';
import type { NamedEnvironment } from '../../target';
import { wasKilled } from '../../terminal/process';
import { removeRecord } from '../project';
import { hasSucceededSince } from './history';
import { changeTime, type UnfinishedRun, writeUnfinishedRun } from './unfinished-record';

/**
 * Returns the start of a warning. Undefined if this checkout has no such run, or if a later `up`, such as one from
 * another checkout, has succeeded.
 */
export function describeUnfinished(target: NamedEnvironment): string | undefined {
  const { environment } = target;
  const kind = unfinishedKind(target);
  if (kind === undefined) return undefined;
  return kind === 'off'
    ? `this checkout has run \`off\` for ${environment}`
    : `a run of this checkout for ${environment} has failed or was interrupted`;
}

/**
 * Returns how this checkout's last run has left the environment; undefined if that run or a later one has succeeded.
 */
export function unfinishedKind(target: NamedEnvironment): UnfinishedRun['kind'] | undefined {
  const run = target.project.unfinishedRun(target.environment);
  if (!run) return undefined;
  // After `off`, only a run with changes counts: an `up` without any succeeds, with a warning, while the machines are
  // off.
  const isOver = hasSucceededSince(target, run.since, { withChanges: run.kind === 'off' });
  return isOver ? undefined : run.kind;
}

/** The first line of a pending run's record. If the line is missing, the time of the file counts as the start. */
interface BegunRun {
  /** The process that deploys. */
  holder: Holder;
  since: string;
}

/**
 * Runs a deployment, with a record that stays if it is killed. Pulumi's state only shows a run that was killed within
 * a step, and only until the next command cleans up.
 * @param deploy gets the record's path, for the provider's notes of new stacks and nodes
 */
export async function withPendingRun<T extends { status: number }>(
  { project, environment }: NamedEnvironment,
  deploy: (record: string) => Promise<T>,
): Promise<T> {
  const record = project.pendingRunFile(environment);
  // The record of an earlier killed run is kept, even if this run ends normally. Only a complete deployment ends it.
  if (hasPendingRun({ project, environment })) return deploy(record);
  const begun: BegunRun = { holder: holderFor(process.pid), since: new Date().toISOString() };
  writeRunRecord(record, begun);
  let result: T | undefined;
  try {
    return (result = await deploy(record));
  } finally {
    // The record stays if Pulumi was killed while this process lives on, for example for lack of memory.
    if (!result || !wasKilled(result.status)) removeRecord(record);
  }
}

/** True if a deployment of this checkout is running, or was killed, and no complete one has succeeded since. */
export function hasPendingRun(target: NamedEnvironment): boolean {
  const file = target.project.pendingRunFile(target.environment);
  const begun = readBegunRun(file);
  const begin = begun ? Date.parse(begun.since) : changeTime(file);
  return begin !== undefined && !hasSucceededSince(target, begin);
}

/** Returns the deployment that runs in this checkout now. */
export function runningDeployment({ project, environment }: NamedEnvironment): RunningChange | undefined {
  const begun = readBegunRun(project.pendingRunFile(environment));
  if (!begun) return undefined;
  const { holder, since } = begun;
  return mayRunHere(holder) ? { what: DEPLOYMENT_WORK, by: describeHolder(holder), since, services: [] } : undefined;
}

function readBegunRun(file: string): BegunRun | undefined {
  const read = readText(file);
  const line = 'text' in read ? /^\{.*\}\n/.exec(read.text)?.[0] : undefined;
  return line === undefined ? undefined : (parseRunRecord(file, line) as BegunRun);
}

/**
 * Returns a function that puts the record of the unfinished run back as it is now. `up` calls that function if it is
 * refused before it has changed anything.
 */
export function saveUnfinished({ project, environment }: NamedEnvironment): () => void {
  const file = project.statePath('unfinished', environment);
  const run = project.unfinishedRun(environment);
  return () => {
    if (run) writeUnfinishedRun(file, run);
    else removeRecord(file);
  };
}
