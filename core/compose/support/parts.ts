import { honoured, refused, translated, warned, type SupportTable } from '.';

// The keys of lists and mappings in a service, by the key of the service.

export const HEALTHCHECK_KEYS: SupportTable = {
  test: 'honoured',
  interval: 'honoured',
  timeout: 'honoured',
  retries: 'honoured',
  start_period: 'honoured',
  start_interval: 'honoured',
  disable: 'honoured',
};
export const LOGGING_KEYS: SupportTable = { driver: 'honoured', options: 'honoured' };
export const ULIMIT_KEYS: SupportTable = { soft: 'honoured', hard: 'honoured' };

export const PORT_KEYS: SupportTable = {
  target: 'honoured',
  published: honoured('one port; for a range, use the short syntax'),
  protocol: 'honoured',
  mode: 'honoured',
  name: warned('only describes the port; swarm does not store it'),
  app_protocol: warned('only for platforms other than Docker'),
  host_ip: honoured('all addresses, or a loopback address: the port then only answers on the nodes themselves'),
};

export const MOUNT_KEYS: SupportTable = {
  type: honoured('bind, volume or tmpfs'),
  source: honoured('for a bind mount: an absolute path must exist on every node that the service can run on'),
  target: 'honoured',
  read_only: 'honoured',
  bind: 'honoured',
  volume: 'honoured',
  tmpfs: 'honoured',
  image: refused('swarm cannot mount images; copy the files into the image of the service'),
  consistency: warned('only for Docker Desktop on macOS'),
};
export const BIND_KEYS: SupportTable = {
  propagation: 'honoured',
  create_host_path: warned(
    'swarm does not create folders: the path must exist on every node that the service can run on',
  ),
  selinux: refused('swarm does not relabel files; remove the key'),
  recursive: refused('docker stack deploy ignores it; remove the key'),
};
export const VOLUME_OPTION_KEYS: SupportTable = {
  nocopy: 'honoured',
  labels: refused('docker stack deploy ignores it; set labels on the volume under volumes'),
  subpath: honoured('an existing folder in the volume; Docker 26.1 and later'),
};
export const TMPFS_KEYS: SupportTable = {
  size: 'honoured',
  mode: honoured('octal, as a number or as text'),
};

export const SERVICE_NETWORK_KEYS: SupportTable = {
  aliases: 'honoured',
  ipv4_address: refused('swarm assigns addresses itself; use the service name or an alias'),
  ipv6_address: refused('swarm assigns addresses itself; use the service name or an alias'),
  link_local_ips: refused('swarm assigns addresses itself; remove the key'),
  mac_address: refused('swarm assigns MAC addresses itself; remove the key'),
  driver_opts: 'honoured',
  priority: refused('swarm ignores it; remove the key'),
  gw_priority: refused('swarm ignores it; remove the key'),
  interface_name: refused('swarm ignores it; remove the key'),
};

export const EXTENDS_KEYS: SupportTable = {
  service: 'honoured',
  file: honoured('default: this file; relative paths in it start at its own folder'),
};

export const ENV_FILE_KEYS: SupportTable = {
  path: honoured('relative to the folder of the first compose file, or of the included or extended one'),
  required: 'honoured',
  format: honoured('only raw; default: `envFileFormat` of the stack'),
};

/** The keys of a service's `configs[]` and `secrets[]`. */
export const FILE_REFERENCE_KEYS: SupportTable = {
  source: 'honoured',
  target: honoured('default: `/<name>` for a config and `/run/secrets/<name>` for a secret'),
  uid: 'honoured',
  gid: 'honoured',
  mode: translated('octal, as a number or as text; default 0444'),
};

/** The keys of a service's `depends_on.<name>`. */
export const DEPENDS_ON_KEYS: SupportTable = {
  condition: translated(
    'the other service has converged: it is healthy, or has completed. With service_completed_successfully, it is a replicated-job by default',
  ),
  required: honoured('if false, a missing service is ignored'),
  restart: refused('swarm restarts tasks independently of each other; remove the key', 'false'),
};
