# An environment that uses what there is on AWS: many nodes, two architectures, a load balancer, shared files that hosts
# mount.
machines:
  kind: aws
  region: us-east-1
  zones: [a, b, c, d]
  vpc:
    cidr: 10.128.0.0/16
  sshFrom: [11.0.0.0/24, '2001:db8::/32']
  publish:
    - { port: 80 }
    - { port: 443, from: [198.51.100.0/24, 203.0.113.0/24] }
    - { port: 53, protocol: udp, from: [198.51.100.0/24] }
  loadBalancer: true
  sharedFiles: true
  instanceTypes: { manager: m7g.large, worker: m7i.large }
  image: ubuntu-24.04
  disk: 100
hosts:
  entries: true
  packages: [jq]
  sysctl: { vm.max_map_count: 262144 }
  nfs:
    mounts:
      - { source: /, target: /mnt/share, folders: [registry] }
      - { server: nas.example.org, source: /home, target: /mnt/home, options: [ro] }
cluster:
  autolock: true
  dataPathPort: 4790
membership:
  drainManagers: true
nodes:
  - { name: manager1, role: manager }
  - { name: manager2, role: manager }
  - { name: manager3, role: manager }
  - { name: manager4, role: manager }
  # The visualizer needs a manager that runs tasks.
  - { name: manager5, role: manager, availability: active }
  - { name: worker1, role: worker }
  - { name: worker2, role: worker }
  - { name: worker3, role: worker }
  - { name: worker4, role: worker }
  - { name: cache, role: worker, zone: b, instanceType: r7g.xlarge, labels: { memory: large } }
stacks:
  home:
    compose: stacks/home/compose.yaml
    variables:
      HTTPD_IMAGE: registry.example.org/httpd:1
      VISUALIZER_IMAGE: registry.example.org/visualizer:1
