import type { ApiNode, ApiService, ApiTask, ServiceSpec } from '../docker/types';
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
  return stack === undefined ? swarm : withServices(swarm, (spec) => stackOf(spec) === stack);
}

/** Returns the chosen services with their tasks, and all nodes. */
export function withServices(swarm: SwarmSnapshot, isChosen: (spec: ServiceSpec) => boolean): SwarmSnapshot {
  const services = swarm.services.filter(({ Spec }) => isChosen(Spec));
  const ids = new Set(services.map(({ ID }) => ID));
  return { services, tasks: swarm.tasks.filter(({ ServiceID }) => ids.has(ServiceID)), nodes: swarm.nodes };
}
