/**
 * Judges scheduled jobs, for `status`. A timer on the managers starts each run, and reports its time and result in
 * labels of the job's service. This file judges those labels.
 */
import { commandLine } from '../../../core/command-line';
import type { ApiService, ApiTask } from '../../../core/docker/types';
import { jobStateOf, tasksOfLastRun } from '../../../core/swarm/schedules/marks';
import { isFailed, lastOf } from '../../../core/swarm/services/tasks';
import { align } from '../../../core/text/columns';
import { diagnosisLines } from '../../services/diagnose';
import { type Finding } from '../findings';

export interface JobHealth {
  name: string;
  schedule: string;
  timeZone: string;
  /** The last result. `scheduled`: there is none yet. `overdue`: its time has passed, and no manager has acted. */
  state: 'complete' | 'scheduled' | 'failed' | 'missed' | 'overdue' | 'suspended';
  /** When the last run ended, in RFC 3339. */
  last?: string;
  /** Absent if it is suspended, or if the time is unknown. */
  next?: string;
  /** Start of the current run, if there is one. */
  runningSince?: string;
  /** Empty if the job is healthy. */
  problems: string[];
  /** Id of a failed task of the last run, whose log may contain the cause. */
  failedTask?: string;
  /** The last lines of that task's log. */
  log?: string[];
}

/** How late a run may start, as in operations/schedules/program/runs.sh. */
const LATE_SECONDS = 600;

/**
 * @param due the time of the next run; undefined if it is unknown. The caller passes it, as a job's labels lack it in
 * the first minute of its schedule
 * @param now seconds since 1970, like `due`
 */
export function jobHealthOf(
  service: ApiService,
  tasks: readonly ApiTask[],
  due: number | undefined,
  now: number,
): JobHealth {
  const { Name: name, Mode } = service.Spec;
  const {
    schedule,
    timeZone,
    isSuspended,
    isRunning,
    started,
    result,
    at,
    reason = '',
    missed,
  } = jobStateOf(service.Spec);
  const health = (state: JobHealth['state'], ...problems: string[]): JobHealth => ({
    name,
    schedule,
    timeZone,
    state,
    last: rfc3339(at),
    next: isSuspended ? undefined : rfc3339(due),
    runningSince: isRunning ? rfc3339(started) : undefined,
    problems,
  });
  if (isSuspended) {
    return Mode.Replicated?.Replicas === 0
      ? health('suspended')
      : health('suspended', 'by a shutdown, or by a move or restore of its volumes');
  }
  if (due !== undefined && now - due > LATE_SECONDS) {
    return health('overdue', isRunning ? 'the previous run has not ended' : 'no manager has started it');
  }
  if (result === 'failed') {
    return { ...health(result, reason), failedTask: lastOf(tasksOfLastRun(service, tasks).filter(isFailed))?.ID };
  }
  if (missed !== undefined) {
    const time = wallTime(rfc3339(missed), timeZone) ?? '';
    return health('missed', `at ${time}, the previous run had not ended, or no manager could start the job`);
  }
  const state = result === 'complete' ? result : 'scheduled';
  return due === undefined ? health(state, 'the time of its next run is unknown') : health(state);
}

function rfc3339(seconds: number | undefined): string | undefined {
  return seconds === undefined ? undefined : new Date(seconds * 1000).toISOString().replace('.000', '');
}

export function jobsTable(jobs: readonly JobHealth[]): string {
  const rows = jobs.map(({ name, schedule, timeZone, state, last, next, runningSince }) => [
    name,
    `${schedule} ${timeZone}`,
    wallTime(last, timeZone) ?? 'none yet',
    runningSince === undefined ? state : `${state}, running since ${wallTime(runningSince, timeZone)}`,
    wallTime(next, timeZone) ?? (state === 'suspended' ? 'none' : 'unknown'),
  ]);
  return align([['JOB', 'SCHEDULE', 'LAST', 'RESULT', 'NEXT'], ...rows]);
}

export function jobFindings(environment: string, jobs: readonly JobHealth[]): Finding[] {
  return jobs
    .filter(({ problems }) => problems.length > 0)
    .map((job) => ({
      severity: 'problem',
      code: 'job-problem',
      // A problem that names its service can fail a deployment. A suspended job should do so, but a failed run not.
      ...(job.state === 'suspended' && { services: [job.name] }),
      subject: job.name,
      cause: job.state,
      details: [...job.problems, ...diagnosisLines({ log: job.log ?? [] })],
      fix: fixOf(environment, job),
    }));
}

function fixOf(environment: string, { name, state, runningSince }: JobHealth): string {
  if (state === 'failed' || state === 'missed')
    return `correct that, then run: ${commandLine('job', environment, name)}`;
  if (runningSince === undefined) return commandLine('up', environment, '--refresh');
  return `wait, or end the run: ${commandLine('job', environment, name, '--stop')}`;
}

/** Returns `2026-12-21 04:15`, as the clocks of the zone show it. */
function wallTime(time: string | undefined, timeZone: string): string | undefined {
  // Swedish is the locale that writes dates as ISO 8601 does.
  return time && new Date(time).toLocaleString('sv', { timeZone, dateStyle: 'short', timeStyle: 'short' });
}
