/** Changes a scheduled job between two of its runs, as an update would end the current run. */
import { commandLine } from '../../core/command-line';
import type { EngineApi } from '../../core/docker/engine-api';
import type { ServiceSpec } from '../../core/docker/types';
import { changeOf } from '../../core/swarm/releases/change';
import { jobStateOf } from '../../core/swarm/schedules/marks';
import { isRace } from '../access/services';
import { waitUntil, type Observation } from '../access/wait';
import type { StepContext } from '../context';
import { type ServicesView, subjectName, viewServices } from '../services/view';

/**
 * Waits until the job isn't running, and then calls `change`. Doesn't wait if the job already has the wanted `spec`.
 * @param change applies the spec, based on the services as they were just read
 * @throws StepError if the run doesn't end in time
 */
export async function changeBetweenRuns(
  api: EngineApi,
  spec: ServiceSpec,
  { environment, stack, limitSeconds }: { environment: string; stack: string | undefined; limitSeconds: number },
  context: StepContext,
  change: (view: ServicesView) => Promise<void>,
): Promise<void> {
  const stop = commandLine('job', environment, spec.Name, '--stop');
  const wait = {
    machine: subjectName(stack),
    step: `the run of ${spec.Name} to end`,
    limitSeconds,
    fix: `run it again later, or end the run first: ${stop}`,
    intervalMs: 500,
  };
  await waitUntil(wait, context, async (): Promise<Observation<true>> => {
    const view = await viewServices(api, stack, context.signal);
    const job = view.services.find(({ Spec }) => Spec.Name === spec.Name);
    const isRunning = job !== undefined && jobStateOf(job.Spec).isRunning;
    if (isRunning && changeOf(job, spec, view.networkNames) !== 'keep') return { pending: 'running' };
    try {
      await change(view);
      return { done: true };
    } catch (error) {
      // The timers on the managers also update the job, to start its runs. If one came first, the attempt is repeated.
      if (isRace(error)) return { pending: 'changed in the meantime' };
      throw error;
    }
  });
}
