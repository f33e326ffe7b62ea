import type { HttpsSettings } from '../https';
import type { NodeEntry } from '../schema';
import type { Connections } from '../ssh';
import type { LoginSecrets } from '../ssh/secrets';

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
  /** The proxies. Default: none. */
  https?: HttpsSettings;
  /** UDP port of overlay traffic. Default: Docker's. */
  dataPathPort?: number;
}
