/** Refusals of membership plans (plan.ts), with the fix for each. */
import type { ApiNode } from '../../docker/types';
import { addressOf, nameOf } from '../nodes';
import type { MembershipStep, Refusal, WantedNode } from './steps';

export function notInSwarm(nodeId: string): Refusal {
  const cause = `node ${nodeId} is not in the swarm`;
  return { allowed: false, cause, fix: 'run a refresh (pulumi refresh), so that it joins again' };
}

export function nameTaken(namesake: ApiNode, wanted: WantedNode): Refusal {
  const where = addressOf(namesake);
  const cause = `another machine with the host name ${wanted.name} is Ready in the swarm (node ${namesake.ID} at ${where})`;
  return { allowed: false, cause, fix: 'change the host name of one of them, or remove the other one from the swarm' };
}

/** @param steps the steps to take if the user gives up the unreachable managers */
export function refuseDemotion(node: ApiNode, reason: string, steps?: MembershipStep[]): Refusal {
  return {
    allowed: false,
    cause: `cannot demote ${nameOf(node)}: ${reason}`,
    fix: 'first start the unreachable managers, or make another node a manager',
    overridden: steps,
  };
}

export function refusePromotion(node: ApiNode): Refusal {
  const cause = `cannot promote ${nameOf(node)}: it is ${node.Status.State}, and an unreachable manager puts quorum at risk`;
  return { allowed: false, cause, fix: 'start the machine first, or remove it from the environment file' };
}

export function noQuorum(reason: string): Refusal {
  return {
    allowed: false,
    cause: `the swarm has no quorum: ${reason}`,
    fix: 'start the managers that are down; a majority of them is needed',
  };
}

export function refuseUnreachable(node: ApiNode): Refusal {
  return {
    allowed: false,
    cause: `${nameOf(node)} is Ready in the swarm, but this computer cannot reach it to make it leave`,
    fix: 'fix its SSH access, or switch the machine off and run this again once the node is Down',
  };
}

export function refuseEnd(node: ApiNode, otherNodes: string[]): Refusal {
  const cause = `${nameOf(node)} is the last manager, and ${otherNodes.join(', ')} would be left without one`;
  return { allowed: false, cause, fix: 'remove the other nodes first, or promote one of them' };
}
