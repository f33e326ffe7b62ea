/** Decides on which nodes the command `volumes empty` deletes the files of a volume that services use. */
import type { ApiNode } from '../../../docker/types';
import { nearest } from '../../../text/suggest';
import { takesTasks } from '../../nodes';
import type { SwarmSnapshot } from '../../snapshot';
import { refusal, usersOf } from './handover';
import { isFolder, volumeMounts } from './local';
import { liveNodes, nodesText } from './location';
import { disposableOf } from './marks';

/**
 * Returns the nodes with the live copy; old copies keep their files. For a disposable volume, returns all nodes with a
 * copy, as its services may start on any of them.
 * @param copies the nodes that have the volume
 * @throws StepError if no service uses the volume, or if its services couldn't start again
 */
export function nodesToEmpty(volume: string, copies: readonly ApiNode[], snapshot: SwarmSnapshot): readonly ApiNode[] {
  if (isFolder(volume))
    throw refusal(volume, 'it is a folder of a node', 'stop its services, and delete the files there');
  const users = usersOf([volume], snapshot);
  if (users.length === 0) {
    const used = snapshot.services.flatMap(({ Spec }) => volumeMounts(Spec).map((mount) => mount.volume));
    const meant = copies.length === 0 ? nearest(volume, used) : undefined;
    const fix = meant ? `the nearest name is ${meant}` : '`volumes remove` deletes an unused volume';
    throw refusal(volume, 'no running service uses it', fix);
  }
  if (users.some(({ Spec }) => disposableOf(Spec).includes(volume))) return copies;
  const live = liveNodes(volume, snapshot);
  if (live.length === 0)
    throw refusal(volume, 'no node of the swarm has its live copy', 'the command `volumes` lists all copies');
  const idle = live.filter((node) => !takesTasks(node));
  if (idle.length > 0)
    throw refusal(volume, `${nodesText(idle)} takes no tasks`, 'make that node ready and active first');
  return live;
}
