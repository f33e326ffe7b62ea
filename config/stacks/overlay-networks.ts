/** Checks what services share on an overlay network: its names and its addresses. */
import type { NetworkModel, ServiceModel } from '../../core/compose/model';
import { hasMeshPort } from '../../core/compose/start-first';
import { isUserDefined, networkName } from '../../core/compose/swarm-spec';
import type { ComposeProblem } from '../../core/compose/yaml/source';
import { parseNetwork } from '../../core/ip-addresses';
import { grouped } from '../../core/records';
import { usableAddresses } from '../../core/swarm/causes/addresses';
import { type DeclaredNode, nodesMatching, type ParsedStack } from './checks';

/** A service on one of its networks. */
interface Attachment {
  stack: ParsedStack;
  /** The service's name in the compose file. */
  key: string;
  /** The service's name in the swarm. */
  name: string;
  service: ServiceModel;
  /** The network's name in the swarm. */
  network: string;
  networkKey: string;
  declared: NetworkModel;
}

/**
 * Lists each service of a stack with each of its networks. Leaves out Docker's predefined networks, such as `host`, and
 * networks whose settings depend on outputs.
 */
function attachmentsOf(stack: ParsedStack): Attachment[] {
  const { model, root } = stack;
  return Object.entries(model.services).flatMap(([key, service]) =>
    Object.keys(service.networks).flatMap((networkKey): Attachment[] => {
      const declared = model.networks[networkKey];
      if (!declared || root.source.dependsOnUnknown(['networks', networkKey])) return [];
      const network = networkName(stack.name, networkKey, declared);
      const name = `${stack.name}_${key}`;
      return isUserDefined(network) ? [{ stack, key, name, service, network, networkKey, declared }] : [];
    }),
  );
}

function isJob({ deploy }: ServiceModel): boolean {
  return deploy.mode.endsWith('-job');
}

/**
 * Warns if a short name such as `db` resolves to services of several stacks on a shared network. Only a client that is
 * likely to use the name gets the warning: its own stack has a service of that name, or one of its variables has the
 * name as a host. So a proxy that merely shares a network with the `web` of every stack gets no warning.
 */
export function sharedNameWarnings(stacks: readonly ParsedStack[]): ComposeProblem[] {
  const all = stacks.flatMap(attachmentsOf);
  const servers = all.filter(({ service }) => !isJob(service));
  const byNetwork = grouped(servers, ({ network }) => network);
  return [...grouped(all, ({ name }) => name).values()].flatMap((clientAttachments) => {
    const [client] = clientAttachments;
    const reachable = clientAttachments.flatMap(({ network }) => byNetwork.get(network) ?? []);
    if (reachable.every(({ stack }) => stack === client.stack)) return [];
    const names = reachable.flatMap((server) =>
      [server.key, ...(server.service.networks[server.networkKey]?.aliases ?? [])].map((alias) => ({ alias, server })),
    );
    return [...grouped(names, ({ alias }) => alias)].flatMap(([alias, entries]) => {
      const owners = entries.map(({ server }) => server);
      if (new Set(owners.map(({ stack }) => stack)).size < 2) return [];
      // The service with this name in the client's own stack, which the client most likely means.
      const meant = owners.find(({ stack, name }) => stack === client.stack && name !== client.name);
      const mayUseShortName = meant !== undefined && !connectsTo(client.service, meant.name);
      if (!mayUseShortName && !connectsTo(client.service, alias)) return [];
      const fullNames = [...new Set(owners.map(({ name }) => name))].sort();
      return client.stack.root.source.problemAt(
        ['services', client.key, 'networks'],
        `for ${client.name}, the name ${alias} can lead to ${fullNames.join(' or ')}; ` +
          `connect to ${meant?.name ?? 'one of these names'} instead, or rename one of them`,
      );
    });
  });
}

/** True if a variable of the service has the name as a host: `db`, `db:5432` or `postgres://shop@db/shop`. */
function connectsTo({ environment }: ServiceModel, host: string): boolean {
  return Object.values(environment).some((value) =>
    value.split(/[\s,;]/).some((word) => /^(?:[\w+:-]+:\/\/)?(?:.*@)?([^:/]*)/.exec(word)?.[1] === host),
  );
}

/** An overlay network with the services on it. */
interface Demand {
  /** How messages name the network. */
  title: string;
  members: readonly Pick<Attachment, 'service'>[];
  /** Prefix lengths of its subnets. */
  prefixes: readonly number[];
  /**
   * True if the compose file sets the subnets. Otherwise the size is assumed, as an existing swarm may have another
   * default.
   */
  isExact: boolean;
  /** True if every node has an address, and not only those with a task. */
  isOnAllNodes: boolean;
  /** Returns a problem at the line of the compose file where the fix belongs. */
  problem: (message: string) => ComposeProblem;
  fix: string;
}

/**
 * Reports networks with too few addresses. Each task takes one, each service one for its virtual IP, and each node with
 * a task one for its load balancer. It is a problem if no placement could work, else a warning.
 * @param stacks with the order of updates that their services get
 * @param subnetSize prefix length of the networks that set no subnet
 */
