import * as pulumi from '@pulumi/pulumi';
import { region, subnets, vpc } from './network';
import { VisitCounter } from './visit-counter';

const config = new pulumi.Config();

const counter = new VisitCounter('counter', {
  swarm: {
    machines: { kind: 'aws', region, vpc: { id: vpc.id, subnets }, sshFrom: [config.require('sshFrom')] },
    nodes: [1, 2, 3].map((number) => ({ name: `manager${number}`, role: 'manager' })),
  },
  domain: config.require('domain'),
  https: { email: config.require('email') },
  greeting: pulumi.interpolate`Hello from ${vpc.id}`,
  databasePassword: config.requireSecret('databasePassword'),
  backup: { repository: config.requireSecret('backupRepository'), password: config.requireSecret('backupPassword') },
});

export const url = counter.url;
export const addresses = counter.environment.access.https?.addresses;
