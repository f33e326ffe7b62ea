/**
 * Keeps swarm from killing a task that docker compose would let finish. Swarm stops a container once it is unhealthy
 * (moby, daemon/cluster/executor/container/controller.go, Start), also in the middle of a migration.
 *
 * So a release changes the health check in the spec, which this file calls giving "time to start": a service that may
 * start slowly gets a `start_period` of 30 days, and a job's check is turned off. Both changes can be recognised in a
 * running service and removed again, which gives the check that the user has declared.
 */
import type { Healthcheck } from '../../docker/machine-types';
import type { ApiContainer, ContainerSpec, ServiceSpec, TaskSpec } from '../../docker/types';
import { isAnyJob } from './mode';

const MILLISECOND = 1e6;
const SECOND = 1e9;
const HOUR = 3600e9;

/**
 * Nanoseconds that are added to `start_period`: for a service, for a job, and for a service up to version 0.4.0. The
 * odd last digits show that an addition was made, as a user's value is whole milliseconds. 30 days stand for "no
 * limit", and leave a JavaScript number exact.
 */
const ADDED = { start: 720 * HOUR + 591, job: HOUR + 589, startUpTo040: HOUR + 587 };

/**
 * The default pause between checks while a task starts, marked by the same odd digits. A task gets no request before a
 * check has passed, and without this setting, Docker 26 waits a whole `interval` for each check.
 */
const START_INTERVAL = SECOND + 591;

/**
 * Gives time to start to a job, and to a service if it `needsTime`, as one with data does. A disabled check stays as it
 * is. Fingerprints leave the addition out, so a service only gets or loses it when its tasks are replaced anyway.
 */
export function withTimeToStart(service: ServiceSpec, needsTime: boolean): ServiceSpec {
  const spec = withoutTimeToStart(service);
  const check = spec.TaskTemplate.ContainerSpec?.Healthcheck;
  if (check?.Test?.[0] === 'NONE' || !(needsTime || isAnyJob(spec))) return spec;
  const { Test = [], StartPeriod = 0, StartInterval = START_INTERVAL } = check ?? {};
  // A job's check is turned off, as a job that is stopped as unhealthy may exit with 0, and count as complete. The
  // declared test is kept after NONE, where Docker ignores it.
  if (isAnyJob(spec))
    return withCheck(spec, { ...check, Test: ['NONE', ...Test], StartPeriod: StartPeriod + ADDED.job });
  // This also works if the spec has no check: Docker takes the test from the image, and does nothing without one.
  return withCheck(spec, { ...check, StartPeriod: StartPeriod + ADDED.start, StartInterval });
}

export function withoutTimeToStart(spec: ServiceSpec): ServiceSpec {
  return hasTimeToStart(spec.TaskTemplate) ? withCheck(spec, declaredCheck(spec.TaskTemplate)) : spec;
}

export function hasTimeToStart(task: TaskSpec): boolean {
  return addedTime(task) > 0;
}

/**
 * Returns for how many seconds a container had run at its last check (`age`), and after how many seconds its declared
 * check would have called it unhealthy (`allowed`). All times are from the node's clock, so a slow launch or a late
 * read doesn't count.
 */
export function startTimesOf(
  task: TaskSpec,
  ofImage: Healthcheck,
  { State }: ApiContainer,
): Record<'age' | 'allowed', number> {
  const check = { ...ofImage, ...declaredCheck(task) };
  const { interval, retries } = timesOf(check);
  const { Start = '', End = '' } = State.Health?.Log?.at(-1) ?? {};
  const secondsSince = (time = ''): number => (Date.parse(End) - Date.parse(time)) / 1000;
  const allowed = (check.StartPeriod ?? 0) / SECOND + retries * (interval + secondsSince(Start));
  return { age: secondsSince(State.StartedAt), allowed };
}

/**
 * Returns the settings of a health check in seconds. Source of the defaults, for which Docker sends 0: Dockerfile
 * reference.
 */
export function timesOf({ Interval = 0, Timeout = 0, Retries = 0 }: Healthcheck = {}): Record<
  'interval' | 'timeout' | 'retries',
  number
> {
  return { interval: Interval / SECOND || 30, timeout: Timeout / SECOND || 30, retries: Retries || 3 };
}

/** Returns the value of ADDED that the task's `start_period` contains; 0 if none. */
function addedTime({ ContainerSpec }: TaskSpec): number {
  const period = ContainerSpec?.Healthcheck?.StartPeriod ?? 0;
  return Object.values(ADDED).find((time) => period >= time && (period - time) % MILLISECOND === 0) ?? 0;
}

/** Returns the task's health check without the additions; undefined if the user has declared none. */
function declaredCheck(task: TaskSpec): Healthcheck | undefined {
  const { StartPeriod = 0, StartInterval, Test = [], ...otherSettings } = task.ContainerSpec?.Healthcheck ?? {};
  const added = addedTime(task);
  const declaredTest = added === ADDED.job && Test[0] === 'NONE' ? Test.slice(1) : Test;
  const declared = {
    ...otherSettings,
    ...(declaredTest.length > 0 && { Test: declaredTest }),
    ...(StartPeriod > added && { StartPeriod: StartPeriod - added }),
    ...(StartInterval !== undefined && StartInterval !== START_INTERVAL && { StartInterval }),
  };
  return Object.keys(declared).length > 0 ? declared : undefined;
}

function withCheck(spec: ServiceSpec, Healthcheck: ContainerSpec['Healthcheck']): ServiceSpec {
  const { ContainerSpec: container } = spec.TaskTemplate;
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec: container && { ...container, Healthcheck } } };
}
