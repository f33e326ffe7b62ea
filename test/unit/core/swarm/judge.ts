/** Services and tasks on three nodes, judged. */
import type { ApiService, ApiTask } from '../../../../core/docker/types';
import { judgeConvergence } from '../../../../core/swarm/services/rollout/convergence';
import { aNode, aTask } from './builders';

export const nodes = [
  aNode({ name: 'node1', role: 'manager', address: '10.0.0.1' }),
  aNode({ name: 'node2', address: '10.0.0.2' }),
  aNode({ name: 'node3', address: '10.0.0.3', labels: { zone: 'b' } }),
];

/** @param touched versions from which a deployment has changed services, by their ids; by default it has changed this one */
export function judge(service: ApiService, tasks: ApiTask[], among = nodes, touched = new Map([[service.ID, 1]])) {
  const { services, converged, failed } = judgeConvergence([service], tasks, among, { touched });
  const [only] = services;
  if (!only) throw new Error('no service');
  return { ...only, all: { converged, failed } };
}

/** Tasks of a service that run on these nodes. */
export const running = (service: ApiService, ...onNodes: string[]): ApiTask[] =>
  onNodes.map((node, index) => aTask(service, { slot: index + 1, node }));
