import type { NodeEntry } from '../schema';
import type { Connections } from '../ssh';
import type { LoginSecrets } from '../ssh/secrets';
import type { AwsPorts } from './aws-ports';

/** What is needed to declare a machine, in addition to the settings under `machines`. */
export interface DeclarationContext {
  /** Name of the environment. */
  environment: string;
  node: NodeEntry;
  /** Names of all nodes. */
  names: readonly string[];
  /** Path of the node in the file, `nodes[0]`. */
  at: string;
  connections: Connections;
  secrets: LoginSecrets;
  /** TCP ports that the stacks publish. */
  ports: readonly number[];
  /** On AWS, the ports that security groups open. Default: those in `machines.publish`. */
  awsPorts?: AwsPorts;
  /** UDP port of overlay traffic. Default: Docker's. */
  dataPathPort?: number;
}
