/**
 * Checks the key `checkpoints` of an environment file. With `false`, Pulumi writes the state only at the end of a run,
 * and not after each step (command/project/state/journal.ts). That is faster, but a killed run has written nothing.
 */
import { page } from '../core/command-line';
import type { Problem } from '../core/problem';
import { traitsOf } from './machines/kinds';
import type { EnvironmentFile } from './schema';

/**
 * From about this number of nodes on, writing the state takes most of the time of a run
 * (docs/measurements.md#many-nodes).
 */
const MANY_NODES = 100;

/** Refuses `checkpoints: false` if a killed run would lose something that only the state records. */
export function checkpointProblems(file: EnvironmentFile): Problem[] {
  const loss = lossAfterKill(file);
  if (file.checkpoints !== false || loss === undefined) return [];
  return [
    { path: 'checkpoints', message: `without checkpoints, a run that is killed would lose ${loss}; remove this key` },
  ];
}

/** Suggests `checkpoints: false` to an environment with many nodes, if it doesn't set the key and may use `false`. */
export function checkpointWarnings(file: EnvironmentFile): Problem[] {
  if (file.checkpoints !== undefined || file.nodes.length < MANY_NODES || lossAfterKill(file)) return [];
  const message =
    `with ${file.nodes.length} nodes, writing the state after each step takes most of a run; set it to false for faster runs, or to ` +
    `true to end this warning: ${page('teams.md#many-nodes')}`;
  return [{ path: 'checkpoints', message }];
}

/**
 * Describes what a killed run without checkpoints would lose; undefined if a later run can find all on the machines.
 */
function lossAfterKill({ machines, cluster }: EnvironmentFile): string | undefined {
  if (traitsOf(machines.kind).isCreated) return 'the machines that it has created';
  return cluster.autolock ? 'the unlock key of cluster.autolock' : undefined;
}
