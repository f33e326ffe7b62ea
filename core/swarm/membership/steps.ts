/** The types of a membership plan (plan.ts): the steps by which a node joins, changes or leaves, or their refusal. */
import { type Cause } from '../cause';

/** A node as the environment declares it. `address`: its advertise address. */
export interface WantedNode {
  name: string;
  address: string;
  role: 'manager' | 'worker';
  availability: 'active' | 'pause' | 'drain';
  labels: Record<string, string>;
}

/**
 * A step of a membership plan. Steps run in order; after an interruption, a new plan is made. `join`, `leave` and
 * `endSwarm` run on the machine itself, all others on any manager.
 */
export type MembershipStep =
  | { kind: 'join'; role: 'manager' | 'worker'; availability: 'drain' }
  | { kind: 'leave'; force: boolean }
  | { kind: 'endSwarm' }
  | { kind: 'setRole'; nodeId: string; role: 'manager' | 'worker' }
  | { kind: 'setSpec'; nodeId?: string; labels?: Record<string, string>; availability?: WantedNode['availability'] }
  | { kind: 'waitEmpty'; nodeId: string }
  | { kind: 'waitLeader' }
  | { kind: 'waitDown'; nodeId: string }
  | { kind: 'removeEntry'; nodeId: string; force: boolean };

/** Why a change is refused. `overridden`: the steps to take if the user gives up the unreachable managers. */
export interface Refusal extends Cause {
  allowed: false;
  overridden?: MembershipStep[];
}
