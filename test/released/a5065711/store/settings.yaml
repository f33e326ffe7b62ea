# What record-swarm.ts added to the machines of this environment.
hosts:
  firewall:
    publishedPorts: closed
    allow: [{ port: 8080 }, { port: 9000, from: [members] }]
cluster: { encryptNetworks: true }
startFirst: true
stacks:
  store: { compose: test/released/a5065711/store/compose.yaml }
https:
  issuer: internal
  nodes: [n1]
  sites: { store.example.org: 'store_web:80' }
