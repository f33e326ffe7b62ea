# yaml-language-server: $schema=docs/environment.schema.json
# Eight bare-metal machines with CentOS 8 or later, or the like, that are there already: three managers that run no tasks, and five
# workers told apart by a label that stacks choose by, `node.labels.function == production`. All of them mount the same
# folders from the central storage. Docker comes from its own repository, and keeps what it stores on a disk of its own.
#
# The first run asks whether the machines reach one another, and says which ports firewalld, which CentOS starts with, keeps
# closed; nothing is changed until all are open.
#
# Nobody logs in as root: a user of their own becomes root by sudo. Where sudo asks for a password, give it by
#   npx pulumi-swarm secret set production ssh.sudoPassword
#
# Each machine has one address, so it need not be said here: it is chosen on the machine, and fixed from then on.
config:
  swarm:environment:
    machines:
      kind: existing
    ssh:
      user: deploy
      sudo: true
    hosts:
      # Only nodes reach the swarm's own ports and the registry. The port of a further service needs a rule here.
      firewall:
        publishedPorts: closed
        allow:
          - port: 5000
            from: [members]
      nfs:
        mounts:
          # The home of the user `deploy` is in it, with the key that lets this computer in: else it is not mounted.
          - server: storage.example.org
            source: /export/home
            target: /home
          - server: storage.example.org
            source: /export/project
            target: /project
          - server: storage.example.org
            source: /export/docker
            target: /mnt/docker
            # For the registry. The storage lets root of the machines write in it: no_root_squash.
            folders: [registry]
      # It has to be empty: what holds anything is refused.
      dockerDisk:
        device: /dev/sdb
        filesystem: xfs
    engine:
      source:
        kind: docker
      daemon:
        log-driver: json-file
        log-opts:
          max-size: 10m
          max-file: '3'
    cluster:
      # Leave it out only if you trust the network between the machines.
      encryptNetworks: true
    membership:
      drainManagers: true
    nodes:
      - name: docker01
        role: manager
        host: docker01.example.org
      - name: docker02
        role: manager
        host: docker02.example.org
      - name: docker03
        role: manager
        host: docker03.example.org
      - name: docker04
        role: worker
        host: docker04.example.org
        labels:
          function: production
      - name: docker05
        role: worker
        host: docker05.example.org
        labels:
          function: production
      - name: docker06
        role: worker
        host: docker06.example.org
        labels:
          function: production
      - name: docker07
        role: worker
        host: docker07.example.org
        labels:
          function: production
      - name: docker08
        role: worker
        host: docker08.example.org
        labels:
          function: acceptance
    stacks:
      # The private registry, on the shared storage, as 127.0.0.1:5000 of every node. Stacks with images from it come after
      # it.
      registry:
        compose: stacks/registry/compose.yaml
        variables:
          REGISTRY_DATA: /mnt/docker/registry
          REGISTRY_PLACEMENT: node.labels.function == production
