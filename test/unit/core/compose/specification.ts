/**
 * The names of all keys that the Compose specification has (its schema, June 2026), by place. Not listed is what is in
 * keys that are refused or warned of as a whole, such as `develop`.
 */
const UPDATE = 'parallelism delay failure_action monitor max_failure_ratio order';
const FILE_REFERENCE = 'source target uid gid mode';

export const SPECIFICATION: Readonly<Record<string, string>> = {
  '': 'version name include services models networks volumes secrets configs',
  'include[]': 'path project_directory env_file',
  'services.<name>':
    'annotations attach blkio_config build cap_add cap_drop cgroup cgroup_parent command configs container_name ' +
    'cpu_count cpu_percent cpu_period cpu_quota cpu_rt_period cpu_rt_runtime cpu_shares cpus cpuset credential_spec ' +
    'depends_on deploy develop device_cgroup_rules devices dns dns_opt dns_search domainname entrypoint env_file ' +
    'environment expose extends external_links extra_hosts gpus group_add healthcheck hostname image init ipc ' +
    'isolation label_file labels links logging mac_address mem_limit mem_reservation mem_swappiness memswap_limit ' +
    'models network_mode networks oom_kill_disable oom_score_adj pid pids_limit platform ports post_start pre_stop ' +
    'privileged profiles provider pull_policy pull_refresh_after read_only restart runtime scale secrets security_opt ' +
    'shm_size stdin_open stop_grace_period stop_signal storage_opt sysctls tmpfs tty ulimits use_api_socket user ' +
    'userns_mode uts volumes volumes_from working_dir',
  'services.<name>.build':
    'context dockerfile dockerfile_inline entitlements args ssh labels cache_from cache_to no_cache no_cache_filter ' +
    'additional_contexts network provenance sbom pull target shm_size extra_hosts isolation privileged secrets tags ' +
    'ulimits platforms',
  'services.<name>.depends_on.<name>': 'condition restart required',
  'services.<name>.deploy':
    'mode endpoint_mode replicas labels rollback_config update_config resources restart_policy placement',
  'services.<name>.deploy.placement': 'constraints preferences max_replicas_per_node',
  'services.<name>.deploy.placement.preferences[]': 'spread',
  'services.<name>.deploy.resources': 'limits reservations',
  'services.<name>.deploy.resources.limits': 'cpus memory pids',
  'services.<name>.deploy.resources.reservations': 'cpus memory generic_resources devices',
  'services.<name>.deploy.resources.reservations.generic_resources[]': 'discrete_resource_spec',
  'services.<name>.deploy.resources.reservations.generic_resources[].discrete_resource_spec': 'kind value',
  'services.<name>.deploy.restart_policy': 'condition delay max_attempts window',
  'services.<name>.deploy.rollback_config': UPDATE,
  'services.<name>.deploy.update_config': UPDATE,
  'services.<name>.env_file[]': 'path required format',
  'services.<name>.extends': 'service file',
  'services.<name>.healthcheck': 'disable interval retries test timeout start_period start_interval',
  'services.<name>.logging': 'driver options',
  'services.<name>.networks.<name>':
    'aliases interface_name ipv4_address ipv6_address link_local_ips mac_address driver_opts priority gw_priority',
  'services.<name>.ports[]': 'name mode host_ip target published protocol app_protocol',
  'services.<name>.ulimits.<name>': 'hard soft',
  'services.<name>.volumes[]': 'type source target read_only consistency bind volume tmpfs image',
  'services.<name>.volumes[].bind': 'propagation create_host_path recursive selinux',
  'services.<name>.volumes[].tmpfs': 'size mode',
  'services.<name>.volumes[].volume': 'labels nocopy subpath',
  'services.<name>.configs[]': FILE_REFERENCE,
  'services.<name>.secrets[]': FILE_REFERENCE,
  'services.<name>.build.secrets[]': FILE_REFERENCE,
  'networks.<name>': 'name driver driver_opts ipam external internal enable_ipv4 enable_ipv6 attachable labels',
  'networks.<name>.external': 'name',
  'networks.<name>.ipam': 'driver config options',
  'networks.<name>.ipam.config[]': 'subnet ip_range gateway aux_addresses',
  'volumes.<name>': 'name driver driver_opts external labels',
  'volumes.<name>.external': 'name',
  'configs.<name>': 'name content environment file external labels template_driver',
  'configs.<name>.external': 'name',
  'secrets.<name>': 'name environment file external labels driver driver_opts template_driver',
  'secrets.<name>.external': 'name',
};
