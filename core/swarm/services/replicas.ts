/** Checks the replicas of services while one of their nodes is drained and activated again. */
import { isReady } from '../nodes';
import type { SwarmSnapshot } from '../snapshot';
import { isAnyJob } from './mode';
import { judgeConvergence, type ServiceConvergence } from './rollout/convergence';
import { EARLY_STATES, isEnded } from './tasks';

/** The result of a check; `missing` describes what to wait for, and `lacking` falls as the tasks get on. */
export type ReplicaVerdict = { done: true } | { done: false; missing: string; lacking?: number };

/** Returns the ids of fully replicated services. Leaves out jobs, because nothing depends on their number of tasks. */
export function fullyReplicatedServices(snapshot: SwarmSnapshot): Set<string> {
  const judged = judge(snapshot, new Set(snapshot.services.map(({ ID }) => ID)));
  return new Set(judged.filter((service) => service.desired > 0 && isFull(service)).map(({ id }) => id));
}

/**
 * Returns the names of services whose replicas, at least two, all run on this node: they are interrupted when it is
 * drained.
 */
export function servicesOnlyOn(snapshot: SwarmSnapshot, nodeId: string): string[] {
  return snapshot.services
    .filter(({ ID, Spec }) => {
      const running = snapshot.tasks.filter((task) => task.ServiceID === ID && task.Status.State === 'running');
      const replicas = Spec.Mode.Replicated?.Replicas ?? 0;
      return replicas > 1 && !isAnyJob(Spec) && running.length > 0 && running.every(({ NodeID }) => NodeID === nodeId);
    })
    .map(({ Spec }) => Spec.Name)
    .sort();
}

/**
 * Checks whether a drained node's engine can be stopped: no task is left on it, and services that were fully replicated
 * are so again on other nodes. Doesn't wait for tasks that no other node can run. Ignores the tasks of a node that
 * isn't Ready: it doesn't report them any more, and swarm has replaced them.
 * @param replicated see {@link fullyReplicatedServices}, from before the drain
 */
export function judgeDrained(snapshot: SwarmSnapshot, nodeId: string, replicated: ReadonlySet<string>): ReplicaVerdict {
  const isReporting = snapshot.nodes.some((node) => node.ID === nodeId && isReady(node));
  const remaining = snapshot.tasks.filter((task) => isReporting && task.NodeID === nodeId && !isEnded(task));
  if (remaining.length > 0) return { done: false, missing: `${remaining.length} of its tasks still running` };
  return verdict(
    judge(snapshot, replicated).filter((service) => !isFull(service) && !isUnplaceable(snapshot, service)),
  );
}

/**
 * Checks whether services that were fully replicated are so again.
 * @param replicated see {@link fullyReplicatedServices}, from before the change
 */
export function judgeRestored(snapshot: SwarmSnapshot, replicated: ReadonlySet<string>): ReplicaVerdict {
  return verdict(judge(snapshot, replicated).filter((service) => !isFull(service)));
}

function judge({ services, tasks, nodes }: SwarmSnapshot, ids: ReadonlySet<string>): ServiceConvergence[] {
  const lasting = services.filter(({ ID, Spec }) => ids.has(ID) && !isAnyJob(Spec));
  return judgeConvergence(lasting, tasks, nodes).services;
}

function isFull({ running, desired }: ServiceConvergence): boolean {
  return running >= desired;
}

/** Returns true if the scheduler has found no node for any of the missing tasks. */
function isUnplaceable({ tasks }: SwarmSnapshot, { id, running, desired }: ServiceConvergence): boolean {
  const unassigned = tasks.filter(
    ({ ServiceID, NodeID, Status }) =>
      ServiceID === id && !NodeID && Status.State === 'pending' && Status.Err?.startsWith('no suitable node') === true,
  );
  return unassigned.length >= desired - running;
}

function verdict(incomplete: readonly ServiceConvergence[]): ReplicaVerdict {
  if (incomplete.length === 0) return { done: true };
  return {
    done: false,
    missing: incomplete.map(({ line, errors }) => [line, ...errors].join('; ')).join(', '),
    lacking: incomplete.reduce((sum, service) => sum + statesToPass(service), 0),
  };
}

/**
 * Counts the states that the missing replicas still have to pass before they run: 1 for a task that is `starting`, 3 for
 * one that is `preparing`, and all 7 for a replica without a task.
 */
function statesToPass({ desired, running, states }: ServiceConvergence): number {
  const passed = EARLY_STATES.reduce((sum, state, index) => sum + index * (states[state] ?? 0), 0);
  return (desired - running) * EARLY_STATES.length - passed;
}
