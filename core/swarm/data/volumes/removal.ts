/** Decides which copies of a volume the command `volumes remove` may delete. */
import type { ApiListedContainer, ApiNode } from '../../../docker/types';
import { compareNames, nameOf } from '../../nodes';
import type { SwarmSnapshot } from '../../snapshot';
import { refusal } from './handover';
import { mounts } from './local';
import { liveNodes, nodesText, nodesWithDataOf } from './location';
import { replicasBeforeStop } from './marks';
import { isOfTask } from './options';

export interface RemovalChoice {
  volume: string;
  /** The nodes that were seen to have it. */
  copies: readonly ApiNode[];
  /** The node that the user has named with `--node`, to remove only its copy. */
  named?: ApiNode;
  /** The services that mount it according to the state. */
  declared: readonly string[];
}

/**
 * Throws if removing the volume could delete data that a service needs. The removal is allowed in two cases:
 * - No service mounts the volume. Stopped services count, and so do services that are only in the state.
 * - The user has named a node with an old copy: every service is known to have its data on other nodes, and a copy was
 *   found there.
 *
 * For example, after `shop_data` has moved from node1 to node2, the copy on node1 can be removed. That is refused while
 * the copy on node2 can't be found, as node1 may then have the last one.
 */
export function assertUnused({ volume, copies, named, declared }: RemovalChoice, snapshot: SwarmSnapshot): void {
  const users = snapshot.services.filter(({ Spec }) => mounts(Spec, volume));
  const names = users.map(({ Spec }) => Spec.Name).sort(compareNames);
  const fix = 'take it out of the compose file, and run up';
  const absent = declared.filter((name) => !names.includes(name));
  if (absent.length > 0) throw refusal(volume, `it is declared for ${absent.join(', ')}`, fix);
  if (users.length === 0) return;
  const homes = users.map((service) => nodesWithDataOf(service, snapshot));
  const inUse = [...new Set([...homes.flat(), ...liveNodes(volume, snapshot)])];
  const isLocated = homes.every(({ length }) => length > 0);
  const oldCopies = isLocated ? copies.filter((node) => !inUse.includes(node)) : [];
  if (!named || !oldCopies.includes(named)) {
    const afresh = 'to start its services afresh, use `volumes empty` instead';
    const nameTheNode = `to remove the old copy on ${nodesText(oldCopies)}, name its node (--node)`;
    throw refusal(
      volume,
      `it is used by ${names.join(', ')}`,
      oldCopies.length > 0 ? nameTheNode : `${fix}; ${afresh}`,
    );
  }
  if (!inUse.some((node) => copies.includes(node))) {
    const cause = `the copy on ${nameOf(named)} may be the last one, as the copy on ${nodesText(inUse)} wasn't found`;
    throw refusal(volume, cause, 'bring that node back first');
  }
}

/**
 * Throws while a service of the volume is stopped for a move or restore. If that was interrupted, the earlier files
 * that it has set aside may be the only complete ones.
 */
export function assertSettled(volume: string, { services }: SwarmSnapshot): void {
  const stopped = services.find(({ Spec }) => mounts(Spec, volume) && replicasBeforeStop(Spec) !== undefined);
  if (stopped) throw refusal(volume, `${stopped.Spec.Name} is stopped for a move or restore`, 'finish that first');
}

/** True for the container of a task that has ended. Swarm keeps it for its log, and never starts it again. */
export function isEndedTask({ State, Labels }: Pick<ApiListedContainer, 'State' | 'Labels'>): boolean {
  return ['exited', 'dead'].includes(State) && isOfTask({ Labels });
}
