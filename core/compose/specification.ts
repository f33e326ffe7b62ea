/**
 * The TypeScript types for a program that passes a compose file as an object. They are derived from the tables in
 * support/, by which files are checked: the entry `replicas: honoured<number>()` becomes `replicas?: number`. Keys that
 * the tables refuse have no type, and are left out.
 */
import type { INCLUDE_KEYS, TOP_KEYS } from './support';
import type { BUILD_KEYS, BUILD_SECRET_KEYS } from './support/build';
import type {
  DEPLOY_KEYS,
  DISCRETE_RESOURCE_KEYS,
  GENERIC_RESOURCE_KEYS,
  LIMITS_KEYS,
  PLACEMENT_KEYS,
  PREFERENCE_KEYS,
  RESERVATIONS_KEYS,
  RESOURCES_KEYS,
  RESTART_KEYS,
  UPDATE_KEYS,
} from './support/deploy';
import type {
  CONFIG_KEYS,
  EXTERNAL_KEYS,
  IPAM_KEYS,
  IPAM_POOL_KEYS,
  NETWORK_KEYS,
  SECRET_KEYS,
  VOLUME_KEYS,
} from './support/objects';
import type {
  BIND_KEYS,
  DEPENDS_ON_KEYS,
  ENV_FILE_KEYS,
  EXTENDS_KEYS,
  FILE_REFERENCE_KEYS,
  HEALTHCHECK_KEYS,
  LOGGING_KEYS,
  MOUNT_KEYS,
  PORT_KEYS,
  SERVICE_NETWORK_KEYS,
  TMPFS_KEYS,
  ULIMIT_KEYS,
  VOLUME_OPTION_KEYS,
} from './support/parts';
import type { SERVICE_KEYS } from './support/service';

export type Text = string | number | boolean;
/** `{A: '1'}` or `['A=1']`. */
export type Pairs = Record<string, Text | null> | string[];
export type Texts = string | string[];
/** Text such as `10s` or `1m30s`. */
export type Duration = string;
/** Bytes, or text such as `512m`. */
export type Bytes = number | string;
/** Extension keys, which every mapping may have. */
type Free = Partial<Record<`x-${string}`, unknown>>;

/** The type of each key of a table that has one. */
type Values<Table> = {
  [Key in keyof Table as 'value' extends keyof Table[Key] ? Key : never]: Exclude<
    Table[Key]['value' & keyof Table[Key]],
    undefined
  >;
};

/** The mapping that a table describes. Its keys are optional, except those in `Needed`. */
type Keys<Table, Needed extends keyof Values<Table> = never> = Partial<Omit<Values<Table>, Needed>> &
  Pick<Values<Table>, Needed>;

// Interfaces, so that the compiler's messages show these names.
export interface ComposeSpecification extends Keys<typeof TOP_KEYS, 'services'>, Free {}
export interface Include extends Keys<typeof INCLUDE_KEYS, 'path'>, Free {}
export interface Service extends Keys<typeof SERVICE_KEYS>, Free {}
export interface Build extends Keys<typeof BUILD_KEYS>, Free {}
export interface BuildSecret extends Keys<typeof BUILD_SECRET_KEYS, 'source'>, Free {}
export interface Deploy extends Keys<typeof DEPLOY_KEYS>, Free {}
export interface Placement extends Keys<typeof PLACEMENT_KEYS>, Free {}
export interface Preference extends Keys<typeof PREFERENCE_KEYS, 'spread'>, Free {}
export interface Resources extends Keys<typeof RESOURCES_KEYS>, Free {}
export interface Limits extends Keys<typeof LIMITS_KEYS>, Free {}
export interface Reservations extends Keys<typeof RESERVATIONS_KEYS>, Free {}
export interface GenericResource extends Keys<typeof GENERIC_RESOURCE_KEYS, 'discrete_resource_spec'>, Free {}
export interface DiscreteResource extends Keys<typeof DISCRETE_RESOURCE_KEYS, 'kind' | 'value'>, Free {}
export interface Update extends Keys<typeof UPDATE_KEYS>, Free {}
export interface Restart extends Keys<typeof RESTART_KEYS>, Free {}
export interface Healthcheck extends Keys<typeof HEALTHCHECK_KEYS>, Free {}
export interface Logging extends Keys<typeof LOGGING_KEYS>, Free {}
export interface Ulimit extends Keys<typeof ULIMIT_KEYS, 'soft' | 'hard'>, Free {}
export interface Port extends Keys<typeof PORT_KEYS, 'target'>, Free {}
export interface Mount extends Keys<typeof MOUNT_KEYS, 'type' | 'target'>, Free {}
export interface Bind extends Keys<typeof BIND_KEYS>, Free {}
export interface VolumeOption extends Keys<typeof VOLUME_OPTION_KEYS>, Free {}
export interface Tmpfs extends Keys<typeof TMPFS_KEYS>, Free {}
export interface ServiceNetwork extends Keys<typeof SERVICE_NETWORK_KEYS>, Free {}
export interface Extends extends Keys<typeof EXTENDS_KEYS, 'service'>, Free {}
export interface EnvFile extends Keys<typeof ENV_FILE_KEYS, 'path'>, Free {}
export interface FileReference extends Keys<typeof FILE_REFERENCE_KEYS, 'source'>, Free {}
export interface Dependency extends Keys<typeof DEPENDS_ON_KEYS>, Free {}
export interface External extends Keys<typeof EXTERNAL_KEYS>, Free {}
export interface Network extends Keys<typeof NETWORK_KEYS>, Free {}
export interface Ipam extends Keys<typeof IPAM_KEYS>, Free {}
export interface IpamPool extends Keys<typeof IPAM_POOL_KEYS>, Free {}
export interface Volume extends Keys<typeof VOLUME_KEYS>, Free {}
export interface Config extends Keys<typeof CONFIG_KEYS>, Free {}
export interface Secret extends Keys<typeof SECRET_KEYS>, Free {}
