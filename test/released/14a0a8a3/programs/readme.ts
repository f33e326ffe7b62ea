// index.ts
import { Environment } from 'pulumi-swarm';

export const { endpoints } = new Environment('production', {
  machines: { kind: 'existing' },
  nodes: [
    { name: 'node1', role: 'manager', address: '203.0.113.11' },
    { name: 'node2', role: 'worker', address: '203.0.113.12' },
  ],
  hosts: { firewall: { publishedPorts: 'closed' } },
  cluster: { encryptNetworks: true },
  volumes: { default: 'pinned' },
  stacks: { shop: { compose: 'shop/compose.yaml' } }, // or a typed object
  https: { sites: { 'shop.example.org': 'shop_web:80' } },
});
