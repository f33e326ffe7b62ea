/**
 * The last releases of a stack. Each release is stored as a config of the swarm, so every checkout sees the same
 * history. The config holds the specs of the services, but no contents of secrets. That exposes nothing new: anyone who
 * can read configs can also inspect the services.
 */
import { createHash, randomUUID } from 'node:crypto';
import { STACK_LABEL, type SwarmObject } from '../../compose/objects';
import type { ApiSwarmFile, ServiceSpec } from '../../docker/types';
import { grouped } from '../../records';
import type { Place } from '../data/places';
import { withoutMarks } from '../data/volumes/marks';
import { pack, type RecordConfig, unpack } from '../record-configs';
import { runningOnce } from '../services/jobs';
import { stackOf } from '../specs';
import { type Fingerprint, fingerprintService, isSame } from './fingerprint';

/** The running release, and five to return to. */
export const KEPT_RELEASES = 6;

/** Label of a config with a release; its value is the version of the format. */
export const RELEASE_LABEL = 'pulumi-swarm.release';
/** Label of the config that marks a stack as rolled back; its value is the number of the release. */
export const ROLLBACK_LABEL = 'pulumi-swarm.rolled-back-to';

/** Label of the config that marks a stack whose first deployment has begun, until its first release. */
const BEGUN_LABEL = 'pulumi-swarm.begun';

/**
 * Label of the config that lists the databases whose first start no release has completed (set-up.ts). Its value is the
 * version of the format.
 */
const SET_UPS_LABEL = 'pulumi-swarm.set-ups';

/** A deployment that has succeeded. */
export interface Release {
  /** Counts from 1 for each stack. */
  number: number;
  /** Number of the release that this release replaced. After a rollback, it isn't `number - 1`. */
  previous?: number;
  /** In the format of RFC 3339. */
  time: string;
  /** Short hash and subject; absent if it wasn't deployed from a git repository. */
  commit?: string;
  /** Names of the services, in the order of their deployment. */
  waves: string[][];
  /** With the names of networks, as their ids can change. */
  services: ServiceSpec[];
  /**
   * The URLs of its sites that have answered without a server error, in this release or an earlier one. Default: none.
   */
  workingUrls?: string[];
  /**
   * The ports that weren't open to all, such as `8080/tcp`. Absent if unknown, as for a stack that was found running.
   */
  privatePorts?: string[];
  /** Ids of the TCP ports that have never answered (unused-ports.ts). Absent if unknown. */
  unusedPorts?: string[];
  /**
   * Ids of the tasks, of any stack, that have crashed while the release was starting another service. Default: none.
   */
  excusedTasks?: string[];
}

/** A database that starts on empty folders. */
export interface NewDatabase {
  service: string;
  /** Where its image sets up the database. */
  folders: Place[];
  /** The outermost empty volumes or folders that contain them. */
  places: Place[];
}

/** A new database whose first task hasn't listened yet. */
export interface SetUp extends NewDatabase {
  taskId: string;
}

export interface History {
  /** The newest first. */
  releases: Release[];
  /** Number of the release that `rollback` has returned to since the last deployment. */
  rolledBackTo?: number;
  /** The unfinished set-ups of the last deployment, if that has failed or was interrupted. */
  setUps?: SetUp[];
}

export function releaseConfig(stack: string, release: Release): RecordConfig {
  return {
    name: configName(stack, `release.${release.number}`),
    ...pack(RELEASE_LABEL, release, { [STACK_LABEL]: stack }),
  };
}

export function rollbackConfig(stack: string, number: number): RecordConfig {
  return {
    name: configName(stack, `rolled-back.${number}`),
    // Swarm refuses an empty config.
    data: Buffer.from(String(number)),
    labels: { [STACK_LABEL]: stack, [ROLLBACK_LABEL]: String(number) },
  };
}

export function begunConfig(stack: string): RecordConfig {
  return {
    name: configName(stack, 'begun'),
    data: Buffer.from(stack),
    labels: { [STACK_LABEL]: stack, [BEGUN_LABEL]: '1' },
  };
}

export function setUpsConfig(stack: string, setUps: readonly SetUp[]): RecordConfig {
  return {
    name: configName(stack, `set-ups.${randomUUID().slice(0, 8)}`),
    ...pack(SET_UPS_LABEL, setUps, { [STACK_LABEL]: stack }),
  };
}

