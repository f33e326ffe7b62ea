/** Rolls back failed services, unless the compose file sets another failure action. */
import { type ApiService, type ServiceSpec } from '../../../core/docker/types';
import { messageOf, StepError } from '../../../core/errors';
import { excludes } from '../../../core/swarm/services/change';
import { isAnyJob } from '../../../core/swarm/services/mode';
import { type RunOnManager } from '../../../operations/access/access';
import { stackFilter } from '../../../operations/access/services';
import { type OperationContext } from '../../protocol/resource';
import { ignoreConflict } from './networks';
import { createService, retryUntilPortsAreFree, removeService, rollBack, type Wave } from './services';

/**
 * Rolls back services whose update has failed, and restores services that were removed for others which have failed or
 * were never created. Jobs are not rolled back, as the previous job would run again.
 * @param failed ids of services
 * @returns the error to throw, which mentions the rollback
 */
export async function rollBackFailed(
  wave: Wave,
  failed: ReadonlySet<string>,
  error: StepError,
  onManager: RunOnManager,
  context: OperationContext,
): Promise<StepError> {
  const outcome = await rollBackServices(wave, failed, onManager, context).catch((reason: unknown) => {
    context.signal.throwIfAborted();
    return `the rollback failed too: ${messageOf(reason)}`;
  });
  return outcome ? new StepError({ ...error.parts, cause: `${error.parts.cause}; ${outcome}` }) : error;
}

/** @returns a description of what was rolled back; undefined if nothing was */
async function rollBackServices(
  wave: Wave,
  failed: ReadonlySet<string>,
  onManager: RunOnManager,
  context: OperationContext,
): Promise<string | undefined> {
  const services = await onManager(({ api }) => api.services(stackFilter(wave.stack), { signal: context.signal }));
  const { updated, replacing, removed } = planRollBack(wave, failed, services);
  for (const service of updated) {
    context.status(`rolling back the service ${service.Spec.Name}`);
    await onManager((manager) => rollBack(manager, service, context));
  }
  for (const service of replacing) await onManager((manager) => removeService(manager, service, context));
  for (const spec of removed) {
    const create = (): Promise<void> =>
      onManager((manager) => createService(manager, spec, wave.logins, context).catch(ignoreConflict));
    await retryUntilPortsAreFree(create, context);
  }
  const names = [...updated.map(({ Spec }) => Spec.Name), ...removed.map(({ Name }) => Name)];
  return names.length > 0 ? `rolled back to the previous version: ${names.join(', ')}` : undefined;
}

interface RollBackPlan {
  /** Services that return to their previous spec. */
  updated: ApiService[];
  /** New services that are removed, because the previous ones can't run next to them. */
  replacing: ApiService[];
  /** Removed services that are created again. */
  removed: ServiceSpec[];
}

function planRollBack(
  { specs, previousVersions, created, removed }: Wave,
  failed: ReadonlySet<string>,
  services: readonly ApiService[],
): RollBackPlan {
  const mayGoBack = ({ ID, Spec, UpdateStatus }: ApiService): boolean => {
    const declared = specs.find(({ Name }) => Name === Spec.Name);
    const isGoingBack = UpdateStatus?.State.startsWith('rollback') === true;
    return failed.has(ID) && (declared?.UpdateConfig?.FailureAction ?? 'rollback') === 'rollback' && !isGoingBack;
  };
  const failing = services.filter(mayGoBack);
  const fresh = failing.filter(({ Spec }) => created.has(Spec.Name));
  const updated = failing.filter(
    (service) =>
      !fresh.includes(service) && previousVersions.has(service.ID) && service.PreviousSpec && !isAnyJob(service.Spec),
  );
  const staying = services.filter((service) => !updated.includes(service) && !fresh.includes(service));
  const back = [...removed.values()].filter(
    (old) => !isAnyJob(old) && !staying.some(({ Spec }) => excludes(Spec, old)),
  );
  const replacing = fresh.filter(({ Spec }) => back.some((old) => excludes(Spec, old)));
  return { updated, replacing, removed: back };
}
