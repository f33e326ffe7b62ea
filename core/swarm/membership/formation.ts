/** Decides from the engines of the declared managers whether a new swarm is created, or an existing one is used. */
import type { ApiInfo } from '../../docker/types';

/**
 * A machine declared as a manager, and its engine's view of the swarm; `swarm` is undefined if the engine is
 * unreachable.
 */
export interface Candidate {
  name: string;
  swarm?: ApiInfo['Swarm'];
}

/** The action that results in exactly one swarm. */
export type Formation =
  | { kind: 'adopt'; clusterId: string; managers: string[] }
  | { kind: 'init'; on: string }
  | { kind: 'refuse'; cause: string; fix: string };

/**
 * Decides whether to create a swarm or to adopt an existing one.
 *
 * If exactly one swarm is found, it is adopted, even if other candidates are unreachable: one of them that belongs to
 * another swarm is detected when it should join. If no swarm is found, a single unreachable candidate is enough to
 * refuse: it may be the manager of the existing swarm, and a second swarm is much harder to undo than a wait.
 *
 * @param expected the cluster id from an earlier run; any other swarm is refused
 */
export function decideFormation(candidates: readonly Candidate[], expected?: string): Formation {
  const clusters = clustersOf(candidates);
  const [first, ...others] = clusters;
  if (first && others.length > 0) return refuseTwoSwarms(clusters);
  if (first) return adopt(first, expected);
  return refuseUnclear(candidates) ?? init(candidates, expected);
}

interface KnownCluster {
  id: string;
  managers: string[];
}

function clustersOf(candidates: readonly Candidate[]): KnownCluster[] {
  const clusters = new Map<string, string[]>();
  for (const { name, swarm } of candidates) {
    const id = swarm?.LocalNodeState === 'active' ? swarm.Cluster?.ID : undefined;
    if (id) clusters.set(id, [...(clusters.get(id) ?? []), name]);
  }
  return [...clusters].map(([id, managers]) => ({ id, managers }));
}

function refuseTwoSwarms(clusters: readonly KnownCluster[]): Formation {
  const list = clusters.map(({ id, managers }) => `${id} (${managers.join(', ')})`).join(' and ');
  const fix = 'decide which swarm to keep, then run on every machine of the other one: docker swarm leave --force';
  return { kind: 'refuse', cause: `the machines belong to different swarms: ${list}`, fix };
}

function adopt(cluster: KnownCluster, expected: string | undefined): Formation {
  if (expected === undefined || expected === cluster.id) {
    return { kind: 'adopt', clusterId: cluster.id, managers: cluster.managers };
  }
  return {
    kind: 'refuse',
    cause: `${cluster.managers.join(', ')} belongs to swarm ${cluster.id}, not to ${expected}`,
    fix: 'restore the expected swarm, or delete it from the state (pulumi state delete) to adopt this one',
  };
}

/** States in which it is unclear whether a swarm exists, with the fix for each. */
const UNCLEAR = [
  {
    appliesTo: ({ swarm }: Candidate) => swarm === undefined,
    cause: (names: string) => `cannot reach ${names}, which may already be in a swarm; the other managers are in none`,
    fix: 'start the machine, or remove it from the environment file',
  },
  {
    appliesTo: ({ swarm }: Candidate) => swarm?.LocalNodeState === 'locked',
    cause: (names: string) => `${names} belongs to a locked swarm`,
    fix: 'unlock it on that machine: docker swarm unlock',
  },
  {
    appliesTo: ({ swarm }: Candidate) => swarm?.LocalNodeState === 'error',
    cause: (names: string, errors: string) => `${names} belongs to a swarm that reports an error${errors}`,
    fix: 'fix the error on that machine, or leave that swarm: docker swarm leave --force',
  },
  {
    appliesTo: ({ swarm }: Candidate) => swarm?.LocalNodeState === 'pending',
    cause: (names: string) => `${names} is still joining a swarm that no reachable manager knows`,
    fix: 'wait until it has joined, or cancel the join on that machine: docker swarm leave --force',
  },
  {
    appliesTo: ({ swarm }: Candidate) => swarm?.LocalNodeState === 'active' && swarm.ControlAvailable,
    cause: (names: string) => `${names} is a manager of a swarm that has no leader`,
    fix: 'start its other managers; if they are lost for good: docker swarm init --force-new-cluster there, then restart Docker',
  },
  {
    appliesTo: ({ swarm }: Candidate) => swarm?.LocalNodeState === 'active',
    cause: (names: string) => `${names} is a worker of a swarm whose managers are not in this environment`,
    fix: 'add a manager of that swarm to the environment, or leave the swarm: docker swarm leave',
  },
];

function refuseUnclear(candidates: readonly Candidate[]): Formation | undefined {
  for (const { appliesTo, cause, fix } of UNCLEAR) {
    const affected = candidates.filter(appliesTo);
    if (affected.length === 0) continue;
    const errors = [...new Set(affected.map(({ swarm }) => swarm?.Error).filter(Boolean))].join('; ');
    const names = affected.map(({ name }) => name).join(', ');
    return { kind: 'refuse', cause: cause(names, errors ? ` (${errors})` : ''), fix };
  }
  return undefined;
}

function init(candidates: readonly Candidate[], expected: string | undefined): Formation {
  const [first] = candidates;
  if (!first) return { kind: 'refuse', cause: 'no node is a manager', fix: 'make at least one node a manager' };
  if (expected === undefined) return { kind: 'init', on: first.name };
  return {
    kind: 'refuse',
    cause: `swarm ${expected} is gone: none of its managers (${candidates.map(({ name }) => name).join(', ')}) is in a swarm`,
    fix: 'restore a backup of the swarm, or run a refresh (pulumi refresh) to create a new one',
  };
}
