import { honoured, refused, type SupportTable } from '.';

/** The keys of `deploy` of a service. */
export const DEPLOY_KEYS: SupportTable = {
  mode: 'honoured',
  replicas: 'honoured',
  endpoint_mode: 'honoured',
  labels: 'honoured',
  placement: 'honoured',
  resources: 'honoured',
  update_config: 'honoured',
  rollback_config: 'honoured',
  restart_policy: 'honoured',
};

export const PLACEMENT_KEYS: SupportTable = {
  constraints: 'honoured',
  preferences: 'honoured',
  max_replicas_per_node: 'honoured',
};
export const PREFERENCE_KEYS: SupportTable = { spread: 'honoured' };

export const RESOURCES_KEYS: SupportTable = { limits: 'honoured', reservations: 'honoured' };
export const LIMITS_KEYS: SupportTable = { cpus: 'honoured', memory: 'honoured', pids: 'honoured' };
export const RESERVATIONS_KEYS: SupportTable = {
  cpus: 'honoured',
  memory: 'honoured',
  generic_resources: honoured('the engines must offer them: node-generic-resources in daemon.json'),
  devices: refused('swarm ignores it; use generic_resources'),
};
export const GENERIC_RESOURCE_KEYS: SupportTable = { discrete_resource_spec: 'honoured' };
export const DISCRETE_RESOURCE_KEYS: SupportTable = { kind: 'honoured', value: 'honoured' };

/** The keys of `update_config` and `rollback_config`. */
export const UPDATE_KEYS: SupportTable = {
  parallelism: 'honoured',
  delay: 'honoured',
  failure_action: 'honoured',
  monitor: 'honoured',
  max_failure_ratio: 'honoured',
  order: 'honoured',
};
export const RESTART_KEYS: SupportTable = {
  condition: honoured('also the values of `restart`, as in docker compose'),
  delay: 'honoured',
  max_attempts: 'honoured',
  window: 'honoured',
};

/** Keys of a service that set the same as a key in `deploy`. */
export const OLDER_KEYS: readonly { older: string; inDeploy: readonly string[] }[] = [
  { older: 'restart', inDeploy: ['restart_policy'] },
  { older: 'scale', inDeploy: ['replicas'] },
  { older: 'cpus', inDeploy: ['resources', 'limits', 'cpus'] },
  { older: 'cpu_quota', inDeploy: ['resources', 'limits', 'cpus'] },
  { older: 'cpu_period', inDeploy: ['resources', 'limits', 'cpus'] },
  { older: 'mem_limit', inDeploy: ['resources', 'limits', 'memory'] },
  { older: 'pids_limit', inDeploy: ['resources', 'limits', 'pids'] },
  { older: 'mem_reservation', inDeploy: ['resources', 'reservations', 'memory'] },
];