export function addressFindings(
  stacks: readonly ParsedStack[],
  nodes: readonly DeclaredNode[],
  subnetSize: number,
): { problems: ComposeProblem[]; warnings: ComposeProblem[] } {
  const findings = [...ownNetworks(stacks, subnetSize), ...ingressNetwork(stacks, subnetSize)].flatMap((demand) => {
    const { title, members, prefixes, isExact, isOnAllNodes, problem, fix } = demand;
    const usable = usableAddresses(prefixes);
    const needs = members.map(({ service }) => needsOf(service, nodes));
    const [tasks, updates, virtual, certainTasks] = [
      sum(needs.map((need) => need.tasks)),
      sum(needs.map((need) => need.updates)),
      sum(needs.map((need) => need.virtual)),
      sum(needs.map((need) => need.certain)),
    ];
    const possibleNodes = new Set(needs.flatMap((need) => need.nodes));
    const balancers = isOnAllNodes ? nodes.length : Math.min(possibleNodes.size, tasks + updates);
    const total = tasks + virtual + balancers + updates;
    if (total <= usable) return [];
    const shares = Object.entries({ tasks, services: virtual, nodes: balancers, 'updates that start first': updates })
      .filter(([, count]) => count > 0)
      .map(([what, count]) => `${count} for ${what}`);
    const message = `${title} has ${usable} addresses, but needs up to ${total}: ${shares.join(', ')}; ${fix}`;
    // Even with all tasks on one node, that node takes an address.
    const fewestNeeded = certainTasks + virtual + 1;
    const isCertain = isExact && certainTasks > 0 && fewestNeeded > usable;
    return [{ isCertain, finding: problem(message) }];
  });
  return {
    problems: findings.filter(({ isCertain }) => isCertain).map(({ finding }) => finding),
    warnings: findings.filter(({ isCertain }) => !isCertain).map(({ finding }) => finding),
  };
}

/** The addresses that one service takes on a network. */
interface Needs {
  tasks: number;
  /** Tasks that have to run at the same time, wherever they are placed. 0 for global services and jobs. */
  certain: number;
  /** New tasks that run beside the old ones during an update. */
  updates: number;
  /** 1 if the service has a virtual IP, else 0. */
  virtual: number;
  /** The nodes that may get a task. */
  nodes: DeclaredNode[];
}

function needsOf(service: ServiceModel, all: readonly DeclaredNode[]): Needs {
  const { mode, replicas = 1, placement, update_config: update = {}, endpoint_mode } = service.deploy;
  const nodes = nodesMatching(placement.constraints, all).filter(({ availability }) => availability === 'active');
  const tasks = mode.startsWith('global') ? nodes.length : replicas;
  const { parallelism = 1, order } = update;
  const atOnce = parallelism === 0 ? tasks : Math.min(parallelism, tasks);
  return {
    tasks,
    certain: mode === 'replicated' ? tasks : 0,
    updates: order === 'start-first' && !isJob(service) ? atOnce : 0,
    virtual: endpoint_mode === 'vip' ? 1 : 0,
    nodes: tasks > 0 ? nodes : [],
  };
}

/** Lists the overlay networks that stacks create. The size of any other is unknown. */
function ownNetworks(stacks: readonly ParsedStack[], subnetSize: number): Demand[] {
  return [...grouped(stacks.flatMap(attachmentsOf), ({ network }) => network).values()].flatMap((members): Demand[] => {
    const creator = members.find(({ declared }) => !declared.external);
    if (!creator) return [];
    const { stack, networkKey, declared } = creator;
    const { driver = 'overlay', ipam } = declared;
    // With an IPAM driver in the compose file, that driver decides how many addresses there are.
    if (driver !== 'overlay' || ipam?.driver) return [];
    const prefixes = (declared.ipam?.config ?? []).flatMap(({ subnet }) => parseNetwork(subnet)?.prefix ?? []);
    const isExact = prefixes.length > 0;
    const at = stack.root.at('networks').at(networkKey);
    return [
      {
        title: `the network ${networkKey} of stack ${stack.name}`,
        members,
        prefixes: isExact ? prefixes : [subnetSize],
        isExact,
        isOnAllNodes: false,
        problem: (message) => (at.present ? at : stack.root.at('services').at(creator.key)).problem(message),
        fix: `give it a larger subnet under networks.${networkKey}.ipam.config, or run fewer replicas`,
      },
    ];
  });
}

/** Returns the network of the routing mesh, if a service uses it. */
function ingressNetwork(stacks: readonly ParsedStack[], subnetSize: number): Demand[] {
  const members = stacks.flatMap((stack) =>
    Object.entries(stack.model.services)
      .filter(([, service]) => hasMeshPort(service))
      .map(([key, service]) => ({ stack, key, service })),
  );
  const [largest] = [...members].sort((one, other) => replicasOf(other) - replicasOf(one));
  if (!largest) return [];
  return [
    {
      title: 'the network of the routing mesh',
      members,
      prefixes: [subnetSize],
      isExact: false,
      isOnAllNodes: true,
      problem: (message) => largest.stack.root.source.problemAt(['services', largest.key, 'ports'], message),
      fix: 'publish ports with `mode: host`, run fewer replicas, or form the swarm with a lower cluster.subnetSize',
    },
  ];
}

function replicasOf({ service }: Pick<Attachment, 'service'>): number {
  return service.deploy.replicas ?? 1;
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
