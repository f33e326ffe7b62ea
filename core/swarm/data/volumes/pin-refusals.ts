/** Says why a service can't be pinned, and what the user can do. */
import { type Agreements } from '../../../agreements';
import type { ApiNode } from '../../../docker/types';
import type { Cause } from '../../cause';
import { nameOf } from '../../nodes';
import { homesOf, type Inventory, nodesOf, nodesThatMayHave, recordedFor } from '../inventory';
import { moveCommand, policyLine, useCopyCommand } from './advice';
import { isFolder, volumesText } from './local';
import { nodesText } from './location';
import type { PinRefusal, Placement } from './plan';

export function describePinRefusal({ reason, service, volume, nodes }: PinRefusal, environment: string): Cause {
  if (reason === 'ambiguous') {
    return {
      cause: `${nodesText(nodes)} each have a volume ${volume}, and it is unknown which one ${service} used last`,
      fix: `choose the node with the right data, and give it as both source and target: ${useCopyCommand(environment, volume)}`,
    };
  }
  const move = isFolder(volume)
    ? 'first copy its files to a node that suits the service'
    : `move the volume before this change, while the constraints allow both nodes (${moveCommand(environment, volume)})`;
  return {
    cause: `the ${volumesText([volume])} is on ${nodesText(nodes)}, but the constraints or other volumes of ${service} don’t let the service run there`,
    fix: `${move}; or give up its data with ${policyLine(volume, 'disposable')}`,
  };
}

/**
 * Describes each volume or folder that a new pin would tie a running service to, although the record of data has its
 * files on another node. For example, node2 has lost power, and swarm has started an unpinned database empty on node1.
 */
export function describeContradictions(
  { spec, volumes, nodes, running }: Placement,
  inventory: Inventory,
  agreements: Agreements,
): Cause[] {
  const { environment } = agreements;
  const isPinnedTo = ({ ID }: ApiNode): boolean => nodes.some((node) => node.ID === ID);
  const [currentNode] = running ? homesOf(running, inventory).filter(isPinnedTo) : [];
  if (!currentNode) return [];
  const causes = new Map<string, Cause>();
  for (const entry of recordedFor(spec.Name, inventory)) {
    const { source } = entry;
    const recorded = nodesOf(entry, inventory);
    if (!volumes.includes(source) || agreements.allowsStartWithout(source)) continue;
    if (recorded.length === 0 || recorded.some(isPinnedTo)) continue;
    const [home] = nodesThatMayHave(entry, inventory);
    if (!home) continue;
    const [old, next] = [nameOf(home), nameOf(currentNode)];
    // A move from a node to itself copies nothing, and makes that node's copy the live one.
    const [howToReturn, howToStay] = isFolder(source)
      ? [
          `give it the constraint node.hostname == ${old}`,
          agreements.commandWith('SWARM_ALLOW_EMPTY_VOLUMES', agreements.upCommand, [source]),
        ]
      : [moveCommand(environment, source, old, old), moveCommand(environment, source, next, next)];
    causes.set(source, {
      cause: `${spec.Name} has its data in the ${volumesText([source])} on ${old}, but swarm has moved it to another copy on ${next}`,
      fix: `to return to the copy on ${old}: ${howToReturn}; to go on with the copy on ${next}: ${howToStay}`,
    });
  }
  return [...causes.values()];
}
