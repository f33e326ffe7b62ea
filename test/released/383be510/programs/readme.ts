// index.ts
import { Environment } from 'pulumi-swarm';

export const { endpoints } = new Environment('production', {
  machines: { kind: 'existing' },
  nodes: [{ name: 'node1', role: 'manager', address: '203.0.113.11' }],
  stacks: { shop: { compose: 'shop/compose.yaml' } }, // or a typed object
  https: { sites: { 'shop.example.org': 'shop_web:80' } },
});
