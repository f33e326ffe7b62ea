/** What a deployment, a rollback and a restart each tell the release sequence (index.ts). */
import type { Cursor } from '../../core/compose/yaml/cursor';
import type { ApiService, ServiceSpec } from '../../core/docker/types';
import type { Inventory } from '../../core/swarm/data/inventory';
import type { Release } from '../../core/swarm/releases/history';
import type { SiteRoute } from '../../core/swarm/releases/servers';
import type { ServiceConvergence } from '../../core/swarm/services/rollout/convergence';
import type { StackLimits } from '../access/limits';
import type { Logins } from '../access/registry-logins';
import type { StackView } from '../access/services';
import type { DataGuard, AttemptedChange } from '../data/guard';
import type { ImageNeeds } from '../images/provide';
import type { WantedServices } from './services';

export interface ReleasePlan<Result = unknown, Guard = DataGuard | undefined> {
  /** Undefined for a service that belongs to no stack. */
  stack: string | undefined;
  attempted: AttemptedChange;
  /** The services to apply, before they get the pins and mounts for their data. */
  specs: readonly ServiceSpec[];
  /** Names of services. Each wave starts when the earlier ones have converged. */
  waves: readonly (readonly string[])[];
  /** True for a service that is removed once the release has passed, or earlier if a new one can't run beside it. */
  isUnwanted: (service: ApiService) => boolean;
  /** Names of unwanted services that only go if a new one can't run beside them. Default: none. */
  spared?: readonly string[];
  /** Returns the new values of `ForceUpdate`, by service name. Default: no service is restarted without a change. */
  forcedIn?: (found: StackView) => WantedServices['forced'];
  /** Names of other stacks' services that are removed before a wave gets their ports or volumes. Default: none. */
  predecessors?: readonly string[];
  logins: Logins;
  /** Default: the stack sets none. */
  limits?: StackLimits;
  /** Names of the services that may get a newer program for their data, and haven't asked to go back. Default: none. */
  upgradable?: readonly string[];
  /** The routes that the sites will have. Default: those that they have now. */
  routes?: readonly SiteRoute[];
  /** Ids of the ports that need not answer, unless they do before the release. Default: none. */
  optionalPorts?: readonly string[];
  /** The release that should run now. Default: none. */
  current?: Release;
  /** The compose file, to find line numbers for messages. Default: none. */
  root?: Cursor;
  mayLack?: ImageNeeds['mayLack'];
  rebuild?: ImageNeeds['rebuild'];
  /** @returns undefined for a service that was deployed by hand @throws DataRefusal */
  checkData(): Promise<Guard>;
  /** Gets the record of the stack's data, also after a failure. */
  onDataRecord?(inventory: Inventory): void;
  /** Secures the data, pins the services, and creates what they need. */
  place(guard: Guard): Promise<Placed>;
  /** Frees the ports of a wave that other stacks no longer declare. */
  takePorts?(specs: readonly ServiceSpec[]): Promise<void>;
  /** Undoes `takePorts`. @param created names of the release's new services @returns lines for the error */
  returnPorts?(created: ReadonlySet<string>): Promise<string[]>;
  /** Is only called for a release that has passed. */
  record(passed: Passed): Promise<Result>;
}

export interface Placed extends Pick<WantedServices, 'specs' | 'waiting'> {
  /** The stack before its services change. */
  found: StackView;
  /** The logins that the services get. Default: those of the plan. */
  logins?: Logins;
  /** Names of the services that start for the first time. Absent for a release that excuses no crash. */
  firstStarts?: readonly string[];
}

export interface Passed extends Placed {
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
