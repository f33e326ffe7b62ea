import { Environment } from 'pulumi-swarm';

export const { target } = new Environment('production', {
  machines: { kind: 'existing' },
  nodes: [{ name: 'node1', role: 'manager', address: '203.0.113.11' }],
  https: {},
  guests: true,
}).outputs;
