/** Says why the last run of a scheduled job has failed. */
import { type ApiService } from '../../core/docker/types';
import { withFix } from '../../core/errors';
import { explainPullFailure, isBuiltOnNodes, NO_REGISTRY } from '../../core/registries';
import { jobStateOf, tasksOfLastRun } from '../../core/swarm/schedules/marks';
import { failedPullOf } from '../../core/swarm/services/rollout/failure-signs';
import { imageOf } from '../../core/swarm/specs';
import type { Investigation } from '../access/on-node';
import { diagnose } from '../services/diagnose';

/**
 * Returns the message, with a cause and a fix if a node couldn't get the image. For other failures, the job's log has
 * the cause.
 */
export async function describeFailedRun(job: ApiService, investigation: Investigation): Promise<string> {
  const { onManager, signal } = investigation;
  const { Name: name } = job.Spec;
  const { reason = 'the reason is unknown' } = jobStateOf(job.Spec);
  const failure = `${name} failed: ${reason}`;
  const image = imageOf(job.Spec);
  // An image that was built on the nodes can't be pulled, so a node that lacks it fails with an error that names its
  // placeholder registry, NO_REGISTRY. This is looked for in the stored reason, as swarm may have removed the task.
  if (isBuiltOnNodes(image) && reason.includes(NO_REGISTRY)) {
    const { cause, fix } = explainPullFailure(image, reason, false);
    return withFix([failure, cause], fix);
  }
  const tasks = tasksOfLastRun(job, await onManager(({ api }) => api.tasks({ service: [job.ID] }, { signal })));
  const suspect = tasks.find((task) => failedPullOf([task]));
  if (!suspect) return failure;
  const failedPull = failedPullOf([suspect]);
  const { cause, fix } = await diagnose({ name, errors: [reason], suspect, failedPull }, investigation);
  return withFix(cause === undefined ? failure : [failure, cause], fix);
}
