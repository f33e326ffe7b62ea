/** Servers of another provider become a swarm. Needs: npm install @pulumi/hcloud */
import * as hcloud from '@pulumi/hcloud';
import * as pulumi from '@pulumi/pulumi';
import { Environment } from 'pulumi-swarm';

const config = new pulumi.Config();
const sshKeys = [config.require('sshKeyName')];
const roles = { manager1: 'manager', worker1: 'worker', worker2: 'worker' } as const;
const nodes = Object.entries(roles).map(([name, role]) => {
  const server = new hcloud.Server(name, { serverType: 'cx23', image: 'debian-13', location: 'fsn1', sshKeys });
  return { name, role, host: server.ipv4Address };
});

export const { endpoints, dockerHost } = new Environment('shop', {
  machines: { kind: 'existing' },
  ssh: { privateKey: config.requireSecret('privateKey') },
  hosts: { firewall: {} },
  nodes,
  stacks: { web: { compose: 'compose.yaml', variables: { SERVER_NAME: nodes[0].host } } },
}).outputs;
