/** Gives the commands that list, move, restore, empty and remove volumes their access to the managers and nodes. */
import { type Agreements } from '../../core/agreements';
import { type ApiNode, type ApiVolume } from '../../core/docker/types';
import { Failure, messageOf } from '../../core/errors';
import { type ManagerEndpoint, type NodeEndpoint } from '../../core/swarm/endpoints';
import { isAt, isReady, nameOf } from '../../core/swarm/nodes';
import type { SwarmSnapshot } from '../../core/swarm/snapshot';
import { type Access, type ConnectedMachine, type RunOnManager } from '../access/access';
import type { StackLimits } from '../access/limits';
import { type Logins } from '../access/registry-logins';
import { readSwarm } from '../access/services';
import { type StepContext } from '../context';

/** The volumes of a node, or why they are unknown. */
export interface NodeVolumes {
  node: ApiNode;
  volumes: ApiVolume[];
  failure?: string;
}

/** The settings of a stack by which its services start again. */
interface DeployedStack extends StackLimits {
  name: string;
  registries?: Logins;
}

export class VolumeSwarm {
  constructor(
    private readonly access: Access,
    private readonly machines: readonly NodeEndpoint[],
    private readonly managers: ManagerEndpoint[],
    readonly context: StepContext,
    readonly agreements: Agreements,
    readonly stacks: readonly DeployedStack[] = [],
  ) {}

  readonly onManager: RunOnManager = (work) => this.access.onManager({ managers: this.managers }, this.context, work);

  /** The caller's name, if it is a guest of the swarm. */
  get guest(): string | undefined {
    return this.access.guest;
  }

  /** Returns the same swarm for cleaning up, which has to go on after Ctrl-C. */
  uninterrupted(): VolumeSwarm {
    const context = { ...this.context, signal: new AbortController().signal };
    return new VolumeSwarm(this.access, this.machines, this.managers, context, this.agreements, this.stacks);
  }

  /** For the commands that messages name. */
  get environment(): string {
    return this.agreements.environment;
  }

  snapshot(): Promise<SwarmSnapshot> {
    return readSwarm(this.onManager, this.context);
  }

  /** Returns a node's name in the environment file, which its host name may differ from. */
  nameOf(node: ApiNode): string {
    return this.endpointOf(node)?.name ?? nameOf(node);
  }

  /**
   * Finds a node by its name in the environment file, and prefers a ready one. Also accepts a host name, as messages
   * about the swarm use those.
   * @throws Error with the names that exist
   */
  nodeNamed(name: string, { nodes }: SwarmSnapshot): ApiNode {
    const named = nodes.filter((node) => this.nameOf(node) === name);
    const found = named.find(isReady) ?? named[0] ?? nodes.find((node) => nameOf(node) === name);
    if (found) return found;
    const names = nodes.map((node) => this.nameOf(node)).sort();
    throw new Failure({ cause: `the swarm has no node '${name}'`, fix: `use one of: ${names.join(', ')}` });
  }

  /** @throws Error if the node is no machine of the environment, or can't be reached */
  async connect(node: ApiNode): Promise<ConnectedMachine> {
    const machine = this.endpointOf(node);
    if (!machine) throw new Error(`${nameOf(node)} is not in the environment, so there is no login for it`);
    return this.access.connect({ ...machine, connection: { dialErrorLimit: 1, ...machine.connection } }, this.context);
  }

  readonly machineOf = (node: ApiNode): Promise<ConnectedMachine> => this.connect(node);

  /** Asks all machines for their volumes at once. */
  volumesOn(nodes: readonly ApiNode[]): Promise<NodeVolumes[]> {
    const { signal } = this.context;
    return Promise.all(
      nodes.map(async (node): Promise<NodeVolumes> => {
        if (!isReady(node)) return { node, volumes: [], failure: `it is ${node.Status.State}` };
        try {
          return { node, volumes: await (await this.connect(node)).api.volumes({ signal }) };
        } catch (error) {
          signal.throwIfAborted();
          return { node, volumes: [], failure: messageOf(error) };
        }
      }),
    );
  }

  private endpointOf(node: ApiNode): NodeEndpoint | undefined {
    return this.machines.find((machine) => isAt(node, machine));
  }
}
