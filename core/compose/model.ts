/** A duration in docker's format, such as `1m30s`; see units.ts. */
type Duration = string;

/** A compose file as swarm runs it: short syntax expanded, values typed, lists sorted where order doesn't matter. */
export interface StackModel {
  services: Record<string, ServiceModel>;
  networks: Record<string, NetworkModel>;
  volumes: Record<string, VolumeModel>;
  configs: Record<string, FileObjectModel>;
  secrets: Record<string, FileObjectModel>;
}

/** A service. It has the compose file's own keys, so that a path in the model is also a path in the file. */
export interface ServiceModel {
  image: string;
  /** Such as `linux/arm64`. The constraints of `deploy` have one for it. */
  platform?: string;
  command?: string[];
  entrypoint?: string[];
  environment: Record<string, string>;
  labels: Record<string, string>;
  deploy: DeployModel;
  ports: PortModel[];
  networks: Record<string, { aliases: string[]; driver_opts?: Record<string, string> }>;
  volumes: MountModel[];
  configs: FileReferenceModel[];
  secrets: FileReferenceModel[];
  healthcheck?: HealthcheckModel;
  logging?: { driver?: string; options: Record<string, string> };
  hostname?: string;
  user?: string;
  working_dir?: string;
  stop_grace_period?: Duration;
  stop_signal?: string;
  init?: boolean;
  read_only?: boolean;
  tty?: boolean;
  stdin_open?: boolean;
  oom_score_adj?: number;
  dns: string[];
  dns_search: string[];
  dns_opt?: string[];
  group_add?: string[];
  security_opt?: SecurityModel;
  extra_hosts: string[];
  cap_add: string[];
  cap_drop: string[];
  sysctls: Record<string, string>;
  ulimits: Record<string, { soft: number; hard: number }>;
  /** When a job runs, as in a crontab, and in which time zone. Only overrides set them. */
  schedule?: string;
  timeZone?: string;
  /** Services that must be started before; absent if there are none. */
  depends_on?: Record<string, { condition: DependencyCondition; required?: false }>;
}

/**
 * The condition for a dependency. All three mean the same here, that the other service has converged: swarm only counts
 * a task as running when it is healthy, and a job converges when it has completed.
 */
export type DependencyCondition = 'service_started' | 'service_healthy' | 'service_completed_successfully';

/** The modes of a service; jobs run to completion. */
export type ServiceMode = 'replicated' | 'global' | 'replicated-job' | 'global-job';

export interface DeployModel {
  mode: ServiceMode;
  /** Absent in the global modes. */
  replicas?: number;
  endpoint_mode: 'vip' | 'dnsrr';
  labels: Record<string, string>;
  placement: { constraints: string[]; preferences: { spread: string }[]; max_replicas_per_node?: number };
  resources: { limits: ResourceModel; reservations: ResourceModel };
  update_config?: UpdateModel;
  rollback_config?: UpdateModel;
  restart_policy?: {
    condition?: 'none' | 'on-failure' | 'any';
    delay?: Duration;
    max_attempts?: number;
    window?: Duration;
  };
}

/** `cpus`: a fraction of a processor, as text; `memory`: bytes. */
export interface ResourceModel {
  cpus?: string;
  memory?: number;
  /** Bytes of swap in addition to `memory`; -1 for no limit. */
  swap?: number;
  pids?: number;
  generic_resources?: { kind: string; value: number }[];
}

export interface UpdateModel {
  parallelism?: number;
  delay?: Duration;
  failure_action?: 'continue' | 'pause' | 'rollback';
  monitor?: Duration;
  max_failure_ratio?: number;
  order?: 'start-first' | 'stop-first';
}

/** A published port. Without `published`, swarm assigns a port from 30000 upwards. */
export interface PortModel {
  target: number;
  published?: number;
  protocol: 'tcp' | 'udp' | 'sctp';
  mode: 'ingress' | 'host';
  /** True for a port on a loopback address. Swarm publishes it on all addresses, so port filters have to close it. */
  loopback?: true;
}

export interface MountModel {
  type: 'bind' | 'volume' | 'tmpfs';
  /** Absent for tmpfs and for anonymous volumes. */
  source?: string;
  target: string;
  read_only: boolean;
  bind?: { propagation: string };
  volume?: { nocopy?: true; subpath?: string };
  tmpfs?: TmpfsModel;
}

export interface TmpfsModel {
  /** In bytes. */
  size?: number;
  /** File mode of the folder. */
  mode?: number;
  /** True if programs in it can be run. */
  exec?: true;
}

/** What `security_opt` changes of Docker's defaults. */
export interface SecurityModel {
  no_new_privileges?: true;
  seccomp?: 'unconfined';
  apparmor?: 'unconfined';
  /** For SELinux. */
  label?: { disable?: true; user?: string; role?: string; type?: string; level?: string };
}

/** A config or secret mounted in a container; `mode` is a file mode. */
export interface FileReferenceModel {
  source: string;
  target: string;
  uid: string;
  gid: string;
  mode: number;
}

export interface HealthcheckModel {
  test?: string[];
  interval?: Duration;
  timeout?: Duration;
  retries?: number;
  start_period?: Duration;
  start_interval?: Duration;
  disable?: boolean;
}

export interface NetworkModel {
  /** The name in the swarm, if the file sets one. */
  name?: string;
  external: boolean;
  driver?: string;
  driver_opts: Record<string, string>;
  attachable: boolean;
  internal: boolean;
  labels: Record<string, string>;
  ipam?: { driver?: string; config: { subnet: string }[] };
}

export interface VolumeModel {
  name?: string;
  external: boolean;
  driver?: string;
  driver_opts: Record<string, string>;
  labels: Record<string, string>;
}

/**
 * A config or secret. Its content is in `content`, in the file `file`, or provided by the environment under the same
 * key.
 */
export interface FileObjectModel {
  name?: string;
  external: boolean;
  /** Relative to the compose file. */
  file?: string;
  content?: string;
  /** If set, swarm expands the content as a template for each task, such as `{{ .Node.Hostname }}`. */
  template_driver?: 'golang';
  labels: Record<string, string>;
}
