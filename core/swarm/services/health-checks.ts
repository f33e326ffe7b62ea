/**
 * Keeps swarm from killing a task that docker compose would let finish. Swarm stops a container once it is unhealthy
 * (moby, daemon/cluster/executor/container/controller.go, Start), also in the middle of a migration.
 */
import type { ContainerSpec, ServiceSpec } from '../../docker/types';
import { isAnyJob } from './mode';

const MILLISECOND = 1e6;
const HOUR = 3600e9;

/** Nanoseconds that are added to `start_period`. Their last digits distinguish them from the user's own value. */
const ADDED = { firstStart: HOUR + 587, job: HOUR + 589 };

/** Fingerprints leave the addition out, so a service only gets or loses it when its tasks are replaced anyway. */
export function withTimeToStart(service: ServiceSpec, isFirstStart: boolean): ServiceSpec {
  const spec = withoutTimeToStart(service);
  const check = spec.TaskTemplate.ContainerSpec?.Healthcheck;
  if (check?.Test?.[0] === 'NONE' || !(isFirstStart || isAnyJob(spec))) return spec;
  const { Test = [], StartPeriod = 0 } = check ?? {};
  // A job that is stopped as unhealthy may exit with 0, and count as complete. Docker ignores the words after NONE.
  if (isAnyJob(spec))
    return withCheck(spec, { ...check, Test: ['NONE', ...Test], StartPeriod: StartPeriod + ADDED.job });
  // Docker takes the other settings from the image, and ignores a check without a test.
  return withCheck(spec, { ...check, StartPeriod: StartPeriod + ADDED.firstStart });
}

export function withoutTimeToStart(spec: ServiceSpec): ServiceSpec {
  const { StartPeriod = 0, Test = [], ...others } = spec.TaskTemplate.ContainerSpec?.Healthcheck ?? {};
  const added = Object.values(ADDED).find((time) => StartPeriod >= time && (StartPeriod - time) % MILLISECOND === 0);
  if (added === undefined) return spec;
  const ownTest = added === ADDED.job && Test[0] === 'NONE' ? Test.slice(1) : Test;
  const own = {
    ...others,
    ...(ownTest.length > 0 && { Test: ownTest }),
    ...(StartPeriod > added && { StartPeriod: StartPeriod - added }),
  };
  return withCheck(spec, Object.keys(own).length > 0 ? own : undefined);
}

function withCheck(spec: ServiceSpec, Healthcheck: ContainerSpec['Healthcheck']): ServiceSpec {
  const { ContainerSpec: container } = spec.TaskTemplate;
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec: container && { ...container, Healthcheck } } };
}
