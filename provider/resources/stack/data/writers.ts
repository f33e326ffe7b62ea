/**
 * Refuses in a preview a compose file with which two servers of a database would write to the same files, as with
 * `replicas: 2` on one volume, or `order: start-first`. A preview only has the compose file; the release checks again
 * with what the image declares.
 */
import type { ServiceModel, StackModel } from '../../../../core/compose/model';
import { mountsOf } from '../../../../core/compose/swarm-spec/mounts';
import { modeOf, updateOf } from '../../../../core/compose/swarm-spec/service';
import type { ServiceSpec } from '../../../../core/docker/types';
import { StepError } from '../../../../core/errors';
import { UNKNOWN } from '../../../../core/state/values';
import { joinCauses } from '../../../../core/swarm/cause';
import { describeSecondWriter } from '../../../../core/swarm/data/risks';
import type { Existing, PreviewInputs } from '../../../protocol/resource';
import { getResolved, isResolved } from '../../../run/inputs';
import { modelChanges } from '../changes';
import type { StackInputs, StackOutputs } from '../state/properties';

/** The settings of a service that say how many of its tasks run, and where they write. */
type WriterSettings = Pick<ServiceModel, 'image' | 'deploy' | 'volumes' | 'command' | 'entrypoint'>;

/** @throws StepError if a database that is new, or gets other tasks, would have two servers on its files */
export function assertOneWriter(
  { name: stack, model, volumes: policies }: PreviewInputs<StackInputs>,
  old: Existing<StackInputs, StackOutputs> | undefined,
): void {
  if (!model || model === UNKNOWN || model.services === UNKNOWN) return;
  const { volumes } = model;
  if (!isResolved(stack) || !isResolved(volumes) || !isResolved(policies)) return;
  const changes = old && modelChanges(old, model);
  // True for all services of a new stack, and for a service that is new, gets new tasks, or is scaled.
  const isChanged = (name: string): boolean =>
    changes?.some(({ keys: [section, service, ...key], effect }) => {
      const changesTasks = effect !== 'inPlace' || key.length === 0 || key.at(-1) === 'replicas';
      return section === 'services' && service === name && changesTasks;
    }) ?? true;
  const risks = Object.entries(model.services).flatMap(([name, service]) => {
    if (service === UNKNOWN || !isChanged(name)) return [];
    const { deploy, volumes: mounts, command, entrypoint } = service;
    if (!isResolved([deploy, mounts, command, entrypoint])) return [];
    const known = {
      deploy,
      volumes: mounts,
      command,
      entrypoint,
      image: getResolved(service.image) ?? '',
    } as WriterSettings;
    return describeSecondWriter({ spec: writerSpec(stack, name, known, volumes) }, policies) ?? [];
  });
  if (risks.length > 0) throw new StepError({ subject: `stack ${stack}`, step: 'checking it', ...joinCauses(risks) });
}

/** Returns as much of a service's spec as says who writes where. */
function writerSpec(stack: string, name: string, service: WriterSettings, volumes: StackModel['volumes']): ServiceSpec {
  const { image, deploy, command, entrypoint } = service;
  const Mounts = mountsOf(service.volumes, { stack, volumes });
  return {
    Name: `${stack}_${name}`,
    Mode: modeOf(deploy),
    UpdateConfig: updateOf(deploy.update_config),
    RollbackConfig: updateOf(deploy.rollback_config),
    TaskTemplate: {
      ContainerSpec: { Image: image, Command: entrypoint, Args: command, Mounts },
      Placement: { MaxReplicas: deploy.placement.max_replicas_per_node },
    },
  };
}
