/**
 * Types of a compose file for swarm, for programs. They include the short and long syntax, but no keys that are
 * refused.
 */
import type { DependencyCondition } from './model';

type Text = string | number | boolean;
/** `{A: '1'}` or `['A=1']`. */
type Pairs = Record<string, Text | null> | string[];
type Texts = string | string[];
/** Text such as `10s` or `1m30s`. */
type Duration = string;
/** Bytes, or text such as `512m`. */
type Bytes = number | string;
/** Extension keys, for example for YAML anchors. */
type Free = Partial<Record<`x-${string}`, unknown>>;

export interface ComposeSpecification extends Free {
  version?: string;
  /** Paths relative to the program's folder. */
  include?: (string | IncludeSpecification)[];
  services: Record<string, ServiceSpecification>;
  networks?: Record<string, NetworkSpecification | null>;
  volumes?: Record<string, VolumeSpecification | null>;
  configs?: Record<string, ConfigSpecification | null>;
  secrets?: Record<string, SecretSpecification | null>;
}

export interface IncludeSpecification {
  path: Texts;
  project_directory?: string;
  env_file?: Texts;
}

export interface ServiceSpecification extends Free {
  extends?: string | { service: string; file?: string };
  profiles?: string[];
  image?: string;
  command?: Texts;
  entrypoint?: Texts;
  environment?: Pairs;
  /** Paths relative to the program's folder. */
  env_file?: string | (string | EnvFileSpecification)[];
  labels?: Pairs;
  depends_on?: string[] | Record<string, { condition?: DependencyCondition; required?: boolean }>;
  deploy?: DeploySpecification;
  ports?: (Text | PortSpecification)[];
  networks?: string[] | Record<string, { aliases?: string[]; driver_opts?: Record<string, Text> } | null>;
  volumes?: (string | MountSpecification)[];
  configs?: (string | FileReferenceSpecification)[];
  secrets?: (string | FileReferenceSpecification)[];
  healthcheck?: HealthcheckSpecification;
  logging?: { driver?: string; options?: Record<string, Text> };
  hostname?: string;
  user?: Text;
  working_dir?: string;
  stop_grace_period?: Duration;
  stop_signal?: string;
  init?: boolean;
  read_only?: boolean;
  tty?: boolean;
  stdin_open?: boolean;
  /** Docker 27.0 and later. */
  oom_score_adj?: number;
  dns?: Texts;
  dns_search?: Texts;
  extra_hosts?: string[] | Record<string, string>;
  cap_add?: string[];
  cap_drop?: string[];
  sysctls?: Pairs;
  ulimits?: Record<string, number | { soft: number; hard: number }>;
  /** Only used in compose files. A program builds the image itself and sets `image`. */
  build?: string | BuildSpecification;
  restart?: string;
  scale?: number;
  tmpfs?: Texts;
  shm_size?: Bytes;
  container_name?: string;
  cpus?: Text;
  cpu_quota?: number;
  cpu_period?: number;
  mem_limit?: Bytes;
  mem_reservation?: Bytes;
  /** Docker 29.0 and later. */
  memswap_limit?: Bytes;
  pids_limit?: number;
  platform?: string;
  network_mode?: 'host';
  security_opt?: string[];
  group_add?: Text[];
  dns_opt?: Texts;
  expose?: Text[];
  links?: string[];
}

export interface BuildSpecification {
  context?: string;
  dockerfile?: string;
  args?: Pairs;
  target?: string;
  network?: string;
  extra_hosts?: string[] | Record<string, string>;
}

export interface EnvFileSpecification {
  path: string;
  /** Default: true. */
  required?: boolean;
  format?: 'raw';
}

export interface DeploySpecification extends Free {
  mode?: 'replicated' | 'global' | 'replicated-job' | 'global-job';
  replicas?: number;
  endpoint_mode?: 'vip' | 'dnsrr';
  labels?: Pairs;
  placement?: { constraints?: string[]; preferences?: { spread: string }[]; max_replicas_per_node?: number };
  resources?: {
    limits?: { cpus?: Text; memory?: Bytes; pids?: number };
    reservations?: {
      cpus?: Text;
      memory?: Bytes;
      generic_resources?: { discrete_resource_spec: { kind: string; value: number } }[];
    };
  };
  update_config?: UpdateSpecification;
  rollback_config?: UpdateSpecification;
  restart_policy?: {
    condition?: 'none' | 'on-failure' | 'any';
    delay?: Duration;
    max_attempts?: number;
    window?: Duration;
  };
}

export interface UpdateSpecification {
  parallelism?: number;
  delay?: Duration;
  failure_action?: 'continue' | 'pause' | 'rollback';
  monitor?: Duration;
  max_failure_ratio?: number;
  order?: 'start-first' | 'stop-first';
}

export interface PortSpecification {
  target: number;
  published?: Text;
  protocol?: 'tcp' | 'udp' | 'sctp';
  mode?: 'ingress' | 'host';
  name?: string;
  app_protocol?: string;
}

export interface MountSpecification {
  type: 'bind' | 'volume' | 'tmpfs';
  source?: string;
  target: string;
  read_only?: boolean;
  bind?: { propagation?: string };
  volume?: { nocopy?: boolean; subpath?: string };
  tmpfs?: { size?: Bytes; mode?: number };
  consistency?: string;
}

export interface FileReferenceSpecification {
  source: string;
  target?: string;
  uid?: string;
  gid?: string;
  /** Such as 0o440. */
  mode?: number;
}

export interface HealthcheckSpecification {
  test?: Texts;
  interval?: Duration;
  timeout?: Duration;
  retries?: number;
  start_period?: Duration;
  start_interval?: Duration;
  disable?: boolean;
}

export interface NetworkSpecification extends Free {
  name?: string;
  external?: boolean;
  driver?: string;
  driver_opts?: Record<string, Text>;
  attachable?: boolean;
  internal?: boolean;
  labels?: Pairs;
  ipam?: { driver?: string; config?: { subnet?: string }[] };
}

export interface VolumeSpecification extends Free {
  name?: string;
  external?: boolean;
  driver?: string;
  driver_opts?: Record<string, Text>;
  labels?: Pairs;
}

export interface ConfigSpecification extends Free {
  name?: string;
  external?: boolean;
  file?: string;
  content?: string;
  template_driver?: 'golang';
  labels?: Pairs;
}

/** Without `file`, the content is passed separately. */
export interface SecretSpecification extends Free {
  name?: string;
  external?: boolean;
  file?: string;
  template_driver?: 'golang';
  labels?: Pairs;
}
