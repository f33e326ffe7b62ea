/**
 * Reads and writes the spec of a scheduled job. In the swarm, such a job is an ordinary service whose tasks aren't
 * restarted. Between runs, it has a constraint that no node meets (BETWEEN_RUNS), so no other change can start it.
 * Unlike scaling to 0, that keeps the logs of the last runs. To start a run, a timer on a manager swaps that constraint
 * for one that every node meets (DURING_RUN), and raises `ForceUpdate`.
 *
 * The service's labels store the schedule, and the "report": the times and the result of its last run. So all managers
 * share them. The labels are also used by operations/schedules/program and stacks/visualizer/visualizer/schedules.go.
 *
 * Swarm's own job modes don't fit: such jobs run at every update, run again after a failure when the leader changes,
 * and never lose their old tasks (swarmkit, jobs/replicated/reconciler.go and task_reaper.go).
 *
 * Known limit: swarm may repeat a run that has ended, but isn't recorded yet, if a node returns in that moment and
 * reports a task of an earlier run. Swarm compares the spec with the task that has reported last (swarmkit,
 * UpdatableTasksInSlot).
 */
import type { ApiService, ApiTask, ServiceSpec } from '../../docker/types';
import { forceUpdateOf } from '../specs';
import { formatTimes, parseCron } from './cron';

const SCHEDULE = 'pulumi-swarm.schedule';
const TIMES = 'pulumi-swarm.schedule.times';
const TIME_ZONE = 'pulumi-swarm.schedule.time-zone';
const SUSPENDED = 'pulumi-swarm.schedule.suspended';
/** Prefix of the labels that change with each run. */
const REPORT = 'pulumi-swarm.run.';

const BETWEEN_RUNS = 'node.id==between-runs';
const DURING_RUN = 'node.id!=between-runs';

export const DEFAULT_TIME_ZONE = 'UTC';

/** The schedule of a job, and the report of its runs. Times are seconds since 1970. */
export interface JobState {
  schedule: string;
  /** See {@link formatTimes}. */
  times: string;
  timeZone: string;
  /** True if it has no replicas, or was stopped by `off` or for a move of its volumes. */
  isSuspended: boolean;
  /** True from the start of a run until a manager has recorded its result. */
  isRunning: boolean;
  /** When the next run is due. Undefined after a change of the schedule, until a manager has seen it. */
  due?: number;
  /** Start of the last run. */
  started?: number;
  /** `complete` or `failed`; undefined before the first result. */
  result?: string;
  /** When the last run ended. */
  at?: number;
  reason?: string;
  /** A scheduled time that has passed without a run since the last run. */
  missed?: number;
}

export function isScheduled({ Labels }: ServiceSpec): boolean {
  return Labels?.[SCHEDULE] !== undefined;
}

export function jobStateOf({ Labels = {}, TaskTemplate }: ServiceSpec): JobState {
  const text = (key: string): string | undefined => (Labels[REPORT + key] === '' ? undefined : Labels[REPORT + key]);
  const time = (key: string): number | undefined =>
    /^\d{1,11}$/.test(text(key) ?? '') ? Number(text(key)) : undefined;
  return {
    schedule: Labels[SCHEDULE] ?? '',
    times: Labels[TIMES] ?? '',
    timeZone: Labels[TIME_ZONE] ?? DEFAULT_TIME_ZONE,
    isSuspended: Labels[SUSPENDED] !== undefined,
    isRunning: TaskTemplate.Placement?.Constraints?.includes(DURING_RUN) ?? false,
    due: time('due'),
    started: time('started'),
    result: text('result'),
    at: time('at'),
    reason: text('reason'),
    missed: time('missed'),
  };
}

/** True for the constraint that lets a job run, or keeps it from running. */
export function isRunConstraint(constraint: string): boolean {
  return constraint === BETWEEN_RUNS || constraint === DURING_RUN;
}

/** True for the task that swarm keeps pending between two runs. */
export function isPlaceholder({ Spec }: ApiTask): boolean {
  return Spec.Placement?.Constraints?.includes(BETWEEN_RUNS) ?? false;
}

