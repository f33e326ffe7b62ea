/**
 * Records the guests of a swarm, and finds out to whom a name belongs. A guest is an environment that deploys to the
 * swarm of another environment, the owner. Both are named `project/environment`.
 *
 * Each stack, and each host name of a site, belongs to one environment, which this file calls its "holder". The swarm
 * shows that in two ways: a guest's services have a label, and each of its applications has a record in a config.
 */
import { STACK_LABEL } from '../compose/objects';
import type { ApiMount, ApiService, ApiSwarmFile, ServiceSpec } from '../docker/types';
import { servedNames } from '../https/route-labels';
import { isHttpsStack } from '../https/sites';
import { grouped } from '../records';
import { pack, type RecordConfig, unpack } from './record-configs';
import { stackOf } from './specs';

/** Label of a guest's services, and of its record of failures. Its value is the guest's name. The owner's have none. */
export const GUEST_LABEL = 'pulumi-swarm.guest';

/**
 * Label of a temporary guest's services, and of the volumes that these create (data/volume-holders.ts). Its value is the
 * guest's name.
 */
export const CREATOR_LABEL = 'pulumi-swarm.created-by';

/** Label of a config with a {@link GuestRecord}; its value is the version of the format. */
export const GUEST_RECORD_LABEL = 'pulumi-swarm.application';

/** The keys of the owner's environment file that a guest may depend on. */
export type OwnerKey = 'guests' | 'https' | 'backup';

/** The names that only one environment in a swarm can use. */
export interface HeldNames {
  stacks: readonly string[];
  hostNames: readonly string[];
}

/** An application of a guest, as its last `up` has declared it. */
export interface GuestRecord extends HeldNames {
  guest: string;
  /** Name of the application in the guest's program. */
  application: string;
  /** True if its volumes and images are deleted with it. */
  isTemporary: boolean;
  /**
   * True if its volumes get {@link CREATOR_LABEL}. A temporary guest that 0.6.0 has deployed does without, as a new label
   * in a mount would restart its tasks. For that guest, a volume with the label of one of its stacks is its own.
   */
  labelsVolumes?: true;
  needs: readonly OwnerKey[];
  /** The stacks that it has declared earlier, whose volumes may still be there. */
  formerStacks: readonly string[];
  /** Repositories of the images that it has ever had built on the nodes. */
  repositories: readonly string[];
}

export function guestOf({ Labels }: Pick<ServiceSpec, 'Labels'>): string | undefined {
  return Labels?.[GUEST_LABEL];
}

/** @param guest undefined for the owner */
export function withGuestLabel(spec: ServiceSpec, guest: string | undefined): ServiceSpec {
  return guest === undefined ? spec : { ...spec, Labels: { ...spec.Labels, [GUEST_LABEL]: guest } };
}

/**
 * Labels a temporary guest's service, and its mounts of the stack's volumes. Docker only gives the labels of a mount to
 * a volume that it creates for that mount. Any other service is returned as it is.
 * @param configs the swarm's, with the records of its guests
 */
export function withCreatorLabels(spec: ServiceSpec, configs: readonly ApiSwarmFile[]): ServiceSpec {
  const [guest, stack = ''] = [guestOf(spec), stackOf(spec)];
  const { ContainerSpec } = spec.TaskTemplate;
  if (guest === undefined || !ContainerSpec) return spec;
  const record = guestRecordsAmong(configs).find((one) => one.guest === guest && one.stacks.includes(stack));
  if (!record?.labelsVolumes) return spec;
  const creator = { [CREATOR_LABEL]: guest };
  const withLabel = (mount: ApiMount): ApiMount => {
    const { Source, VolumeOptions } = mount;
    if (!Source?.startsWith(`${stack}_`)) return mount;
    return { ...mount, VolumeOptions: { ...VolumeOptions, Labels: { ...VolumeOptions?.Labels, ...creator } } };
  };
  const Mounts = ContainerSpec.Mounts?.map(withLabel);
  return {
    ...spec,
    Labels: { ...spec.Labels, ...creator },
    TaskTemplate: { ...spec.TaskTemplate, ContainerSpec: { ...ContainerSpec, Mounts } },
  };
}

/** Returns the labels of a volume that is created for a service, and isn't in its compose file. */
export function volumeLabelsOf(spec: ServiceSpec): Record<string, string> {
  const creator = spec.Labels?.[CREATOR_LABEL];
  return { [STACK_LABEL]: stackOf(spec) ?? '', ...(creator !== undefined && { [CREATOR_LABEL]: creator }) };
}

export function stacksEverOf({ stacks, formerStacks }: GuestRecord): string[] {
  return [...stacks, ...formerStacks];
}

/** @param id makes the name unique, as a config can't be changed */
export function guestConfig(record: GuestRecord, id: string): RecordConfig {
  return { name: `${GUEST_RECORD_LABEL}.${id}`, ...pack(GUEST_RECORD_LABEL, record) };
}

