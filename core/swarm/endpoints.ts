/** How the machines of an environment are reached. */
import { type Connection } from '../ssh/connection';

/** A machine of the environment and how to connect to it. */
export interface MachineEndpoint {
  name: string;
  connection: Connection;
}

/** A machine in a swarm. */
export interface NodeEndpoint extends MachineEndpoint {
  /** Advertise address. */
  address: string;
}

/** A manager of the environment. Code that needs a manager takes all of them and uses one that works. */
export type ManagerEndpoint = NodeEndpoint;
