/** Modes of services in the Engine API. */
import type { ServiceMode as ModeName } from '../../compose/model';
import type { ApiServiceMode, ServiceSpec } from '../../docker/types';
import { isScheduled } from '../schedules/marks';

/** Returns the mode's name in a compose file. */
export function modeName({ Global, GlobalJob, ReplicatedJob }: ApiServiceMode): ModeName {
  if (Global) return 'global';
  if (GlobalJob) return 'global-job';
  return ReplicatedJob ? 'replicated-job' : 'replicated';
}

/** Returns true if the tasks run to completion. */
export function isJob(mode: ApiServiceMode): boolean {
  return modeName(mode).endsWith('-job');
}

/** Returns true for swarm's jobs and for scheduled ones, which have the mode of a service. */
export function isAnyJob(spec: ServiceSpec): boolean {
  return isJob(spec.Mode) || isScheduled(spec);
}

/** Returns true if every node runs one task. */
export function isGlobal(mode: ApiServiceMode): boolean {
  return modeName(mode).startsWith('global');
}
