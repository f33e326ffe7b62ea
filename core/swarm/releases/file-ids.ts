/** Links services to configs and secrets, which swarm finds by their ids. */
import type { ApiSwarmFile, ServiceSpec } from '../../docker/types';

/** Looks up the ids of a service's configs and secrets by their names. An unknown name keeps its id. */
export function withFileIds(
  spec: ServiceSpec,
  { configs, secrets }: Record<'configs' | 'secrets', readonly ApiSwarmFile[]>,
): ServiceSpec {
  const { ContainerSpec: container } = spec.TaskTemplate;
  if (!container) return spec;
  const Configs = container.Configs?.map((one) => ({
    ...one,
    ConfigID: idOf(configs, one.ConfigName) ?? one.ConfigID,
  }));
  const Secrets = container.Secrets?.map((one) => ({
    ...one,
    SecretID: idOf(secrets, one.SecretName) ?? one.SecretID,
  }));
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec: { ...container, Configs, Secrets } } };
}

export function idOf(files: readonly ApiSwarmFile[], name: string): string | undefined {
  return files.find(({ Spec }) => Spec.Name === name)?.ID;
}
