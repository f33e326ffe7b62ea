/** Decides which services go back after a failed deployment, so that the stack is left with one version. */
import type { ApiService, ServiceSpec } from '../../docker/types';
import { withoutMarks } from '../data/volumes/marks';
import { withDeclaredFailureAction } from '../services/failure-action';
import { isAnyJob, isJob } from '../services/mode';
import { isStoppedForUpdate } from '../services/stop-for-update';
import type { SwarmSnapshot } from '../snapshot';
import { hasData, storageOf } from '../specs';
import { excludes } from './change';
import { fingerprintService, isSame } from './fingerprint';
import { mustStopBeforeUpdate } from './slow-stop';
import { wouldReplaceWorkingTask } from './successors';

/** What a deployment has done until it failed. */
export interface FailedDeployment {
  /** The specs that it was to deploy. */
  specs: readonly ServiceSpec[];
  /** The services that it has updated, with their specs before that, by id. */
  updated: ReadonlyMap<string, ServiceSpec>;
  /** Names of the services that it has created. */
  created: ReadonlySet<string>;
  /** Specs of the services that it has removed. */
  removed: readonly ServiceSpec[];
  /** Ids of the services that have failed. */
  failed: ReadonlySet<string>;
  /** Names of the previous specs that must not start again, as a new image has changed their files (changed-files.ts). */
  outdated: readonly string[];
  /** Names of the services whose previous version is in no release, and didn't work. */
  unproven: readonly string[];
  /**
   * Names of the services whose running task must not be interrupted: it is setting up its data, may be converting it,
   * or waits for such a task.
   */
  busy: readonly string[];
}

export interface UndoPlan {
  /** Services that return to their previous spec. */
  reverted: ApiService[];
  /** New services that are removed. */
  discarded: ApiService[];
  /** Removed services that are created again. */
  restored: ServiceSpec[];
  /** Services whose restart stays paused, as some replicas have their new task already. */
  paused: ApiService[];
}

/**
 * Plans the return to the version before a failed deployment. For example, a deployment gives `web`, `worker` and `db`
 * new images, and `web` fails. Then `web` and `worker` are reverted. `db` keeps its newer PostgreSQL image, as that
 * image has changed the files in its volume.
 *
 * Jobs aren't reverted, as the previous job would run again. A new service that has failed stays for its logs, unless a
 * returning service needs its port or volume.
 * @param stack as it runs now
 */
export function planUndo(deployment: FailedDeployment, stack: SwarmSnapshot): UndoPlan {
  const { services } = stack;
  const { updated, created, removed, failed, outdated } = deployment;
  const failing = services.filter(({ ID }) => failed.has(ID));
  // A failed restart stays as it is if swarm has paused it halfway. Without the pause it has to be undone, or it would
  // go on to the other replicas.
  const paused = failing.filter((service) => {
    const previous = updated.get(service.ID);
    return previous && service.UpdateStatus?.State === 'paused' && isPartlyRestarted(service, previous, stack);
  });
  // If every failed service keeps the new version, the other services keep it too.
  if (failing.length > 0 && failing.every((service) => staysAfterFailure(service, deployment)))
    return { reverted: [], discarded: [], restored: [], paused };

  const changed = services.filter((service) => !paused.includes(service) && hasUpdateToUndo(service, deployment));
  const reverted = changed.filter((service) => !mustStay(service, deployment));

  // A removed service comes back, unless a service that stays has its name, port or volume.
  const removable = services.filter((service) => isRemovable(service, deployment));
  const staying = services.filter((service) => !reverted.includes(service) && !removable.includes(service));
  const restored = removed.filter(
    (old) => !isAnyJob(old) && !outdated.includes(old.Name) && !staying.some(({ Spec }) => excludes(Spec, old)),
  );

  const returning = [...restored, ...reverted.flatMap(({ ID }) => updated.get(ID) ?? [])];
  const hasEarlierVersion = services.some(({ Spec }) => !created.has(Spec.Name)) || restored.length > 0;
  const discarded = removable.filter(({ ID, Spec }) => {
    // A new service is always removed if a returning one needs its name, port or volume.
    if (returning.some((old) => excludes(Spec, old))) return true;
    // After a stack's first deployment, all services stay, as there is no version to return to. After any other, the
    // failed service stays for its logs, and jobs stay too.
    if (!hasEarlierVersion || failed.has(ID) || isJob(Spec.Mode)) return false;
    // It stays if it has replaced a service that doesn't come back, as the stack would be left with neither.
    return !removed.some((old) => excludes(Spec, old));
  });
  return { reverted, discarded, restored, paused };
}

