/**
 * Examples for keys of an environment file, by the end of their paths. Keys that a resource gets unchanged have theirs in
 * core/settings. A test checks each against the schema.
 */
export const examples: Readonly<Record<string, unknown>> = {
  lab: 'dev',
  'kind: uml.subnet': '10.77.0',
  'kind: virtualbox.subnet': '192.168.56',
  memory: 1024,
  cpus: 2,
  group: 'swarm',
  disk: 20480,
  'kind: aws.disk': 30,
  'image.file': '~/Downloads/debian-13-generic-amd64.qcow2',
  'image.url': 'https://images.example.org/debian-13-generic-amd64.qcow2',
  'image.checksum': `sha256:${'0123456789abcdef'.repeat(4)}`,
  region: 'eu-central-1',
  zones: ['a', 'b', 'c'],
  zone: 'b',
  sshFrom: ['203.0.113.7/32'],
  imageParameter: '/aws/service/debian/release/13/latest/{architecture}',
  'vpc.cidr': '10.200.0.0/16',
  'vpc.id': 'vpc-0a1b2c3d4e5f67890',
  'vpc.subnets': { a: 'subnet-0a1b2c3d', b: 'subnet-1b2c3d4e' },
  port: 2222,
  'publish[].port': 80,
  'allow[].port': 8080,
  from: ['203.0.113.0/24'],
  'instanceTypes.manager': 't4g.small',
  'instanceTypes.worker': 'm7g.large',
  instanceType: 'm7g.large',
  user: 'odroid',
  privateKeyFile: '~/.ssh/cluster',
  privateKey: { secure: '…' },
  privateKeyPassword: { secure: '…' },
  password: { secure: '…' },
  sudoPassword: { secure: '…' },
  agentSocketPath: '/run/user/1000/ssh-agent.socket',
  knownHostsFile: '~/.ssh/known_hosts',
  recordHostKeys: false,
  'jumpHost.host': 'gate.example.org',
  hostKey: 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIKYRCdlY7/7KqrGZaMzq45R7H/TMinkrfAYyjNTpZ7DZ',
  daemon: { 'metrics-addr': '127.0.0.1:9323' },
  certificateAuthority: '-----BEGIN CERTIFICATE----- …',
  packages: ['dnsutils', 'nfs-common'],
  sshKeys: ['root', 'odroid'],
  sysctl: { 'vm.max_map_count': 262144 },
  kernelModules: ['nbd'],
  'nfs.server': 'c2-swarm-00',
  'exports[].options': ['rw', 'no_root_squash'],
  folders: ['registry'],
  'mounts[].server': 'nas.example.org',
  'mounts[].source': '/srv/share',
  'mounts[].target': '/mnt/share',
  'mounts[].options': ['noatime'],
  device: '/dev/sdb',
  dockerDisk: '/dev/sdb',
  'nodes[].name': 'c2-swarm-00',
  address: '192.168.1.100',
  'nodes[].host': 'board.lan',
  context: 'stacks/home/httpd',
  dockerfile: 'Dockerfile.arm64',
  repository: '127.0.0.1:5000/swarm/httpd',
  'folders.<name>.nodes': ['c2-swarm-00'],
  'build.registry': '127.0.0.1:5000',
  platforms: { 'linux/arm64': 'c2-swarm-00' },
  'images.<name>.args': { VERSION: '1.2' },
  'images.<name>.secrets': { npmrc: { secure: '…' } },
  dependsOn: ['registry'],
  compose: ['stacks/home', 'stacks/home/production.yaml'],
  variablesFrom: 'stacks/home/.env',
  secrets: { password: { secure: '…' } },
  'stacks.<name>.images': { HTTPD_IMAGE: 'httpd' },
  'services.<name>.image': 'registry.example.org/httpd:2',
  rebalance: 'whenNodesJoin',
};

/** Returns the example for a key, by the longest matching end of its path. */
export function exampleAt(path: string): unknown {
  const plain = path.replaceAll(/ \((kind: \w+)\)/g, '($1)').replaceAll(/\w+\((kind: \w+)\)/g, '$1');
  const parts = plain.split('.');
  for (let from = 0; from < parts.length; from++) {
    const example = examples[parts.slice(from).join('.')];
    if (example !== undefined) return example;
  }
  return undefined;
}
