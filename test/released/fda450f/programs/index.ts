/** From an environment file to running stacks: machines, preflight of all, hosts, swarm, stacks. */
import { endStandstill, removeNothingAfterFailures } from './components/failures';
import { findFit, prepareHosts } from './components/hosts';
import { MachineFactory } from './components/machines';
import { Applications } from './components/stacks';
import { dockerHost as dockerHostOf, managerEndpoints, Swarm } from './components/swarm';
import { loadEnvironment } from './config';

// After a failure the rest goes on, removes nothing, and comes to an end.
removeNothingAfterFailures();
endStandstill();
const environment = loadEnvironment();

const factory = new MachineFactory();
const declared = environment.nodes.map((node) => ({ ...node, machine: factory.create(node.machine) }));
// All machines are looked at before anything is changed on any of them.
const { preflight, machines } = findFit(environment.name, declared, environment.preflight);
const control = managerEndpoints(machines);
const [anyManager] = control;

const { engine, limits, hosts: settings } = environment;
const members = prepareHosts(environment.name, machines, {
  ...{ preflight, settings, engine, limits },
  managers: control,
  files: factory.access.sharedFiles,
});

const swarm = new Swarm(environment.name, {
  members,
  managers: control,
  cluster: environment.cluster,
  limits,
});

const applications = new Applications(
  {
    stacks: environment.stacks,
    images: environment.images,
    hosts: members.map(({ host }) => host),
    buildersFolder: `.state/ssh/${environment.name}`,
    clusterId: swarm.clusterId,
    nodes: swarm.takingTasks,
    registries: environment.registries,
    managers: control,
    limits,
    endpoints: machines.map(({ machine: { endpoint, openPorts } }) => ({ address: endpoint, openPorts })),
  },
  // Nothing moves tasks once they run: a stack deployed earlier would crowd the first nodes.
  { dependsOn: swarm },
);

/** Every node: name, role, address, node id, labels. */
export const nodes = swarm.nodes;
/** Advertise addresses of the managers. */
export const managers = control.map(({ address }) => address);
/** By stack and service, the URLs that answer. */
export const endpoints = applications.endpoints;
/** A manager, as DOCKER_HOST wants it. */
export const dockerHost = anyManager && dockerHostOf(anyManager);
/**
 * How to get at machines that were made for you: their SSH key and host keys, load balancer, shared files; and with
 * `cluster.autolock` the key that managers ask for after a restart.
 */
export const access = { ...factory.access, ...(swarm.unlockKey && { unlockKey: swarm.unlockKey }) };
