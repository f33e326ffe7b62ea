/** Reports how far each changed service of a release has come. */
import { type ApiTask } from '../../core/docker/types';
import { type PartProgress } from '../../core/progress';
import { isScheduled } from '../../core/swarm/schedules/marks';
import { type Convergence, type ServiceConvergence } from '../../core/swarm/services/rollout/convergence';
import { isJob } from '../../core/swarm/services/mode';
import { type Wave } from './services';

/**
 * Returns a report for each service that the wave has changed, or that has failed.
 * @param oldTasks the stack's tasks before the deployment
 * @param isFinal true once the wait for the wave has ended
 */
export function progressOfWave(
  { specs, created, previousVersions }: Pick<Wave, 'specs' | 'created' | 'previousVersions'>,
  convergence: Convergence,
  oldTasks: readonly ApiTask[],
  isFinal: boolean,
): PartProgress[] {
  return convergence.services.flatMap((service): PartProgress[] => {
    const { id, name: label, failed, converged, running, desired } = service;
    const spec = specs.find(({ Name }) => Name === label);
    if (isFinal && failed) return [{ state: 'failed', label }];
    if (!spec || !(created.has(label) || previousVersions.has(id))) return [];
    const verb = isJob(spec.Mode) ? 'complete' : isReplacing(service, oldTasks) ? 'replaced' : 'running';
    const count = isScheduled(spec)
      ? 'scheduled'
      : `${running} of ${desired} ${desired === 1 ? 'task' : 'tasks'} ${verb}`;
    const result = [count, service.waitsFor ?? []].flat().join('; ');
    if (isFinal) return [{ state: convergence.failed ? 'abandoned' : 'done', label, detail: result }];
    const waiting = Object.entries(service.states).map(([state, number]) => `${number} ${state}`);
    const watching = converged && !isJob(spec.Mode) ? ['watching for crashes'] : [];
    const detail = [[count, ...waiting, ...watching].join(', '), service.errors[0] ?? service.waitsFor ?? []]
      .flat()
      .join('; ');
    return [{ state: 'running', label, detail }];
  });
}

/** False for a new service, and for a service that keeps its tasks, as when it is scaled. */
function isReplacing({ id, tasks, desired }: ServiceConvergence, oldTasks: readonly ApiTask[]): boolean {
  const old = oldTasks.filter(({ ServiceID, Status }) => ServiceID === id && Status.State === 'running');
  return desired > 0 && old.length > 0 && !old.some(({ ID }) => tasks.includes(ID));
}
