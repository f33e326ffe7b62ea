/** A swarm from the single components, on two machines that exist. */
import * as pulumi from '@pulumi/pulumi';
import { ComposeStack, ExistingMachine, managerEndpoints, prepareHosts, runPreflight, Swarm } from 'pulumi-swarm';

const privateKey = new pulumi.Config().requireSecret('privateKey');
const node1 = new ExistingMachine('node1', { connection: { host: '192.168.1.11', privateKey } });
const node2 = new ExistingMachine('node2', { connection: { host: '192.168.1.12', privateKey } });

const { preflight, machines } = runPreflight('home', [
  { name: 'node1', role: 'manager', machine: node1 },
  { name: 'node2', role: 'worker', machine: node2 },
]);
const managers = managerEndpoints(machines);
const members = prepareHosts('home', machines, { preflight, managers });
const swarm = new Swarm('home', { members, managers });

export const { endpoints } = new ComposeStack('web', {
  ...swarm.target,
  compose: { services: { web: { image: 'nginx:stable-alpine', ports: ['80:80'] } } },
});
