import { ComposeStack, Environment } from 'pulumi-swarm';

const home = new Environment('home', {
  machines: { kind: 'existing' },
  nodes: [{ name: 'node1', role: 'manager', address: '192.168.1.11' }],
});
const compose = { services: { web: { image: 'nginx:1.29-alpine', ports: ['80:80'] } } };
export const { endpoints } = new ComposeStack('web', { ...home.target, compose }, { dependsOn: home.swarm });