/** Returns undefined for another config, and for a later format. */
export function guestRecordIn(config: Pick<ApiSwarmFile, 'Spec'>): GuestRecord | undefined {
  return unpack(GUEST_RECORD_LABEL, config) as GuestRecord | undefined;
}

type Identity = Pick<GuestRecord, 'guest' | 'application'>;

export function isSameApplication(one: Identity, other: Identity): boolean {
  return one.guest === other.guest && one.application === other.application;
}

/** Returns the newest record of each application. */
export function guestRecordsAmong(configs: readonly ApiSwarmFile[]): GuestRecord[] {
  const newestFirst = configs.toSorted((one, other) => other.Version.Index - one.Version.Index);
  const records = newestFirst.flatMap((config) => guestRecordIn(config) ?? []);
  return [...grouped(records, ({ guest, application }) => `${guest} ${application}`).values()].map(([first]) => first);
}

/** Lists the names of the guests, each once. */
export function guestNames(records: readonly GuestRecord[]): string[] {
  return [...new Set(records.map(({ guest }) => guest))].sort();
}

/**
 * Returns the record to store for a new declaration. It remembers the stacks and image repositories of the earlier
 * record, as their volumes and images may still be on the nodes.
 */
export function nextGuestRecord(declared: Omit<GuestRecord, 'formerStacks'>, earlier?: GuestRecord): GuestRecord {
  // A guest that becomes temporary forgets its former stacks, so that their volumes aren't deleted with it.
  const becomesTemporary = declared.isTemporary && !earlier?.isTemporary;
  const past = becomesTemporary ? undefined : earlier;
  // A temporary guest labels its volumes from its first run on, or never.
  const labelsVolumes = declared.isTemporary && (past ? past.labelsVolumes : true);
  const pastStacks = new Set([...(past?.stacks ?? []), ...(past?.formerStacks ?? [])]);
  return {
    ...declared,
    ...(labelsVolumes && { labelsVolumes }),
    formerStacks: [...pastStacks].filter((stack) => !declared.stacks.includes(stack)).sort(),
    repositories: [...new Set([...declared.repositories, ...(earlier?.repositories ?? [])])].sort(),
  };
}

/**
 * Tells to whom the stacks and host names of a swarm belong. A name belongs to the environments whose services use it.
 * If no service uses it, as after a failed first release, it belongs to the guest whose record declares it.
 */
export class Holders {
  private readonly running = { stacks: new Map<string, string[]>(), hostNames: new Map<string, string[]>() };

  constructor(
    readonly owner: string,
    readonly records: readonly GuestRecord[],
    services: readonly Pick<ApiService, 'Spec'>[],
  ) {
    const add = (kind: keyof HeldNames, name: string, holder: string): void => {
      this.running[kind].set(name, [...(this.running[kind].get(name) ?? []), holder]);
    };
    for (const { Spec } of services) {
      const [stack, holder] = [stackOf(Spec), guestOf(Spec) ?? owner];
      if (stack !== undefined) add('stacks', stack, holder);
      // Host names are in the labels of the stacks that are generated for the sites, such as `https--shop`.
      if (!isHttpsStack(stack)) continue;
      for (const { name } of servedNames(Spec.TaskTemplate.ContainerSpec?.Labels ?? {})) add('hostNames', name, holder);
    }
  }

  /** Returns the holder of a name; undefined if it is free, or if one of `allowed` holds it. */
  otherHolder(kind: keyof HeldNames, name: string, allowed: readonly string[]): string | undefined {
    const declaring = this.records.filter((record) => record[kind].includes(name)).map(({ guest }) => guest);
    const holders = this.running[kind].get(name) ?? declaring;
    return holders.some((holder) => allowed.includes(holder)) ? undefined : holders[0];
  }

  /** Lists the names among `wanted` that somebody else holds. */
  conflicts(wanted: HeldNames, allowed: readonly string[]): HolderConflict[] {
    const conflicts: HolderConflict[] = [];
    for (const kind of ['stacks', 'hostNames'] as const) {
      for (const name of wanted[kind]) {
        const holder = this.otherHolder(kind, name, allowed);
        if (holder !== undefined) conflicts.push({ kind, name, holder });
      }
    }
    return conflicts;
  }

  /**
   * True if one of these stacks belongs to `holder`. A run may only take host names from a holder together with a
   * stack, as the holder's routes stay in the proxies.
   */
  holdsAny(holder: string, stacks: readonly string[]): boolean {
    return stacks.some((stack) => this.otherHolder('stacks', stack, []) === holder);
  }
}

/** A name that a run wants, and the other environment to which it belongs. */
export interface HolderConflict {
  kind: keyof HeldNames;
  name: string;
  holder: string;
}
