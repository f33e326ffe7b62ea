/** Servers of another provider become a swarm. Needs: npm install @pulumi/hcloud */
import * as hcloud from '@pulumi/hcloud';
import * as pulumi from '@pulumi/pulumi';
import { Environment } from 'pulumi-swarm';

const config = new pulumi.Config();
const server = { serverType: 'cx23', image: 'debian-13', location: 'fsn1', sshKeys: [config.require('sshKeyName')] };
const roles = { manager1: 'manager', worker1: 'worker', worker2: 'worker' } as const;
const nodes = Object.entries(roles).map(([name, role]) => {
  return { name, role, host: new hcloud.Server(name, server).ipv4Address };
});

export const { endpoints, dockerHost } = new Environment('shop', {
  machines: { kind: 'existing' },
  ssh: { privateKey: config.requireSecret('privateKey') },
  nodes,
  stacks: { web: { compose: 'compose.yaml', variables: { SERVER_NAME: nodes[0].host } } },
});
