import type { ApiNode, ApiService, ApiTask } from '../docker/types';

/** The state of a swarm at one time. */
export interface SwarmSnapshot {
  services: readonly ApiService[];
  tasks: readonly ApiTask[];
  nodes: readonly ApiNode[];
}

export function serviceNamed(name: string, { services }: SwarmSnapshot): ApiService | undefined {
  return services.find(({ Spec }) => Spec.Name === name);
}
