/**
 * The request that a deployment, a rollback or a restart passes to the steps of a release (index.ts), and its result.
 */
import type { SwarmObject } from '../../core/compose/objects';
import type { StackNetworks } from '../../core/compose/swarm-spec';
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

export interface ReleaseAccess extends DataAccess {
  withLock: WithLock;
  mutexes: Mutexes;
  /** Builds the images that all nodes have lost. Default: their sources are unknown. */
  images?: ImageSupply;
}

/** Plain data. The planner only gets the fields of `WantedRelease`; those below are for the steps around it. */
export interface ReleaseRequest extends WantedRelease {
  logins: Logins;
  /** The stack's own time limits. Default: it sets none. */
  limits?: StackLimits;
  history: History;
  /** The record of the stack's data. Undefined for a service that was deployed by hand. */
  record: DataRecord | undefined;
  /** The key of each volume in the compose file, by its name on the swarm. Default: unknown. */
  volumeKeys?: ReadonlyMap<string, string>;
  /** The configs and secrets whose contents are known. Default: none. */
  objects?: readonly SwarmObject[];
  /** The configs and secrets to create. The specs have no ids for them yet. Default: none. */
  newObjects?: readonly SwarmObject[];
  /** The networks to create if they are missing. Default: none. */
  networks?: StackNetworks;
  /**
   * Names of unwanted services that stay after the release, unless a new service can't run beside them. Default: none.
   */
  spared?: readonly string[];
  /**
   * Names of the services that keep running if a new image is slow to start on their data (conversions.ts), as their
   * compose file asks for no rollback. Default: none.
   */
  upgradable?: readonly string[];
  /** The routes that the sites will have. Default: those that they have now. */
  routes?: readonly SiteRoute[];
  /** Ids of the ports that need not answer, unless they do before the release. Default: none. */
  optionalPorts?: readonly string[];
  /** Names of the run's stacks. They may share files with this one, even before their first release. Default: none. */
  declaredStacks?: readonly string[];
}

/** A release that has passed. */
export interface Passed {
  /** The specs of the services, as they were applied. */
  specs: readonly ServiceSpec[];
  /** The services that a deployment has pinned to their data, with their nodes. */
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
