/** Says why a service can't be pinned, and what the user can do. */
import type { Cause } from '../../cause';
import { moveCommand, policyLine, useCopyCommand } from './advice';
import { isFolder, volumesText } from './local';
import { nodesText } from './location';
import type { PinRefusal } from './plan';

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
