import type { StackModel } from '../../../core/compose/model';
import type { Contents } from '../../../core/compose/objects';
import type { Cursor } from '../../../core/compose/yaml/cursor';
import type { PortRules } from '../../../core/hosts/published-ports';
import type { RegistryLogin } from '../../../core/registries';
import type { DataRecord } from '../../../core/swarm/data/record';
import type { VolumePolicies } from '../../../core/swarm/data/volumes/local';
import type { Fingerprint } from '../../../core/swarm/releases/fingerprint';
import type { StackLimits } from '../../../operations/access/limits';

/** A stack and everything that its deployment needs. converge.ts builds it from the resource's inputs and state. */
export interface Deployment {
  name: string;
  /** The parsed compose file. */
  model: StackModel;
  /** The compose file, to find line numbers for messages. */
  root: Cursor;
  /** The model in the state; absent for a new stack. */
  previous?: StackModel;
  /** Services and networks as they were after the last deployment. Empty for a new stack, and after a failure. */
  deployed: Readonly<Record<string, Fingerprint>>;
  /**
   * The image tags whose digests are looked up in their registries again. Default: a tag is only looked up if no
   * service of the stack runs it yet.
   */
  tagsToLookUp?: readonly string[];
  /**
   * True if a new value of the stack's setting `pull` asks for the look-ups, which then must not fail. Default: false.
   */
  isPull?: boolean;
  /** True if running tasks are redistributed over the nodes. */
  rebalance: boolean;
  /** The policies of volumes, such as `disposable`. Default: none. */
  volumes?: VolumePolicies;
  /** The state's record of the stack's data, with the policies of this run. */
  data: DataRecord;
  /** Gets the new record, also after a failure. */
  onRecord: (record: DataRecord) => void;
  /** Gets the names of the services whose tasks will be started, replaced or removed. */
  onTouched?: (services: ReadonlySet<string>) => Promise<void>;
  /** Names of other stacks' services that are no longer declared, and write to volumes that this one gets. Default: none. */
  predecessors?: readonly string[];
  /** The contents of the stack's configs and secrets. */
  contents: Contents;
  /** Logins by registry host. If empty, those of the user on the manager are used. */
  registries: Readonly<Record<string, RegistryLogin>>;
  /** The git commit of the compose file, for the list of releases. Default: unknown. */
  commit?: Promise<string | undefined>;
  /** Key for the hashes in the names of secrets. */
  nameKey: string;
  /** Seconds to wait for the removal of a network. */
  limitSeconds: number;
  /** The stack's own time limits. Default: it sets none. */
  limits?: StackLimits;
  /** The stack's setting `startFirst`: where possible, a new task starts before the old one stops. Default: false. */
  startFirst?: boolean;
  /**
   * Whether tasks get host names that stay the same, such as `web.task1`. Default: yes, except for a service with
   * Docker's socket (see `withStableHostname`).
   */
  stableHostnames?: boolean;
  /** The firewall's rules for published ports. Default: all ports are open to all. */
  portRules?: PortRules;
}
