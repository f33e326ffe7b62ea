/** Shows the log of a failed service that a release removes again, as Docker deletes the log with the service. */
import type { ApiTask } from '../../core/docker/types';
import type { RunOnManager } from '../access/access';
import type { StepContext } from '../context';
import { readLogTail } from '../services/diagnose';

/**
 * Shows the last lines of a task's log as a warning. They stay out of the release's error, because Pulumi's state and
 * the swarm store that error.
 */
export async function showLastLog(
  service: string,
  task: ApiTask,
  onManager: RunOnManager,
  context: StepContext,
): Promise<void> {
  const log = (await readLogTail(task.ID, { onManager, signal: context.signal })).trimEnd();
  if (log === '') return;
  context.warn([`${service} is removed with its log, which ends with:`, ...log.split('\n')].join('\n    '));
}
