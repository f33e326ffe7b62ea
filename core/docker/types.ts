/**
 * Answers and requests of the Docker Engine API, as far as the project uses them, in the API's own spelling.
 * Source: Docker Engine API reference, version 1.45 (docs.docker.com/reference/api/engine).
 */

import type { Healthcheck } from './machine-types';

export type * from './machine-types';

/** Durations in the API are nanoseconds. */
export const NANOSECONDS_PER_SECOND = 1e9;

/** Sent with an update, so that it doesn't overwrite a concurrent change. */
interface ObjectVersion {
  Index: number;
}

export interface SwarmSpec {
  Name?: string;
  Labels?: Record<string, string> | null;
  Orchestration?: { TaskHistoryRetentionLimit?: number };
  Raft?: {
    SnapshotInterval?: number;
    KeepOldSnapshots?: number;
    LogEntriesForSlowFollowers?: number;
    ElectionTick?: number;
    HeartbeatTick?: number;
  };
  Dispatcher?: { HeartbeatPeriod?: number };
  CAConfig?: { NodeCertExpiry?: number; ExternalCAs?: unknown[]; ForceRotate?: number };
  EncryptionConfig?: { AutoLockManagers?: boolean };
  TaskDefaults?: { LogDriver?: LogDriver };
}

export interface ApiSwarm {
  ID: string;
  Version: ObjectVersion;
  CreatedAt: string;
  Spec: SwarmSpec;
  DefaultAddrPool?: string[] | null;
  SubnetSize?: number;
  DataPathPort?: number;
  RootRotationInProgress?: boolean;
  /** Secret: either token is enough to join. */
  JoinTokens: { Worker: string; Manager: string };
}

export interface NodeSpec {
  Name?: string;
  Role: 'manager' | 'worker';
  Availability: 'active' | 'pause' | 'drain';
  Labels?: Record<string, string> | null;
}

export interface ApiNode {
  ID: string;
  Version: ObjectVersion;
  CreatedAt: string;
  Spec: NodeSpec;
  Description: {
    Hostname: string;
    Platform: { Architecture: string; OS: string };
    Engine: { EngineVersion: string };
    Resources?: ApiResources;
  };
  Status: { State: 'unknown' | 'down' | 'ready' | 'disconnected'; Message?: string; Addr: string };
  /** Only on managers. */
  ManagerStatus?: { Leader?: boolean; Reachability: 'unknown' | 'unreachable' | 'reachable'; Addr: string };
}

export interface ApiResources {
  NanoCPUs?: number;
  MemoryBytes?: number;
  GenericResources?: object[];
}

export interface ApiMount {
  Type: string;
  Source?: string;
  Target: string;
  ReadOnly?: boolean;
  BindOptions?: { Propagation?: string };
  VolumeOptions?: {
    Subpath?: string;
    Labels?: Record<string, string>;
    DriverConfig?: { Name?: string; Options?: Record<string, string> };
    [more: string]: unknown;
  };
  TmpfsOptions?: { SizeBytes?: number; Mode?: number; Options?: string[][] };
}

export interface ContainerSpec {
  Image: string;
  Command?: string[];
  Args?: string[];
  Env?: string[];
  Labels?: Record<string, string>;
  Mounts?: ApiMount[];
  Secrets?: { SecretID: string; SecretName: string; File?: { Name?: string } }[];
  Configs?: { ConfigID: string; ConfigName: string; File?: { Name?: string } }[];
  User?: string;
  Hostname?: string;
  /** Lines for /etc/hosts. */
  Hosts?: string[];
  Healthcheck?: Healthcheck;
  Sysctls?: Record<string, string>;
  /** Nanoseconds between the signal to end and the end by force. */
  StopGracePeriod?: number;
  [more: string]: unknown;
}

export interface TaskSpec {
  LogDriver?: LogDriver;
  ContainerSpec?: ContainerSpec;
  Resources?: { Reservations?: ApiResources; Limits?: ApiResources & { Pids?: number }; [more: string]: unknown };
  /** The delay is in nanoseconds. */
  RestartPolicy?: { Condition?: string; Delay?: number; [more: string]: unknown };
  Placement?: {
    Constraints?: string[];
    MaxReplicas?: number;
    Platforms?: { Architecture?: string }[];
    [more: string]: unknown;
  };
  Networks?: { Target: string; Aliases?: string[]; DriverOpts?: Record<string, string> }[];
  ForceUpdate?: number;
  [more: string]: unknown;
}

