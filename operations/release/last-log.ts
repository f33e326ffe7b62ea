/** Shows the log of a failed service that a release removes again, as Docker deletes the log with the service. */
import type { ApiTask } from '../../core/docker/types';
import type { RunOnManager } from '../access/access';
import type { StepContext } from '../context';
import { readLogTail } from '../services/diagnose';

/** Warns with the lines. They stay out of the error, because Pulumi's state and the swarm store that. */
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
