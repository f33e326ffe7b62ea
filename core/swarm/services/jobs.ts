/** How often the jobs of a deployment run, and what becomes of them if it fails. */
import type { ApiService, ApiTask, ServiceSpec } from '../../docker/types';
import { isGlobal, isJob } from './mode';
import { isCurrent, isFailed, isWanted } from './tasks';

/**
 * A constraint that no node meets, to stop a failed job and keep its logs. A restart policy isn't enough: swarm runs
 * the job again when the leader changes, and whenever another of its tasks ends (swarmkit, jobs/orchestrator.go).
 */
export const STOPPED_JOB = 'node.id==stopped-after-failure';

/**
 * Makes a job without a restart policy run once, as in `docker compose`. By default, swarm repeats a job until it
 * succeeds.
 */
export function runningOnce(spec: ServiceSpec): ServiceSpec {
  if (!isJob(spec.Mode) || spec.TaskTemplate.RestartPolicy) return spec;
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, RestartPolicy: { Condition: 'none' } } };
}

/** Returns the spec of a job that starts no more tasks until its next deployment. */
export function stoppedJob(spec: ServiceSpec): ServiceSpec {
  if (isStoppedJob(spec)) return spec;
  const { Placement } = spec.TaskTemplate;
  const Constraints = [...(Placement?.Constraints ?? []), STOPPED_JOB];
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, Placement: { ...Placement, Constraints } } };
}

export function isStoppedJob({ TaskTemplate }: ServiceSpec): boolean {
  return TaskTemplate.Placement?.Constraints?.includes(STOPPED_JOB) ?? false;
}

/** True if swarm starts another task after a failed one. */
export function isRetried({ TaskTemplate }: ServiceSpec): boolean {
  return TaskTemplate.RestartPolicy?.Condition !== 'none';
}

/** True if a task of the job's last run has failed. */
export function hasFailedTask(job: ApiService, tasks: readonly ApiTask[]): boolean {
  return tasksOfRun(job, tasks).some(isFailed);
}

/**
 * True if a task of a job is at work in its first attempt, so that stopping it could leave a migration half done. False
 * for a job with retries once any of its tasks has failed.
 */
export function isInFirstAttempt(job: ApiService, tasks: readonly ApiTask[]): boolean {
  // A task with a healthcheck is `starting` until that passes.
  const isAtWork = (task: ApiTask): boolean => isWanted(task) && ['starting', 'running'].includes(task.Status.State);
  const slotOf = ({ NodeID, Slot = 0 }: ApiTask): unknown => (isGlobal(job.Spec.Mode) ? NodeID : Slot);
  const runTasks = tasksOfRun(job, tasks);
  const failed = new Set(runTasks.filter(isFailed).map(slotOf));
  if (isRetried(job.Spec) && failed.size > 0) return false;
  return runTasks.some((task) => isAtWork(task) && !failed.has(slotOf(task)));
}

function tasksOfRun(job: ApiService, tasks: readonly ApiTask[]): ApiTask[] {
  return tasks.filter((task) => task.ServiceID === job.ID && isCurrent(task, job));
}
