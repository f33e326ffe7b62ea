/**
 * With the variable SWARM_ALLOW_VOLUME_LOSS, the user lets `up` remove nodes that have the only copy of a volume. This
 * file names those volumes, for the question that `up` asks before it removes the nodes.
 */
import { firstLineOf } from '../../core/errors';
import { type StoredResource } from '../../core/state/exported';
import { describeOnlyCopy, volumesLeaving } from '../../core/swarm/data/volumes/leaving';
import { isAt } from '../../core/swarm/nodes';
import { readSwarm } from '../../operations/access/services';
import { declaredSettings } from '../loss';
import { withEnvironment } from '../open';
import { nodesAmong } from '../stored';
import { agreementsOf, type CommandTarget } from '../target';

const AGREEMENT = 'SWARM_ALLOW_VOLUME_LOSS';

/**
 * Returns a line for each volume that would be lost; none if the variable isn't set. Asks the swarm, as the state
 * doesn't know of volumes that were moved or restored since the last run.
 * @param removed the resources that the run removes or replaces
 */
export async function givenUpVolumeLines(target: CommandTarget, removed: readonly StoredResource[]): Promise<string[]> {
  const leaving = nodesAmong(removed);
  if (leaving.length === 0 || !agreementsOf(target).has(AGREEMENT)) return [];
  try {
    const snapshot = await withEnvironment(target, {}, (running) => readSwarm(running.onManager, running));
    const nodeIds = snapshot.nodes.filter((node) => leaving.some((one) => isAt(node, one))).map(({ ID }) => ID);
    const { losing } = volumesLeaving(snapshot, { nodeIds, policies: declaredSettings(target).volumes });
    return losing.map((one) => `${AGREEMENT} gives up data: ${describeOnlyCopy(one)}.`);
  } catch (error) {
    return [`${AGREEMENT} gives up the volumes on these nodes, which can't be listed: ${firstLineOf(error)}`];
  }
}
