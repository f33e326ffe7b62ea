/** Joins the examination of the machines with what the swarm says of their nodes. */
import { isThere } from '../../core/swarm/examination/evidence';
import type { ExaminedMachine } from '../../core/swarm/examination/judge';
import { isAt } from '../../core/swarm/nodes';
import type { SwarmAccess } from '../access/access';
import type { Investigation } from '../access/on-node';
import type { Examination } from '../examination';
import type { ExpectedNode } from './declared';
import { type NodeHealth } from './nodes';

/** Returns the nodes with their usage, and with the faults that their machines show. */
export function withMachines(nodes: readonly NodeHealth[], machines: readonly ExaminedMachine[]): NodeHealth[] {
  const byName = new Map(machines.map((machine) => [machine.name, machine]));
  const byAddress = new Map(machines.map((machine) => [machine.address, machine]));
  return nodes.map((node) => {
    const machine = node.isUndeclared ? undefined : (byAddress.get(node.address) ?? byName.get(node.name));
    return machine ? withMachine(node, machine) : node;
  });
}

function withMachine(node: NodeHealth, machine: ExaminedMachine): NodeHealth {
  const [fault, ...otherFaults] = machine.faults;
  const { answers, unknownPeers } = machine;
  const seen = {
    ...node,
    usage: answers.usage,
    isMachineThere: isThere(machine),
    ...(unknownPeers.length > 0 && { unknownPeers }),
  };
  if (!fault) return seen;
  // If the engine is in no swarm, that fault replaces the problem that the managers report. Any other is added to it.
  const problems = fault.isOutside ? [fault.cause] : [node.problem ?? [], fault.cause].flat();
  return {
    ...seen,
    problem: problems.join('; '),
    fix: fault.fix,
    ...(fault.step && { step: fault.step }),
    ...(otherFaults.length > 0 && { details: otherFaults.map(({ cause }) => `also: ${cause}`) }),
    ...(fault.isOutside && { isMissing: true }),
    // With a mild fault, such as a wrong clock, the node may still work, so it isn't blamed for other failures.
    ...(machine.faults.some(({ isMild }) => !isMild) && { isBroken: true }),
  };
}

/** Wraps `access` so that it fails at once for a machine or an engine that hasn't answered in the examination. */
export function skippingUnreachable(
  access: SwarmAccess & Investigation,
  nodes: readonly ExpectedNode[],
  examination: Examination,
): SwarmAccess & Investigation {
  const { environment, agreements, guest, onManager, logins, signal } = access;
  return {
    environment,
    agreements,
    guest,
    onManager,
    logins,
    signal,
    logIn: async (machine) => {
      await examination.require(machine.name, 'machine');
      return access.logIn(machine);
    },
    machineOf: async (node) => {
      const machine = nodes.find((one) => isAt(node, one));
      if (machine) await examination.require(machine.name, 'engine');
      return access.machineOf(node);
    },
  };
}
