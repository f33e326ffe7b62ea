import { ComposeStack } from './components/stacks';
import { Environment } from './environment/environment';

const environment = new Environment();
export const { nodes, managers, endpoints, dockerHost, dockerHosts, access } = environment.outputs;

const web = { image: 'nginx:1', environment: { SWARM_ID: environment.swarm.clusterId }, deploy: { replicas: 3 } };
new ComposeStack(
  'hello', // not the name of a stack in the environment's file
  { ...environment.target, compose: { services: { web } } },
  { dependsOn: environment.swarm },
);