export function hasSetUps({ Spec }: Pick<ApiSwarmFile, 'Spec'>): boolean {
  return Spec.Labels?.[SET_UPS_LABEL] !== undefined;
}

/** A name has at most 64 characters (swarmkit controlapi). */
const LONGEST_STACK = 40;

function configName(stack: string, suffix: string): string {
  if (stack.length <= LONGEST_STACK) return `${stack}.${suffix}`;
  const hash = createHash('sha256').update(stack).digest('hex').slice(0, 8);
  return `${stack.slice(0, LONGEST_STACK - hash.length)}${hash}.${suffix}`;
}

/** True for the configs that hold a history. */
export function isOfHistory({ Spec: { Labels = {} } }: Pick<ApiSwarmFile, 'Spec'>): boolean {
  return [RELEASE_LABEL, ROLLBACK_LABEL, BEGUN_LABEL, SET_UPS_LABEL].some((label) => label in Labels);
}

/** Returns the history of each stack, by its name. */
export function historiesAmong(configs: readonly ApiSwarmFile[]): Map<string, History> {
  const byStack = grouped(configs.filter(isOfHistory), ({ Spec }) => Spec.Labels?.[STACK_LABEL] ?? '');
  return new Map([...byStack].map(([stack, own]) => [stack, historyOf(own)]));
}

/** @param configs the configs of the whole swarm */
export function historyOfStack(stack: string, configs: readonly ApiSwarmFile[]): History {
  return historyOf(configs.filter((config) => isOfHistory(config) && stackOf(config.Spec) === stack));
}

/** @param configs the configs of one stack */
export function historyOf(configs: readonly ApiSwarmFile[]): History {
  const releases = configs.flatMap((config) => releaseIn(config) ?? []).sort((one, other) => other.number - one.number);
  const newestFirst = configs.toSorted((one, other) => other.Version.Index - one.Version.Index);
  const rollbackMark = newestFirst.find(({ Spec }) => Spec.Labels?.[ROLLBACK_LABEL] !== undefined);
  const setUps = newestFirst.find(hasSetUps);
  return {
    releases,
    ...(rollbackMark && { rolledBackTo: Number(rollbackMark.Spec.Labels?.[ROLLBACK_LABEL]) }),
    ...(setUps && { setUps: (unpack(SET_UPS_LABEL, setUps) ?? []) as SetUp[] }),
  };
}

/** Returns undefined for another config, and for a release in a later format. */
export function releaseIn(config: Pick<ApiSwarmFile, 'Spec'>): Release | undefined {
  return unpack(RELEASE_LABEL, config) as Release | undefined;
}

/** Returns the release that should run now. */
export function currentRelease({ releases, rolledBackTo }: History): Release | undefined {
  return releases.find(({ number }) => number === rolledBackTo) ?? releases[0];
}

/**
 * Returns the releases to keep after a deployment, the newest first. A deployment that changes no service adds no
 * release, unless the stack was rolled back.
 */
export function withRelease(history: History, deployed: Omit<Release, 'number' | 'previous'>): Release[] {
  const { releases, rolledBackTo } = history;
  const current = currentRelease(history);
  const isRepeated = current !== undefined && isSame(printsOf(current), printsOf(deployed));
  if (isRepeated && rolledBackTo === undefined) return releases;
  const previous = isRepeated ? current.previous : current?.number;
  const added = { ...deployed, number: (releases[0]?.number ?? 0) + 1, previous };
  // The oldest releases are dropped, but never the previous one, to which a rollback returns.
  const byNeed = releases.toSorted((one, other) => Number(other.number === previous) - Number(one.number === previous));
  return [added, ...releases.filter((release) => byNeed.indexOf(release) < KEPT_RELEASES - 1)];
}

function printsOf({ services }: Pick<Release, 'services'>): Fingerprint {
  return Object.fromEntries(
    services.map((spec) => [spec.Name, fingerprintService(runningOnce(withoutMarks(spec)), {})]),
  );
}

/** Lists the configs and secrets that the services of a release use. */
export function filesOf({ services }: Pick<Release, 'services'>): Pick<SwarmObject, 'kind' | 'name'>[] {
  return services.flatMap(({ TaskTemplate: { ContainerSpec } }) => [
    ...(ContainerSpec?.Configs ?? []).map(({ ConfigName: name }) => ({ kind: 'config' as const, name })),
    ...(ContainerSpec?.Secrets ?? []).map(({ SecretName: name }) => ({ kind: 'secret' as const, name })),
  ]);
}
