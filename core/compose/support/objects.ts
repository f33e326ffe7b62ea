import { honoured, refused, translated, type SupportTable } from '.';

const external = honoured('exists outside the stack; only its name can be set too');

/** The keys of the older `external: {name: …}`. */
export const EXTERNAL_KEYS: SupportTable = { name: 'honoured' };

export const NETWORK_KEYS: SupportTable = {
  name: 'honoured',
  external,
  driver: translated('bridge becomes overlay, which is also the default'),
  driver_opts: honoured('`encrypted: ""` encrypts the traffic between services'),
  attachable: 'honoured',
  internal: 'honoured',
  labels: 'honoured',
  ipam: 'honoured',
  enable_ipv4: refused('docker stack deploy ignores it; remove the key', 'true'),
  enable_ipv6: refused('docker stack deploy ignores it; create the network yourself and declare it external', 'false'),
};
export const IPAM_KEYS: SupportTable = {
  driver: 'honoured',
  config: 'honoured',
  options: refused('docker stack deploy ignores it; remove the key'),
};
const onlySubnet = refused(
  'docker stack deploy only reads subnet; create the network yourself and declare it external',
);
export const IPAM_POOL_KEYS: SupportTable = {
  subnet: 'honoured',
  gateway: onlySubnet,
  ip_range: onlySubnet,
  aux_addresses: onlySubnet,
};

export const VOLUME_KEYS: SupportTable = {
  name: 'honoured',
  external,
  driver: 'honoured',
  driver_opts: honoured('each node creates its own volume; with `type: nfs` they share the data'),
  labels: 'honoured',
};

const template = honoured('golang: the content is a template, expanded for each task, as in `{{ .Node.Hostname }}`');
const hashedName = translated('a hash of the content is appended, because new content needs a new object');
const hashedFile = translated('relative to the compose file; the object’s name ends in a hash of the content');

export const CONFIG_KEYS: SupportTable = {
  name: hashedName,
  external,
  file: hashedFile,
  content: translated('the object’s name ends in a hash of the content'),
  labels: 'honoured',
  template_driver: template,
  environment: refused('use content with a variable'),
};
export const SECRET_KEYS: SupportTable = {
  name: hashedName,
  external,
  file: hashedFile,
  labels: 'honoured',
  template_driver: template,
  content: refused('a secret must not be in the compose file; set it under secrets in the environment file'),
  environment: refused('set it under secrets in the environment file'),
  driver: refused('secret drivers are not supported; declare the secret external'),
  driver_opts: refused('secret drivers are not supported; declare the secret external'),
};
