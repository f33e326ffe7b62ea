# What `init` and `add` wrote, but for the machines and the login; and the backups that `add` advised.
confirm: true
hosts:
  firewall: { publishedPorts: closed, allow: [{ port: 80 }] }
engine:
  source: { kind: docker, keepInstalled: true }
volumes: { default: pinned }
startFirst: true
build: {}
stacks:
  guided:
    compose: test/released/14a0a8a3/guided/compose.yaml
    envFileFormat: compose
    stableHostnames: true
backup:
  repository: s3:https://s3.example.org/backups
  volumes: { guided_data: {}, guided_queues: {} }
