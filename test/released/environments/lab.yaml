machines: { kind: uml, lab: released, subnet: 10.99.0 }
nodes:
  - { name: node1, role: manager, address: 10.99.0.11 }
  - { name: node2, role: worker, address: 10.99.0.12 }
build:
  registry: registry.lab:5000
  platforms: { linux/amd64: node1 }
stacks:
  shop: { compose: test/released/environments/built.yaml }
