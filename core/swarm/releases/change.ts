/** Decides whether a running service has to change to match a wanted spec, and which spec is sent to swarm for that. */
import type { ApiService, ServiceSpec } from '../../docker/types';
import { withoutMarks } from '../data/volumes/marks';
import { withReportOf } from '../schedules/marks';
import { withSafeFailureAction } from '../services/failure-action';
import { isStoppedJob, runningOnce } from '../services/jobs';
import { isJob, modeName } from '../services/mode';
import { forceUpdateOf, storageOf } from '../specs';
import { type Fingerprint, fingerprintService, isSame } from './fingerprint';

/**
 * `replace`: swarm can't change a service's mode, so the service is deleted and created again. `keep`: no change is
 * needed.
 */
export type ServiceChange = 'create' | 'update' | 'replace' | 'keep';

/**
 * Decides how to change a service.
 * @param networkNames the name of each network by its id: swarm stores the id of a network that was given by name
 * @param forced minimum value of ForceUpdate, which makes swarm replace all tasks when it increases
 */
export function changeOf(
  running: ApiService | undefined,
  wanted: ServiceSpec,
  networkNames: Readonly<Record<string, string>>,
  forced = 0,
): ServiceChange {
  if (!running) return 'create';
  if (modeName(running.Spec.Mode) !== modeName(wanted.Mode)) return 'replace';
  // After a paused update, tasks of the old version may still run. Swarm only continues with a new version of the
  // service.
  if (running.UpdateStatus?.State.endsWith('paused')) return 'update';
  if (forceUpdateOf(running) < forced) return 'update';
  // A job isn't updated only for its pin or the default restart policy, as each update runs it again. It gets both with
  // its next other change.
  const printOf = (spec: ServiceSpec): Fingerprint =>
    fingerprintService(isJob(spec.Mode) ? runningOnce(withoutMarks(spec)) : spec, networkNames);
  return isSame(printOf(running.Spec), printOf(wanted)) ? 'keep' : 'update';
}

/**
 * Returns the spec to update a service with. Swarm replaces tasks if their spec is written differently, for example
 * with mounts in another order, even if it means the same (swarmkit orchestrator.IsTaskDirty). So an unchanged task
 * template, placement or endpoint is sent in the service's current form, and ForceUpdate never decreases.
 * @param networkNames the name of each network by its id
 * @param forced minimum value of ForceUpdate
 */
export function updateFor(
  running: ApiService,
  wanted: ServiceSpec,
  networkNames: Readonly<Record<string, string>>,
  forced = 0,
): ServiceSpec {
  const { Spec: now } = running;
  const before = fingerprintService(now, networkNames);
  const meansSame = (fields: Partial<ServiceSpec>): boolean =>
    isSame(before, fingerprintService({ ...now, ...fields }, networkNames));
  const { Placement, ...task } = wanted.TaskTemplate;
  // If only the placement changes, tasks keep running on nodes that still match it.
  const isSameTask = meansSame({ TaskTemplate: { ...task, Placement: now.TaskTemplate.Placement } });
  const isSamePlacement = meansSame({ TaskTemplate: { ...now.TaskTemplate, Placement } });
  // A forced restart and the repetition of a failed job send the wanted task template even if it means the same. They
  // start new tasks anyway, and those then get the settings that fingerprints leave out, such as the log limit.
  const isRestart = forced > forceUpdateOf(running) || isStoppedJob(now);
  return withSafeFailureAction({
    // A scheduled job keeps the labels in which its timer reports on its runs.
    ...withReportOf(now, wanted),
    TaskTemplate: {
      ...(isSameTask && !isRestart ? now.TaskTemplate : wanted.TaskTemplate),
      Placement: isSamePlacement ? now.TaskTemplate.Placement : Placement,
      ForceUpdate: Math.max(forceUpdateOf(running), forced),
    },
    EndpointSpec: meansSame({ EndpointSpec: wanted.EndpointSpec }) ? now.EndpointSpec : wanted.EndpointSpec,
  });
}

/**
 * Returns true if the services can't exist at the same time: they have the same name, publish the same port, or write
 * to the same volume.
 */
export function excludes(one: ServiceSpec, other: ServiceSpec): boolean {
  const portsOf = ({ EndpointSpec }: ServiceSpec): string[] =>
    (EndpointSpec?.Ports ?? []).flatMap(({ PublishedPort, Protocol }) =>
      PublishedPort ? `${PublishedPort}/${Protocol}` : [],
    );
  const portsAndStorageOf = (spec: ServiceSpec): string[] => [...portsOf(spec), ...storageOf(spec.TaskTemplate)];
  const taken = portsAndStorageOf(other);
  return one.Name === other.Name || portsAndStorageOf(one).some((name) => taken.includes(name));
}