export interface LogDriver {
  Name?: string;
  Options?: Record<string, string>;
}

export interface ApiServiceMode {
  Replicated?: { Replicas?: number };
  Global?: object;
  ReplicatedJob?: { MaxConcurrent?: number; TotalCompletions?: number };
  GlobalJob?: object;
}

export interface ApiPort {
  Protocol: 'tcp' | 'udp' | 'sctp';
  TargetPort: number;
  PublishedPort?: number;
  PublishMode?: 'ingress' | 'host';
}

export interface UpdateConfig {
  /** Tasks that are replaced at the same time; 0: all. */
  Parallelism?: number;
  /** Nanoseconds between two tasks. */
  Delay?: number;
  /** Nanoseconds for which a new task is watched for failures. */
  Monitor?: number;
  FailureAction?: string;
  /** Share of the replaced tasks that may fail. Default: 0. */
  MaxFailureRatio?: number;
  Order?: string;
  [more: string]: unknown;
}

export interface ServiceSpec {
  Name: string;
  Labels?: Record<string, string>;
  TaskTemplate: TaskSpec;
  Mode: ApiServiceMode;
  UpdateConfig?: UpdateConfig;
  RollbackConfig?: UpdateConfig;
  EndpointSpec?: { Mode?: string; Ports?: ApiPort[] };
}

export interface ApiService {
  ID: string;
  Version: ObjectVersion;
  CreatedAt: string;
  UpdatedAt: string;
  Spec: ServiceSpec;
  PreviousSpec?: ServiceSpec;
  Endpoint?: { Ports?: ApiPort[]; VirtualIPs?: { NetworkID: string }[] };
  UpdateStatus?: { State: string; StartedAt?: string; CompletedAt?: string; Message?: string };
  ServiceStatus?: { RunningTasks: number; DesiredTasks: number; CompletedTasks?: number };
  /** Only on jobs. */
  JobStatus?: { JobIteration: JobIteration };
}

/** Number of a job's run. Every update starts a new one. */
interface JobIteration {
  /** Absent in the first run. */
  Index?: number;
}

export interface ApiTask {
  ID: string;
  CreatedAt: string;
  UpdatedAt: string;
  ServiceID: string;
  /** Absent until the task is assigned to a node. */
  NodeID?: string;
  /** Replica number, from 1; absent for global services. For jobs, from 0, which is absent too. */
  Slot?: number;
  /** The run that the task belongs to; only for jobs. */
  JobIteration?: JobIteration;
  Spec: TaskSpec;
  DesiredState: string;
  /** Absent until it has its addresses. */
  NetworksAttachments?: { Network: { ID: string; Spec?: { Ingress?: boolean } }; Addresses?: string[] }[];
  Status: {
    Timestamp: string;
    State: string;
    Message?: string;
    Err?: string;
    ContainerStatus?: { ContainerID?: string; ExitCode?: number };
  };
}

export interface ApiNetwork {
  Id: string;
  Name: string;
  Driver: string;
  Scope: 'swarm' | 'local' | 'global';
  Attachable: boolean;
  Internal?: boolean;
  Ingress: boolean;
  Labels: Record<string, string> | null;
  Options: Record<string, string> | null;
  EnableIPv6?: boolean;
  IPAM?: { Driver?: string; Config?: { Subnet?: string; IPRange?: string; Gateway?: string }[] | null };
  /** The nodes in an overlay network, if the engine that was asked is one of them. Lists of networks leave it out. */
  Peers?: { IP: string }[] | null;
}

/** A registry's information about an image. */
export interface ApiDistribution {
  Descriptor: { digest: string };
  Platforms?: { architecture: string; os: string }[] | null;
}

/** A config or a secret. Only configs include their data. */
export interface ApiSwarmFile {
  ID: string;
  Version: ObjectVersion;
  CreatedAt: string;
  UpdatedAt?: string;
  Spec: { Name: string; Labels?: Record<string, string>; /** Base64. */ Data?: string; Templating?: { Name?: string } };
}

export interface ApiEvent {
  Type: string;
  Action: string;
  Actor: { ID: string; Attributes: Record<string, string> };
  scope: 'local' | 'swarm';
  timeNano: number;
}

/**
 * Filters of a list, `{ label: ['com.docker.stack.namespace=home'] }`. Keys are ANDed. Values of one key are ORed,
 * except those of `label`, which all have to match.
 */
export type ApiFilter = Record<string, string[]>;
