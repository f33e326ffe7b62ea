import type { ApiNode, ApiService, ApiTask } from '../docker/types';
import { stackOf } from './specs';

/** The state of a swarm at one time. */
export interface SwarmSnapshot {
  services: readonly ApiService[];
  tasks: readonly ApiTask[];
  nodes: readonly ApiNode[];
}

export function serviceNamed(name: string, { services }: SwarmSnapshot): ApiService | undefined {
  return services.find(({ Spec }) => Spec.Name === name);
}

/** Returns the services and tasks of a stack, and all nodes. @param stack undefined for the whole swarm */

export function stackIn(swarm: SwarmSnapshot, stack: string | undefined): SwarmSnapshot {
  if (stack === undefined) return swarm;

  const services = swarm.services.filter(({ Spec }) => stackOf(Spec) === stack);

  const ids = new Set(services.map(({ ID }) => ID));

  return { services, tasks: swarm.tasks.filter(({ ServiceID }) => ids.has(ServiceID)), nodes: swarm.nodes };
}
