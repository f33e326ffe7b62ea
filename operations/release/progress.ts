/**
 * Builds the progress lines that the command shows for each changed service of a release, such as
 * `2 of 3 tasks replaced, 1 starting`.
 */
import type { ApiTask, ServiceSpec } from '../../core/docker/types';
import { type SubstepProgress } from '../../core/progress';
import { isScheduled } from '../../core/swarm/schedules/marks';
import { isJob } from '../../core/swarm/services/mode';
import { type Convergence, type ServiceConvergence } from '../../core/swarm/services/rollout/convergence';
import { type Wave } from './services';

/**
 * Returns a report for each service that the wave has changed, or that has failed.
 * @param oldTasks the stack's tasks before the deployment
 * @param stage `watching` while all tasks run and are only watched for crashes; `ended` once the wait is over
 */
export function progressOfWave(
  { specs, created, previousVersions }: Pick<Wave, 'specs' | 'created' | 'previousVersions'>,
  convergence: Convergence,
  oldTasks: readonly ApiTask[],
  stage: 'starting' | 'watching' | 'ended',
): SubstepProgress[] {
  const state = stage === 'watching' ? 'watching' : 'running';
  const reports: SubstepProgress[] = [];
  for (const service of convergence.services) {
    const { id, name: label, failed } = service;
    const spec = specs.find(({ Name }) => Name === label);
    if (stage === 'ended' && failed) {
      reports.push({ state: 'failed', label });
      continue;
    }
    const isChanged = created.has(label) || previousVersions.has(id);
    if (!spec || !isChanged) continue;
    const count = describeCount(service, spec, oldTasks);
    if (stage === 'ended') {
      const detail = [count, service.waitsFor ?? []].flat().join('; ');
      reports.push({ state: convergence.failed ? 'abandoned' : 'done', label, detail });
    } else {
      reports.push({ state, label, detail: describeWait(service, spec, count) });
    }
  }
  return reports;
}

function describeCount(service: ServiceConvergence, spec: ServiceSpec, oldTasks: readonly ApiTask[]): string {
  if (isScheduled(spec)) return 'scheduled';
  const { running, desired } = service;
  const tasks = `${running} of ${desired} ${desired === 1 ? 'task' : 'tasks'}`;
  if (isJob(spec.Mode)) return `${tasks} complete`;
  return isReplacing(service, oldTasks) ? `${tasks} replaced` : `${tasks} running`;
}

function describeWait(
  { states, converged, errors, waitsFor }: ServiceConvergence,
  spec: ServiceSpec,
  count: string,
): string {
  const phrases = [count, ...Object.entries(states).map(([state, number]) => `${number} ${state}`)];
  if (converged && !isJob(spec.Mode)) phrases.push('watching for crashes');
  const reason = errors[0] ?? waitsFor;
  return reason === undefined ? phrases.join(', ') : `${phrases.join(', ')}; ${reason}`;
}

/** False for a new service, and for a service that keeps its tasks, as when it is scaled. */
function isReplacing({ id, tasks, desired }: ServiceConvergence, oldTasks: readonly ApiTask[]): boolean {
  const old = oldTasks.filter(({ ServiceID, Status }) => ServiceID === id && Status.State === 'running');
  return desired > 0 && old.length > 0 && !old.some(({ ID }) => tasks.includes(ID));
}