/** Converts the spec of a job to that of a scheduled job between two runs. @throws Error if the schedule is invalid */
export function withSchedule(job: ServiceSpec, schedule: string, timeZone = DEFAULT_TIME_ZONE): ServiceSpec {
  const times = parseCron(schedule);
  if ('problem' in times) throw new Error(`the schedule of ${job.Name}: ${times.problem}`);
  const { RestartPolicy: declared, Placement } = job.TaskTemplate;
  const replicas = job.Mode.ReplicatedJob?.TotalCompletions;
  // Without a restart policy, a task isn't retried. `any` becomes `on-failure`, or swarm would restart a completed run.
  const Condition = declared === undefined || declared.Condition === 'none' ? 'none' : 'on-failure';
  return {
    ...job,
    Labels: {
      ...job.Labels,
      [SCHEDULE]: schedule,
      [TIMES]: formatTimes(times),
      [TIME_ZONE]: timeZone,
      ...(replicas === 0 && { [SUSPENDED]: 'true' }),
    },
    Mode: job.Mode.GlobalJob ? { Global: {} } : { Replicated: { Replicas: replicas } },
    TaskTemplate: {
      ...job.TaskTemplate,
      RestartPolicy: { ...declared, Condition },
      Placement: { ...Placement, Constraints: [...(Placement?.Constraints ?? []), BETWEEN_RUNS] },
    },
    // A run is an update: of all tasks at once, and a task that ends mustn't pause it.
    UpdateConfig: { Parallelism: 0, FailureAction: 'continue', MaxFailureRatio: 0, Order: 'stop-first' },
  };
}

/** Returns the job that {@link withSchedule} was given. Other specs stay as they are. */
export function withoutSchedule(spec: ServiceSpec): ServiceSpec {
  if (!isScheduled(spec)) return spec;
  const { Labels = {}, Mode, TaskTemplate } = withoutRuns(spec);
  const Constraints = TaskTemplate.Placement?.Constraints?.filter((constraint) => !isRunConstraint(constraint));
  const replicas = Mode.Replicated?.Replicas;
  return {
    ...spec,
    Labels: Object.fromEntries(Object.entries(Labels).filter(([key]) => !key.startsWith(SCHEDULE))),
    Mode: Mode.Global ? { GlobalJob: {} } : { ReplicatedJob: { MaxConcurrent: replicas, TotalCompletions: replicas } },
    TaskTemplate: { ...TaskTemplate, Placement: { ...TaskTemplate.Placement, Constraints } },
    UpdateConfig: undefined,
  };
}

/** Returns the spec without anything that runs have changed. */
export function withoutRuns(spec: ServiceSpec): ServiceSpec {
  if (!isScheduled(spec)) return spec;
  const labels = Object.entries(spec.Labels ?? {}).filter(([key]) => !key.startsWith(REPORT));
  return { ...betweenRuns(spec), Labels: Object.fromEntries(labels) };
}

/** Adds the report of a deployed job to its new spec. Its next time only stays if the schedule does. */
export function withReportOf(deployed: ServiceSpec, wanted: ServiceSpec): ServiceSpec {
  if (!isScheduled(wanted)) return wanted;
  const isSameSchedule = [TIMES, TIME_ZONE, SUSPENDED].every((key) => deployed.Labels?.[key] === wanted.Labels?.[key]);
  const report = Object.entries(deployed.Labels ?? {}).filter(
    ([key]) => key.startsWith(REPORT) && (isSameSchedule || key !== `${REPORT}due`),
  );
  return { ...wanted, Labels: { ...wanted.Labels, ...Object.fromEntries(report) } };
}

/** Ends the current run as a failed one, if there is any. @param now seconds since 1970 */
export function withRunStopped(spec: ServiceSpec, now: number): ServiceSpec {
  if (!jobStateOf(spec).isRunning) return spec;
  const report = {
    [`${REPORT}result`]: 'failed',
    [`${REPORT}at`]: String(Math.floor(now)),
    [`${REPORT}reason`]: 'it was stopped by a command',
    [`${REPORT}missed`]: '',
  };
  return { ...betweenRuns(spec), Labels: { ...spec.Labels, ...report } };
}

/** Suspends a schedule: its times pass without runs, and don't count as missed. A refresh reports that as drift. */
export function suspended(spec: ServiceSpec): ServiceSpec {
  return { ...spec, Labels: { ...spec.Labels, [SUSPENDED]: 'true', [`${REPORT}due`]: '' } };
}

/** Ends a suspension. A job with 0 replicas stays suspended. */
export function resumed(spec: ServiceSpec): ServiceSpec {
  const { [SUSPENDED]: _suspended, ...Labels } = spec.Labels ?? {};
  return spec.Mode.Replicated?.Replicas === 0 ? spec : { ...spec, Labels };
}

function betweenRuns(spec: ServiceSpec): ServiceSpec {
  const { Placement } = spec.TaskTemplate;
  const Constraints = Placement?.Constraints?.map((text) => (text === DURING_RUN ? BETWEEN_RUNS : text));
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, Placement: { ...Placement, Constraints } } };
}

/** Each run raises the service's `ForceUpdate`, so the tasks of the last run are those with its current value. */
export function tasksOfLastRun(service: ApiService, tasks: readonly ApiTask[]): ApiTask[] {
  return tasks.filter(
    (task) =>
      task.ServiceID === service.ID && !isPlaceholder(task) && (task.Spec.ForceUpdate ?? 0) === forceUpdateOf(service),
  );
}
