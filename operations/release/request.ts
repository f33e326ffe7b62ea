/** What a deployment, a rollback and a restart each ask of a release (index.ts), and what they get back. */
import type { SwarmObject } from '../../core/compose/objects';
import type { ServiceSpec } from '../../core/docker/types';
import type { Inventory } from '../../core/swarm/data/inventory';
import type { DataRecord } from '../../core/swarm/data/record';
import type { Placement } from '../../core/swarm/data/volumes/plan';
import type { History } from '../../core/swarm/releases/history';
import type { SiteRoute } from '../../core/swarm/releases/servers';
import type { WantedRelease } from '../../core/swarm/releases/wanted';
import type { ServiceConvergence } from '../../core/swarm/services/rollout/convergence';
import type { StackLimits } from '../access/limits';
import type { Mutexes } from '../access/mutex';
import type { Logins } from '../access/registry-logins';
import type { StackView } from '../access/services';
import type { DataAccess } from '../data/reader';
import type { ImageSupply } from '../images/supply';
import type { WithLock } from '../lock';
import type { WantedNetworks } from './networks';

export interface ReleaseAccess extends DataAccess {
  withLock: WithLock;
  mutexes: Mutexes;
  /** Builds the images that all nodes have lost. Default: their sources are unknown. */
  images?: ImageSupply;
}

/** Plain data. The planner gets the part that it decides on. */
export interface ReleaseRequest extends WantedRelease {
  logins: Logins;
  /** Default: the stack sets none. */
  limits?: StackLimits;
  history: History;
  /** Of the stack's data. Undefined for a service that was deployed by hand. */
  record: DataRecord | undefined;
  /** The key of each volume in the compose file, by its name on the swarm. Default: unknown. */
  volumeKeys?: ReadonlyMap<string, string>;
  /** The configs and secrets whose contents are known. Default: none. */
  objects?: readonly SwarmObject[];
  /** The configs and secrets to create. The specs have no ids for them yet. Default: none. */
  newObjects?: readonly SwarmObject[];
  /** Default: none is created. */
  networks?: WantedNetworks;
  /** Names of unwanted services that only go if a new one can't run beside them. Default: none. */
  spared?: readonly string[];
  /** Names of the services that may get a newer program for their data, and haven't asked to go back. Default: none. */
  upgradable?: readonly string[];
  /** The routes that the sites will have. Default: those that they have now. */
  routes?: readonly SiteRoute[];
  /** Ids of the ports that need not answer, unless they do before the release. Default: none. */
  optionalPorts?: readonly string[];
}

/** A release that has passed. */
export interface Passed {
  /** As they were applied. */
  specs: readonly ServiceSpec[];
  pins: readonly Placement[];
  /** The stack before its services were changed. */
  found: StackView;
  services: readonly ServiceConvergence[];
  /** Undefined for a stack without data. */
  inventory?: Inventory;
  /** The URLs of the stack's sites that work, or have worked at an earlier release. */
  workingUrls: string[];
  /** Ids of the published ports that have answered before or during the release. */
  answeredPorts: string[];
  /** Ids of the tasks that have crashed while the release was starting another service. */
  excusedTasks: string[];
}
