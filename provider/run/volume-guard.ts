/** Refuses to let a node leave the swarm while it has the only copy of a volume that a service uses. */
import { type Agreements } from '../../core/agreements';
import { type ApiNode } from '../../core/docker/types';
import { StepError } from '../../core/errors';
import { folderMove, moveCommand, policyLine, restoreCommand } from '../../core/swarm/data/volumes/advice';
import { describeOnlyCopy, type LeavingNodes, volumesLeaving } from '../../core/swarm/data/volumes/leaving';
import { isFolder } from '../../core/swarm/data/volumes/local';
import { nodesText, type StatefulService } from '../../core/swarm/data/volumes/location';
import { isReady } from '../../core/swarm/nodes';
import type { SwarmSnapshot } from '../../core/swarm/snapshot';
import { type OperationContext } from '../protocol/resource';

/** Nodes that are about to leave the swarm. */
export interface Departure extends LeavingNodes {
  /** For the error, such as `removing the node`. */
  step: string;
}

/**
 * Checks the volumes on the nodes that are about to leave.
 * @returns the services that need a temporary pin, so that they don't start on empty volumes on other nodes
 * @throws StepError with the ways out if the only copy of a volume would leave, unless the user allows that
 */
export function assertNoVolumeLeaves(
  snapshot: SwarmSnapshot,
  departure: Departure,
  { agreements, warn }: Pick<OperationContext, 'agreements' | 'warn'>,
): StatefulService[] {
  const { affected, losing } = volumesLeaving(snapshot, departure);
  const [first] = losing;
  if (!first) return affected;
  const cause = losing.map(describeOnlyCopy).join('; ');
  if (agreements.has('SWARM_ALLOW_VOLUME_LOSS')) {
    warn(`continuing as requested, and services wait for a restore: ${cause}`);
    return affected;
  }
  const fix = waysOut(agreements, first.volumes[0] ?? '', first.nodes);
  throw new StepError({ subject: nodesText(first.nodes), step: departure.step, cause, fix });
}

function waysOut(agreements: Agreements, volume: string, nodes: readonly ApiNode[]): string {
  const { environment } = agreements;
  const save = nodes.every(isReady)
    ? `move the volume first (${moveCommand(environment, volume)})`
    : `start the machine and move the volume, or restore its backup on another node if it has one (${restoreCommand(environment, volume)})`;
  const override = agreements.commandWith('SWARM_ALLOW_VOLUME_LOSS');
  return `${isFolder(volume) ? folderMove(volume) : save}; or give up its data with ${policyLine(volume, 'disposable')}; or continue now and restore it later (${override})`;
}
