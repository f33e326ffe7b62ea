/** Reads the tasks of a service with docker commands on a manager. */
import type { LabMachines } from '../existing';

export interface ServiceTask {
  id: string;
  slot: number;
  /** Name of the machine; empty if none is assigned yet. */
  node: string;
  /** As in the compose file, without digest. */
  image: string;
  state: string;
  desiredState: string;
  /** Unix time in ms. */
  createdAt: number;
  /** Time of the last state change: Unix time in ms. */
  since: number;
}

interface InspectedTask {
  ID: string;
  Slot: number;
  NodeID?: string;
  Spec: { ContainerSpec: { Image: string } };
  Status: { State: string; Timestamp: string };
  DesiredState: string;
  CreatedAt: string;
}

/** Returns all tasks of a service that swarm still stores. @param from number of a manager */
export async function tasksOf(machines: LabMachines, service: string, from = 1): Promise<ServiceTask[]> {
  const nodes = await machines.run(from, `docker node ls --format '{{.ID}} {{.Hostname}}'`);
  const names = new Map(nodes.map((line) => line.split(' ') as [string, string]));
  const lines = await machines.run(from, `docker inspect --type task $(docker service ps -q --no-trunc ${service})`);
  return (JSON.parse(lines.join('\n')) as InspectedTask[]).map((task) => ({
    id: task.ID,
    slot: task.Slot,
    node: names.get(task.NodeID ?? '') ?? '',
    image: task.Spec.ContainerSpec.Image.split('@')[0] ?? '',
    state: task.Status.State,
    desiredState: task.DesiredState,
    createdAt: Date.parse(task.CreatedAt),
    since: Date.parse(task.Status.Timestamp),
  }));
}

/** Returns the running tasks, without those that are to be stopped. */
export async function runningTasks(machines: LabMachines, service: string, from = 1): Promise<ServiceTask[]> {
  const tasks = await tasksOf(machines, service, from);
  return tasks.filter(({ state, desiredState }) => state === 'running' && desiredState === 'running');
}

/** Returns the names of the machines with these tasks, without duplicates and sorted. */
export function nodesOf(tasks: readonly ServiceTask[]): string[] {
  return [...new Set(tasks.map(({ node }) => node))].sort();
}
