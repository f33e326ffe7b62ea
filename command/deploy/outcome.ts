/** Compares what runs in the swarm with the state: an `up` without changes has asked no machine. */
import { needsDownNode } from '../../core/swarm/outage';
import { isScheduled, jobStateOf } from '../../core/swarm/schedules/marks';
import { matchesConstraints } from '../../core/swarm/services/constraints';
import { type SwarmSnapshot } from '../../core/swarm/services/replicas';
import { groupTasks, lastOf } from '../../core/swarm/services/tasks';
import { healthOf } from '../../operations/health/swarm';
import { isDrainedByProvider } from '../../operations/update/drain';
import type { StoredStack } from '../stored';

export interface ServiceOutcome {
  stack: string;
  service: string;
  /** Running and desired tasks, as in `1/2`; or `complete`, `scheduled`, `suspended`, `missing` or `unknown`. */
  tasks: string;
  problem?: string;
  /** Default: correct the cause, and refresh. */
  fix?: string;
  /** Why it doesn't run, if the user wants it so. */
  warning?: string;
  /** True if the swarm may solve the problem by itself. */
  mayRecover?: boolean;
  /** True if that takes the return of a node that is down. */
  waitsForNode?: true;
}

/** Returns the outcome for each service of the stacks. @param view undefined if no manager answers */
export function serviceOutcomes(
  stacks: readonly Pick<StoredStack, 'name' | 'model'>[],
  view: SwarmSnapshot | undefined,
): ServiceOutcome[] {
  const health = view && healthOf(view);
  const byName = new Map(health?.services.map((service) => [service.name, service]));
  return stacks.flatMap(({ name: stack, model }) =>
    Object.entries(model?.services ?? {}).map(([service, { deploy }]): ServiceOutcome => {
      if (!view) return { stack, service, tasks: 'unknown' };
      const name = `${stack}_${service}`;
      const job = view.services.find(({ Spec }) => Spec.Name === name && isScheduled(Spec));
      if (job) {
        if (!jobStateOf(job.Spec).isSuspended) return { stack, service, tasks: 'scheduled' };
        const problem = deploy.replicas === 0 ? undefined : `${name}: its schedule is suspended`;
        return { stack, service, tasks: 'suspended', problem };
      }
      const found = byName.get(name);
      if (!found) return { stack, service, tasks: 'missing', problem: `${name}: is not in the swarm` };
      const { running, desired, problems } = found;
      const outcome = { stack, service, tasks: `${running}/${desired}` };
      if (running < desired) {
        const mayEnd = (deploy.restart_policy?.condition ?? 'any') !== 'any';
        if (mayEnd && running + completedReplicas(name, view) >= desired) return { ...outcome, tasks: 'complete' };
        const text = `${name}: ${problems.join('; ')}`;
        return isInMaintenance(name, view)
          ? { ...outcome, warning: text }
          : { ...outcome, problem: text, mayRecover: true, ...(waitsForNode(name, view) && { waitsForNode: true }) };
      }
      if (found.failedTask !== undefined)
        return { ...outcome, problem: `${name}: ${problems.join('; ')}`, mayRecover: true };
      const isStopped = desired === 0 && deploy.mode === 'replicated' && deploy.replicas !== 0;
      return isStopped ? { ...outcome, problem: `${name}: was scaled to 0` } : outcome;
    }),
  );
}

/** True if the user has drained or paused all nodes that a service may run on. */
function isInMaintenance(name: string, { services, nodes }: SwarmSnapshot): boolean {
  const { Constraints = [] } = services.find(({ Spec }) => Spec.Name === name)?.Spec.TaskTemplate.Placement ?? {};
  const fitting = nodes.filter((node) => matchesConstraints(node, Constraints));
  return (
    fitting.length > 0 && fitting.every((node) => node.Spec.Availability !== 'active' && !isDrainedByProvider(node))
  );
}

/** True if the nodes that are Ready can't run all replicas of a service, and one that is Down could help. */
function waitsForNode(name: string, { services, nodes }: SwarmSnapshot): boolean {
  const spec = services.find(({ Spec }) => Spec.Name === name)?.Spec;
  return spec !== undefined && needsDownNode(spec, nodes);
}

/** Counts the replicas whose last task has ended successfully, as those of a migration do. */
function completedReplicas(name: string, { services, tasks }: SwarmSnapshot): number {
  const id = services.find(({ Spec }) => Spec.Name === name)?.ID;
  const own = tasks.filter(({ ServiceID }) => ServiceID === id);
  const replicas = groupTasks(own, ({ Slot, NodeID }) => String(Slot ?? NodeID));
  return [...replicas.values()].filter((history) => lastOf(history)?.Status.State === 'complete').length;
}

/** Returns a line for each of the nodes that isn't ready. */
export function nodeProblems(nodes: readonly { name: string; address: string }[], view: SwarmSnapshot): string[] {
  const health = healthOf({ ...view, services: [] });
  return nodes.flatMap(({ name, address }) => {
    // A machine may have lost its host name, or have a stale entry besides its own.
    const entries = health.nodes.filter((node) => node.name === name || node.address === address);
    const isReady = entries.some(({ problem }) => problem === undefined);
    return isReady ? [] : [`${name}: ${entries[0]?.problem ?? 'is not in the swarm'}`];
  });
}
