/** Services as a compose file has them, and as the Engine API shows them once they were made. */
import { serviceSpecs } from '../../../../core/compose/swarm-spec';
import type { ApiService, ServiceSpec } from '../../../../core/docker/types';
import { modelOf, serviceWith } from '../compose/fixtures/read';

export const NETWORKS = { 'id-of-default': 'home_default', 'id-of-front': 'home_front' };

export function specOf(...lines: string[]): ServiceSpec {
  const text = `${serviceWith(...lines)}networks: {front: {}, back: {}}\nvolumes: {data: {}}\n`;
  const { web } = serviceSpecs(modelOf(text), 'home', { configs: {}, secrets: {} });
  if (!web) throw new Error('no service web');
  return web;
}

/** As an engine of version 26.1.5 shows it: networks by their ids, and what was not said filled in. */
export function shown(spec: ServiceSpec, more: Partial<ApiService> = {}): ApiService {
  const { TaskTemplate, UpdateConfig } = JSON.parse(JSON.stringify(spec)) as ServiceSpec;
  const { ContainerSpec, RestartPolicy, Networks = [] } = TaskTemplate;
  const idOf = (name: string): string => Object.entries(NETWORKS).find(([, other]) => other === name)?.[0] ?? name;
  return {
    ...{ ID: 'id', Version: { Index: 7 }, CreatedAt: '', UpdatedAt: '' },
    Spec: {
      ...spec,
      TaskTemplate: {
        ...TaskTemplate,
        ...(ContainerSpec && { ContainerSpec: { ...ContainerSpec, Isolation: 'default' } }),
        ...(RestartPolicy && { RestartPolicy: { Condition: 'any', MaxAttempts: 0, ...RestartPolicy } }),
        Networks: Networks.map(({ Target, ...rest }) => ({ Target: idOf(Target), ...rest })).reverse(),
        Runtime: 'container',
      },
      ...(UpdateConfig && { UpdateConfig: { FailureAction: 'pause', Order: 'stop-first', ...UpdateConfig } }),
    },
    ...more,
  };
}
