/** The swarm that a command on volumes works with. */
import { type ApiNode, type ApiVolume } from '../../core/docker/types';
import { messageOf } from '../../core/errors';
import { isAt, isReady, nameOf } from '../../core/swarm/membership/nodes';
import { type SwarmLook } from '../../core/swarm/services/replicas';
import { type OperationContext } from '../../provider/protocol/resource';
import { type Access, type ConnectedMachine, type RunOnManager } from '../../provider/shared/access';
import { type MachineEndpoint, type ManagerEndpoint } from '../../provider/shared/endpoints';
import { readSwarm } from '../../provider/shared/services';

type Machine = MachineEndpoint & { address: string };

/** The volumes of a node, or why they are unknown. */
export interface NodeVolumes {
  node: ApiNode;
  volumes: ApiVolume[];
  failure?: string;
}

export class RunningSwarm {
  constructor(
    private readonly access: Access,
    private readonly machines: readonly Machine[],
    private readonly managers: ManagerEndpoint[],
    readonly context: OperationContext,
  ) {}

  readonly onManager: RunOnManager = (work) => this.access.onManager({ managers: this.managers }, this.context, work);

  /** Returns the same swarm for cleaning up, which has to go on after Ctrl-C. */
  uninterrupted(): RunningSwarm {
    const context = { ...this.context, signal: new AbortController().signal };
    return new RunningSwarm(this.access, this.machines, this.managers, context);
  }

  look(): Promise<SwarmLook> {
    return readSwarm(this.onManager, this.context);
  }

  /** Returns a node's name in the environment file, which its host name may differ from. */
  nameOf(node: ApiNode): string {
    return this.machineOf(node)?.name ?? nameOf(node);
  }

  /** @throws Error with the names that exist */
  nodeNamed(name: string, { nodes }: SwarmLook): ApiNode {
    const named = nodes.filter((node) => this.nameOf(node) === name);
    const found = named.find(isReady) ?? named[0];
    if (found) return found;
    const names = nodes.map((node) => this.nameOf(node)).sort();
    throw new Error(`the swarm has no node '${name}'\n  fix: use one of: ${names.join(', ')}`);
  }

  /** @throws Error if the node is no machine of the environment, or can't be reached */
  async connect(node: ApiNode): Promise<ConnectedMachine> {
    const machine = this.machineOf(node);
    if (!machine) throw new Error(`${nameOf(node)} is not in the environment, so there is no login for it`);
    return this.access.connect({ ...machine, connection: { dialErrorLimit: 1, ...machine.connection } }, this.context);
  }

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

  private machineOf(node: ApiNode): Machine | undefined {
    return this.machines.find((machine) => isAt(node, machine));
  }
}
