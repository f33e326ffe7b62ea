/**
 * Docker's default log driver, json-file, lets logs grow without end unless `max-size` is set. This file finds such
 * services, and adds a size limit to the spec of a service that has no log settings of its own.
 */
import type { LogDriver, ServiceSpec } from '../../docker/types';
import { JSON_FILE, LOG_LIMIT } from '../../engine/daemon-file';

/** How an engine logs the containers that have no settings of their own. */
export interface LogDefault {
  driver: string;
  hasMaxSize: boolean;
}

/** The size has an unusual spelling, to distinguish this default from a limit that the user has set. */
const OPTIONS = { 'max-size': `${LOG_LIMIT.megabytes}.00m`, 'max-file': String(LOG_LIMIT.files) };

export function isUnlimited({ driver, hasMaxSize }: LogDefault): boolean {
  return driver === JSON_FILE && !hasMaxSize;
}

/**
 * True if the logs of a service grow without end on an engine. A service inherits the engine's `max-size` only if both
 * have the same driver (moby, mergeAndVerifyLogConfig).
 */
export function hasUnlimitedLog(
  { TaskTemplate: { LogDriver: declared } }: ServiceSpec,
  engineDefault: LogDefault,
): boolean {
  const driver = declared?.Name ?? engineDefault.driver;
  const inheritsSize = driver === engineDefault.driver && engineDefault.hasMaxSize;
  return isUnlimited({ driver, hasMaxSize: inheritsSize || declared?.Options?.['max-size'] !== undefined });
}

/** True if a service has `logging` in its compose file, or has been given log settings by hand. */
export function hasOwnLogging(spec: ServiceSpec): boolean {
  const { Name, Options } = withoutLogLimit(spec).TaskTemplate.LogDriver ?? {};
  return Name !== undefined || Object.keys(Options ?? {}).length > 0;
}

/**
 * Adds the limit, unless the service has log settings of its own. Fingerprints leave the limit out, so a running
 * service only gets or loses it when its tasks are replaced anyway.
 */
export function withLogLimit(spec: ServiceSpec): ServiceSpec {
  return hasOwnLogging(spec) ? spec : withLogDriver(spec, { Name: JSON_FILE, Options: OPTIONS });
}

export function withoutLogLimit(spec: ServiceSpec): ServiceSpec {
  return hasLogLimit(spec) ? withLogDriver(spec, undefined) : spec;
}

/** Gives a new spec the limit only if the running service has it, for callers that don't know the engines' defaults. */
export function withLogLimitOf(running: ServiceSpec | undefined, spec: ServiceSpec): ServiceSpec {
  return running && hasLogLimit(running) ? withLogLimit(spec) : withoutLogLimit(spec);
}

function hasLogLimit({ TaskTemplate: { LogDriver: driver } }: ServiceSpec): boolean {
  const options = Object.entries(driver?.Options ?? {});
  const isAdded = ([key, value]: [string, string]): boolean => OPTIONS[key as keyof typeof OPTIONS] === value;
  return driver?.Name === JSON_FILE && options.length === Object.keys(OPTIONS).length && options.every(isAdded);
}

function withLogDriver(spec: ServiceSpec, driver: LogDriver | undefined): ServiceSpec {
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, LogDriver: driver } };
}
