# A stack whose services are built, and take variables from a file.
machines: { kind: existing }
ssh: { user: root, privateKeyFile: ~/.ssh/id_ed25519 }
hosts: { firewall: { allow: [{ port: 5000, from: [members] }] } }
nodes:
  - { name: board1, role: manager, address: 192.168.1.100, labels: { registry: 'true' } }
build:
  registry: 127.0.0.1:5000
  platforms: { linux/arm64: board1 }
stacks:
  registry: { compose: stacks/registry/compose.yaml }
  shop: { compose: test/golden/built }
