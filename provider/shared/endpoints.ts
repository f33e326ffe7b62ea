import { type Connection } from '../../core/ssh/connection';

/** A machine of the environment and how to connect to it. */
export interface MachineEndpoint {
  name: string;
  connection: Connection;
}

/** A manager of the environment. Code that needs a manager takes all of them and uses one that works. */
export interface ManagerEndpoint extends MachineEndpoint {
  /** Advertise address. */
  address: string;
}