/** True if a service's task must not be interrupted, or if the version that it has replaced can't get its files back. */
function mustStay({ Spec }: ApiService, { busy, outdated, removed }: FailedDeployment): boolean {
  if (busy.includes(Spec.Name) || outdated.includes(Spec.Name)) return true;
  return removed.some((old) => outdated.includes(old.Name) && sharesStorage(Spec, old));
}

/** True if a failed service keeps its new version: for the sake of its data, or as its `failure_action` says so. */
function staysAfterFailure(service: ApiService, deployment: FailedDeployment): boolean {
  return mustStay(service, deployment) || failureActionOf(service, deployment.specs) !== 'rollback';
}

/** True if the deployment has updated a service, and its previous spec is worth returning to. */
function hasUpdateToUndo(service: ApiService, deployment: FailedDeployment): boolean {
  const { updated, created, removed, failed, unproven } = deployment;
  const { ID, Spec, UpdateStatus } = service;
  const previous = updated.get(ID);
  if (!previous || created.has(Spec.Name) || isJob(Spec.Mode)) return false;
  // Swarm has taken the update back by itself.
  if (UpdateStatus?.State.startsWith('rollback')) return false;
  if (!failed.has(ID)) return !isSameVersion(previous, Spec);
  if (staysAfterFailure(service, deployment)) return false;
  if (!unproven.includes(Spec.Name)) return true;
  // Its previous version didn't work either, so it only goes back to free another service's port or volume.
  return [...removed, ...updated.values()].some((old) => old.Name !== Spec.Name && excludes(Spec, old));
}

/** True for a service that the deployment has created, and that can be removed without harm. */
function isRemovable(service: ApiService, deployment: FailedDeployment): boolean {
  const { created, removed, failed } = deployment;
  const { ID, Spec } = service;
  if (!created.has(Spec.Name) || mustStay(service, deployment)) return false;
  if (failed.has(ID)) return !staysAfterFailure(service, deployment);
  if (!hasData(Spec)) return true;
  // A new service with data only goes if its predecessor can take the data back.
  return removed.some((old) => sharesStorage(Spec, old));
}

/**
 * Returns the declared `failure_action` of a service; the default is `rollback`.
 * @param specs the specs of the deployment. The running spec can't tell, as swarm fills in `pause` there
 */
function failureActionOf({ Spec }: ApiService, specs: readonly ServiceSpec[]): string {
  const spec = specs.find(({ Name }) => Name === Spec.Name);
  return (spec && withDeclaredFailureAction(spec).UpdateConfig?.FailureAction) ?? 'rollback';
}

/**
 * True if an update is only a restart, and some of its new tasks work. Undoing it would bring no other version, and
 * would replace those working tasks while new ones fail.
 */
function isPartlyRestarted(service: ApiService, previous: ServiceSpec, stack: SwarmSnapshot): boolean {
  return isSameVersion(previous, service.Spec) && wouldReplaceWorkingTask(service, previous, stack);
}

/** True if a failing service may go back by swarm's own rollback, before the rest of the deployment is undone. */
export function canRollBackAtOnce(service: ApiService, specs: readonly ServiceSpec[], stack: SwarmSnapshot): boolean {
  const { Spec, PreviousSpec, UpdateStatus } = service;
  if (!PreviousSpec || UpdateStatus?.State.startsWith('rollback')) return false;
  const willPause = (Spec.UpdateConfig?.FailureAction ?? 'pause') === 'pause';
  if (willPause && isPartlyRestarted(service, PreviousSpec, stack)) return false;
  // A restart also goes back with the action `pause`, as it has no new version to keep.
  const goesBack = failureActionOf(service, specs) === 'rollback' || (willPause && isSameVersion(PreviousSpec, Spec));
  return goesBack && canReturnAlone(service, stack.services) && !mustStopToReturn(service);
}

/** True if no other service has taken a port or a volume of the service's previous version. */
export function canReturnAlone(
  { ID, Spec, PreviousSpec = Spec }: ApiService,
  services: readonly ApiService[],
): boolean {
  return !services.some((other) => other.ID !== ID && excludes(PreviousSpec, other.Spec));
}

/** True if a service has to be stopped to get its previous spec back (slow-stop.ts), or that spec is a stopped one. */
export function mustStopToReturn({ Spec, PreviousSpec = Spec }: ApiService): boolean {
  return isStoppedForUpdate(PreviousSpec) || mustStopBeforeUpdate(Spec, PreviousSpec);
}

export function sharesStorage(one: ServiceSpec, other: ServiceSpec): boolean {
  return storageOf(one.TaskTemplate).some((storage) => storageOf(other.TaskTemplate).includes(storage));
}

/** True if the specs differ at most by a restart or a pin. */
export function isSameVersion(one: ServiceSpec, other: ServiceSpec): boolean {
  return isSame(fingerprintService(withoutMarks(one), {}), fingerprintService(withoutMarks(other), {}));
}
