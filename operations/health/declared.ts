/**
 * Describes the environment as it was last deployed, according to Pulumi's state, and lists the services that it should
 * have. The health checks compare the swarm with this. The swarm doesn't store this declaration, and the user's files
 * may have changed since.
 */
import type { PortModel, StackModel } from '../../core/compose/model';
import type { Exposure } from '../../core/hosts/published-ports';
import type { RecordCopies } from '../../core/swarm/data/record-copies';
import type { MachineEndpoint, NodeEndpoint } from '../../core/swarm/endpoints';
import { releasedFromSpec, releasedFromState, type ReleasedService } from '../../core/swarm/releases/differences';
import type { Fingerprint } from '../../core/swarm/releases/fingerprint';
import { currentRelease, type History } from '../../core/swarm/releases/history';
import { mayHaveStayed } from '../../core/swarm/releases/rollback';
import { isJob } from '../../core/swarm/services/mode';
import type { StackLimits } from '../access/limits';
import type { PendingChange } from './workloads/pending';
import type { DeployedHttps } from './network/read-certificates';

export interface ExpectedNode extends NodeEndpoint {
  role: string;
  /** Default: active. */
  availability?: string;
}

export interface DeclaredStack extends StackLimits {
  urn: string;
  name: string;
  model?: StackModel;
  /** True if its last deployment has failed. */
  hasFailed: boolean;
  /**
   * Returns the fingerprints of its last deployment, by the services' names in the compose file. May have to decrypt
   * the state. Default: unknown.
   */
  readDeployed?: () => Readonly<Record<string, Fingerprint>>;
}

/** How backups pause the containers of volumes. */
export interface BackupPauses {
  /** The longest pause. */
  seconds: number;
  /** Names of the volumes that are saved even if no stack has data in them. */
  listed: readonly string[];
  /** Names of the volumes that are saved without a pause, or not at all. */
  exempt: readonly string[];
}

export interface DeclaredEnvironment {
  name: string;
  /** For a guest, its name in the swarm, such as `shop/pr-12`. */
  guest?: string;
  /** For a guest, the name of the swarm's owner. */
  guestOf?: string;
  nodes: readonly ExpectedNode[];
  stacks: readonly DeclaredStack[];
  recordCopies: RecordCopies;
  exposures: readonly Exposure[];
  /** With containers as machines, the port on 127.0.0.1 for each published TCP port. Default: none. */
  localPorts?: ReadonlyMap<number, number>;
  /** The nodes that make backups. */
  backupNodes: readonly MachineEndpoint[];
  /** True if a restore of this checkout isn't finished. Default: false. */
  isRestoring?: boolean;
  /** Absent without backups. */
  pauses?: BackupPauses;
  /** The nodes that have rules for published ports. */
  filteringNodes: readonly MachineEndpoint[];
  https?: DeployedHttps;
  /** The changes that wait for nodes. */
  pending: readonly PendingChange[];
  /** True if `off` has stopped the services, and no `on` has followed. */
  isOff: boolean;
  /** True if a deployment is running now, or was killed. */
  hasPendingRun: boolean;
  /** True if a deployment from this checkout has failed, and the swarm couldn't be told. Default: false. */
  hasUnrecordedFailure?: boolean;
  /** The deployment that runs in this checkout. It has the swarm's lock only from its first change on. */
  runningHere?: RunningChange;
  /** Returns true if old port filters are still to be deleted, as after a failed release. */
  isReplacingFilters: () => boolean;
  /** Returns true if a complete deployment has succeeded since this time, in the format of RFC 3339. */
  wasDeployedSince: (time: string) => boolean;
}

export interface RunningChange {
  /** Such as `a deployment`. */
  what: string;
  /** User, computer and process. */
  by: string;
  /** In the format of RFC 3339. */
  since: string;
  /** Names of the services that have changed since then, or are missing. */
  services: string[];
}

export interface DeclaredService {
  /** Its name in the swarm. */
  name: string;
  stack: string;
  /** Undefined for a global service. */
  replicas?: number;
  /** Default: unknown. */
  ports?: readonly PortModel[];
  /** Default: unknown. */
  released?: ReleasedService;
  /** Ids of tasks that have crashed while a release was starting another service. They don't count. Default: none. */
  excusedTasks?: readonly string[];
}

/**
 * Lists the services that a stack should have. Normally these are the services of its compose file in the state. After
 * a rollback or a failed deployment, they are the services of the release that runs.
 * @param all the histories of all stacks, as the release of one stack may end the tasks of another
 * @param networkNames the name of each network by its id
 */
export function declaredServices(
  declared: Omit<DeclaredStack, 'urn'>,
  history: History = { releases: [] },
  all: readonly History[] = [history],
  networkNames: Readonly<Record<string, string>> = {},
): DeclaredService[] {
  const { name: stack, model, hasFailed } = declared;
  const released = releasedServices(declared, history, networkNames);
  // The release's jobs aren't expected, as neither a rollback nor the undoing of a deployment brings a job back.
  const specs = currentRelease(history)?.services.filter(({ Mode }) => !isJob(Mode));
  const excused = all.flatMap(({ releases }) => releases).flatMap((release) => release.excusedTasks ?? []);
  const excusedTasks = excused.length > 0 ? excused : undefined;
  if (specs && (hasFailed || history.rolledBackTo !== undefined)) {
    return specs.map(({ Name: name, Mode }) => {
      return { name, stack, replicas: Mode.Replicated?.Replicas, released: released.get(name), excusedTasks };
    });
  }
  return Object.entries(model?.services ?? {}).map(([service, { deploy, ports }]) => {
    const name = `${stack}_${service}`;
    return {
      name,
      stack,
      replicas: deploy.replicas,
      // After a failure, the service may never have got these ports, so a missing one is no change by hand.
      ports: hasFailed ? undefined : ports,
      released: released.get(name),
      excusedTasks,
    };
  });
}

/**
 * Returns the settings that each service should have, by its name in the swarm, so that changes by hand can be found.
 * They come from the current release, or else from the fingerprints in the state. A service without an entry isn't
 * compared.
 */
function releasedServices(
  { name: stack, model, hasFailed, readDeployed }: Omit<DeclaredStack, 'urn'>,
  history: History,
  networkNames: Readonly<Record<string, string>>,
): Map<string, ReleasedService> {
  // Nothing is compared after a failure, as some services may have kept their new version.
  if (hasFailed) return new Map();
  const release = currentRelease(history);
  if (release) {
    const isRolledBack = history.rolledBackTo !== undefined;
    const specs = release.services.filter((spec) => !mayHaveStayed(spec, history));
    return new Map(specs.map((spec) => [spec.Name, releasedFromSpec(spec, isRolledBack, networkNames)]));
  }
  // Jobs aren't compared with their fingerprints. A job that an earlier version of pulumi-swarm has deployed lacks
  // today's default restart policy, and its fingerprint can't be adjusted for that.
  const isLasting = (key: string): boolean => model?.services[key]?.deploy.mode.endsWith('-job') === false;
  const deployed = Object.entries(readDeployed?.() ?? {}).filter(([key]) => isLasting(key));
  return new Map(deployed.map(([key, print]) => [`${stack}_${key}`, releasedFromState(print, networkNames)]));
}
