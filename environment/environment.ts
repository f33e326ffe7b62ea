import type * as pulumi from '@pulumi/pulumi';
import { backUp } from '../components/backups';
import { dropRegistrationMessages } from '../components/debug-messages';
import { shortenDependencies } from '../components/dependencies';
import { endHangingRun, preventDeletionsAfterFailures } from '../components/failures';
import { findFit, prepareHosts } from '../components/hosts';
import { buildOnNodes } from '../components/images';
import { MachineFactory } from '../components/machines';
import { declarePerNode } from '../components/per-node';
import { shareLogin } from '../components/shared-login';
import { shareManagers } from '../components/shared-managers';
import { omitSourcePositions } from '../components/source-positions';
import { Applications, type ComposeStackArgs } from '../components/stacks';
import { dockerHost, managerEndpoints, Swarm, type NodeSummary } from '../components/swarm';
import { environmentOf, loadEnvironment } from '../config';
import { isBuiltOnNodes } from '../core/registries';
import { restoreRequest } from '../core/restore-request';
import { collectLess, compileLess } from '../core/v8-flags';
import type { EnvironmentArgs } from './args';

/** Outputs of an environment. */
export interface EnvironmentOutputs {
  /** All nodes, with name, role, address, node id and labels. */
  nodes: readonly NodeSummary[];
  /** Advertise addresses of the managers. */
  managers: readonly pulumi.Input<string>[];
  /** URLs of published ports, by stack and service. */
  endpoints: pulumi.Output<Record<string, Record<string, string[]>>>;
  /** The first manager, as a value for DOCKER_HOST. */
  dockerHost?: pulumi.Output<string>;
  /** All managers, as values for DOCKER_HOST, in case the first one is unreachable. */
  dockerHosts: readonly pulumi.Output<string>[];
  /**
   * How to access created machines: their SSH key, host keys, load balancer and shared files. With `cluster.autolock`,
   * also `unlockKey`, which managers need after a restart.
   */
  access: Readonly<Record<string, unknown>>;
}

/**
 * A complete environment, from machines to running stacks. A preflight checks all machines before any of them is
 * changed; then follow hosts, swarm, images and stacks. It isn't a Pulumi component: resources of existing states have
 * the Pulumi stack as their parent, and a new parent would replace them all.
 */
export class Environment {
  readonly outputs: EnvironmentOutputs;
  readonly swarm: Swarm;
  /** Arguments for {@link ComposeStack}s that the program deploys itself. */
  readonly target: Pick<ComposeStackArgs, 'clusterId' | 'managers' | 'endpoints' | 'registries' | 'limits' | 'volumes'>;

  /** Creates the environment described in the file of the Pulumi stack, `Pulumi.<stack>.yaml`. */
  constructor();
  /**
   * Creates the environment described by `args`.
   * @param args the same settings as under `swarm:environment` in a file
   * @throws EnvironmentError with every problem found, one a line, before any resource is registered
   */
  constructor(name: string, args: EnvironmentArgs);
  constructor(...given: [] | [string, EnvironmentArgs]) {
    prepareRun();
    const environment = given.length === 0 ? loadEnvironment() : environmentOf(...given);
    const { name, engine, limits, hosts: settings, registries, volumes } = environment;
    compileLess(environment.nodes.length);
    collectLess(environment.nodes.length);

    // Stores the shared login once in the state. Keys of created machines aren't known in time for that.
    const [anyMachine] = environment.nodes.map(({ machine }) => machine);
    if (anyMachine?.kind === 'existing' && anyMachine.connection.privateKey) shareLogin(anyMachine.connection);

    const factory = new MachineFactory();
    const declared = declarePerNode(() =>
      environment.nodes.map((node) => ({ ...node, machine: factory.create(node.machine) })),
    );
    // The preflight checks all machines before any of them is changed.
    const { preflight, machines } = findFit(name, declared, { ...environment.preflight, volumes });
    const managers = managerEndpoints(machines);
    shareManagers(managers);
    const members = declarePerNode(() =>
      prepareHosts(name, machines, {
        preflight,
        settings,
        engine,
        limits,
        managers,
        files: factory.access.sharedFiles,
      }),
    );
    const hosts = members.map(({ host }) => host);
    const backups = environment.backup ? backUp(hosts, environment.backup, limits) : [];
    // Services must not start before their data is there.
    const after = restoreRequest(name) ? backups : [];
    const unpushed = environment.images.filter(({ repository }) => isBuiltOnNodes(repository));
    const { references, builds } = declarePerNode(() => buildOnNodes(hosts, unpushed, limits));
    // A node gets tasks as soon as it joins, and couldn't pull these images for them.
    const joining = members.map((member) => ({ ...member, after: builds.get(member.host) }));
    this.swarm = declarePerNode(
      () => new Swarm(name, { members: joining, managers, cluster: environment.cluster, after, limits }),
    );
    const endpoints = machines.map(({ machine: { endpoint, openPorts } }) => ({ address: endpoint, openPorts }));
    this.target = { clusterId: this.swarm.clusterId, managers, endpoints, registries, limits, volumes };

    const applications = new Applications(
      {
        ...this.target,
        endpoints,
        stacks: environment.stacks,
        images: environment.images,
        onNodes: references,
        hosts,
        buildersFolder: `.state/ssh/${name}`,
        nodes: this.swarm.takingTasks,
      },
      // Swarm doesn't rebalance running tasks: stacks deployed earlier would all run on the first nodes.
      { dependsOn: this.swarm },
    );

    const dockerHosts = managers.map(dockerHost);
    const { nodes, unlockKey } = this.swarm;
    this.outputs = {
      nodes,
      managers: managers.map(({ address }) => address),
      endpoints: applications.endpoints,
      dockerHost: dockerHosts[0],
      dockerHosts,
      access: { ...factory.access, ...(unlockKey && { unlockKey }) },
    };
  }
}

let isRunPrepared = false;

/**
 * Makes a run that continues after a failure delete nothing, and end; and keeps the state small and the run fast.
 * Installed once for all environments of a program.
 */
function prepareRun(): void {
  if (isRunPrepared) return;
  isRunPrepared = true;
  preventDeletionsAfterFailures();
  endHangingRun();
  shortenDependencies();
  omitSourcePositions();
  dropRegistrationMessages();
}
