import { type PortFilterInputs } from '../../core/settings/values';
import { type MachineEndpoint } from '../../core/swarm/endpoints';

/** The settings of a machine's port filter. */
export type FilterState = Pick<PortFilterInputs, 'rules' | 'ports'>;

/**
 * The resources of the program that Pulumi has shown to the provider so far. Each resource adds itself.
 *
 * While the program runs, a reader can rely only on the resources that it depends on. The part is complete when Pulumi
 * deletes the resources that have left the program, which it does last. In a destroy it stays empty.
 */
export class CheckedResources {
  private readonly urnsById = new Map<string, string>();
  private readonly nodes = new Map<string, MachineEndpoint>();
  private readonly portFilters = new Map<string, FilterState>();
  private hasProgram = false;

  /** Called when Pulumi checks or compares a node or Preflight, which it doesn't do in a destroy. */
  markAsUpdate(): void {
    this.hasProgram = true;
  }

  /** False in a destroy. Pulumi doesn't tell a provider which of its commands is running. */
  get isUpdate(): boolean {
    return this.hasProgram;
  }

  /** Records which resource manages the node, stack or swarm with this id. */
  addResource(id: string, urn: string): void {
    this.urnsById.set(id, urn);
  }

  /** Returns true if another resource now manages the node, stack or swarm, so that deleting `urn` must not remove it. */
  belongsToOtherResource(id: string, urn: string): boolean {
    return (this.urnsById.get(id) ?? urn) !== urn;
  }

  /** @param address the node's advertise address, in its canonical spelling */
  addNode(address: string, machine: MachineEndpoint): void {
    this.nodes.set(address, machine);
  }

  /** The machines of the nodes, by advertise address in its canonical spelling. */
  get nodesSoFar(): ReadonlyMap<string, MachineEndpoint> {
    return this.nodes;
  }

  addPortFilter(machine: string, filter: FilterState): void {
    this.portFilters.set(machine, filter);
  }

  /** The port filters, by machine name. */
  get portFiltersSoFar(): ReadonlyMap<string, FilterState> {
    return this.portFilters;
  }
}
