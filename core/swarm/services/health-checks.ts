/**
 * Keeps swarm from killing a task that docker compose would let finish. Swarm stops a container once it is unhealthy
 * (moby, daemon/cluster/executor/container/controller.go, Start), also in the middle of a migration.
 */
import type { ContainerSpec, ServiceSpec } from '../../docker/types';
import { isAnyJob } from './mode';

const MILLISECOND = 1e6;
const HOUR = 3600e9;

/** Nanoseconds that are added to `start_period`. Their last digits distinguish them from the user's own value. */
const ADDED = { firstStart: HOUR + 587, job: 7 * 24 * HOUR + 588 };

/** Turns off the check of the image, which is meant for its server. The period only marks the setting as added. */
const UNCHECKED_JOB = { Test: ['NONE'], StartPeriod: HOUR + 589 };

/** Fingerprints leave the addition out, so a service only gets or loses it when its tasks are replaced anyway. */
export function withTimeToStart(service: ServiceSpec, isFirstStart: boolean): ServiceSpec {
  const spec = withoutTimeToStart(service);
  const check = spec.TaskTemplate.ContainerSpec?.Healthcheck;
  if (check?.Test?.[0] === 'NONE' || !(isFirstStart || isAnyJob(spec))) return spec;
  if (isAnyJob(spec) && !check) return withCheck(spec, UNCHECKED_JOB);
  // Docker takes the other settings from the image, and ignores a check without a test.
  const added = isAnyJob(spec) ? ADDED.job : ADDED.firstStart;
  return withCheck(spec, { ...check, StartPeriod: (check?.StartPeriod ?? 0) + added });
}

export function withoutTimeToStart(spec: ServiceSpec): ServiceSpec {
  const { StartPeriod = 0, ...others } = spec.TaskTemplate.ContainerSpec?.Healthcheck ?? {};
  if (StartPeriod === UNCHECKED_JOB.StartPeriod && others.Test?.[0] === 'NONE') return withCheck(spec, undefined);
  const added = Object.values(ADDED).find((time) => StartPeriod >= time && (StartPeriod - time) % MILLISECOND === 0);
  if (added === undefined) return spec;
  const own = StartPeriod > added ? { ...others, StartPeriod: StartPeriod - added } : others;
  return withCheck(spec, Object.keys(own).length > 0 ? own : undefined);
}

function withCheck(spec: ServiceSpec, Healthcheck: ContainerSpec['Healthcheck']): ServiceSpec {
  const { ContainerSpec: container } = spec.TaskTemplate;
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec: container && { ...container, Healthcheck } } };
}
