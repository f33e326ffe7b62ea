/** Stores the state of simulated machines, and restores it in another simulation. */
import {
  type ApiNetwork,
  type ApiNode,
  type ApiService,
  type ApiSwarm,
  type ApiSwarmFile,
} from '../../../core/docker/types';
import { setUpHost } from './machines/host';
import { type SimulatedMachine } from './machines/machine';
import { type Simulation } from './simulation';
import { SimulatedSwarm } from './docker/swarm';

/** State of the machines and their swarm, mostly in the format of the Engine API. */
export interface StoredSwarm {
  /** Without `settings` if scripts have set them up, and without `images` if none was built. */
  machines: (Pick<SimulatedMachine, 'name' | 'installed' | 'isHeld' | 'daemonFile'> &
    Partial<Pick<SimulatedMachine, 'settings'>> & { images?: string[] })[];
  swarm: ApiSwarm;
  unlockKey: string;
  nodes: ApiNode[];
  networks: ApiNetwork[];
  /** Default: that of a new swarm. */
  ingress?: ApiNetwork;
  configs: ApiSwarmFile[];
  secrets: ApiSwarmFile[];
  services: ApiService[];
  /** Where the replicas ran. Default: they are placed anew. */
  tasks?: { service: string; slot: number; node: string }[];
}

export function stored({ machines, swarm }: Simulation): StoredSwarm {
  const { networks, configs, secrets } = swarm.objects;
  return {
    machines: machines.map(({ name, installed, isHeld, daemonFile, settings, images }) => {
      return { name, installed, isHeld, daemonFile, settings, images: [...images] };
    }),
    swarm: swarm.inspect(),
    unlockKey: swarm.unlockKey,
    nodes: swarm.members.map((member) => member.entry(member === swarm.leader)),
    networks: [...networks.values()],
    ingress: swarm.objects.ingress,
    configs: [...configs.values()],
    secrets: [...secrets.values()],
    services: [...swarm.workload.services.values()],
    tasks: swarm.workload.list().flatMap(({ ServiceID, Slot, NodeID, DesiredState }) => {
      return Slot && NodeID && DesiredState === 'running' ? { service: ServiceID, slot: Slot, node: NodeID } : [];
    }),
  };
}

/**
 * Restores the state of machines with the same names.
 * @param scriptsOf returns the scripts that have set up a machine's operating system
 */
export function restore(
  simulation: Simulation,
  { machines, swarm: stored, unlockKey, nodes, tasks = [], ...objects }: StoredSwarm,
  scriptsOf: (machine: string) => readonly string[],
): void {
  const { ID, Spec, JoinTokens: tokens, DefaultAddrPool, SubnetSize, DataPathPort } = stored;
  const swarm = new SimulatedSwarm(simulation.pace, { DefaultAddrPool, SubnetSize, DataPathPort }, Spec, ID);
  Object.assign(swarm, { unlockKey, tokens });
  for (const { name, images, ...known } of machines) {
    const machine = simulation.machine(name);
    const node = nodes.find(({ Description }) => Description.Hostname === name);
    if (!node) throw new RangeError(`no node has the host name ${name}`);
    Object.assign(machine, { ...known, hostname: name, images: new Set(images) });
    for (const script of scriptsOf(name)) setUpHost(machine, script);
    machine.partsSetUp.length = 0;
    const member = swarm.add(machine, node.Spec, node.ID);
    member.isManager = node.ManagerStatus !== undefined;
    if (node.ManagerStatus?.Leader) swarm.leader = member;
    machine.membership = { swarm, member };
  }
  for (const network of objects.networks) swarm.objects.networks.set(network.Id, network);
  if (objects.ingress) swarm.objects.ingress = objects.ingress;
  for (const config of objects.configs) swarm.objects.configs.set(config.ID, config);
  for (const secret of objects.secrets) swarm.objects.secrets.set(secret.ID, secret);
  for (const service of objects.services) swarm.workload.services.set(service.ID, service);
  for (const member of swarm.members) {
    const own = tasks.filter(({ node }) => node === member.id);
    for (const { service, slot } of own) swarm.workload.resume(service, slot, member);
  }
  swarm.version = Math.max(swarm.version, ...objects.services.map(({ Version }) => Version.Index));
  simulation.swarms.push(swarm);
}
