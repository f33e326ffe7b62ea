/** Data that the resources of one run share: Pulumi gives each resource only its own properties. */
import { type ApiNode } from '../../core/docker/types';
import { type PortFilterInputs } from '../../core/settings/values';
import { type Unknown } from '../../core/state/values';
import { type MachineEndpoint } from '../../core/swarm/endpoints';
import { allowsKeepalive } from '../../core/swarm/services/keepalive';
import { type VolumePolicies } from '../../core/swarm/volumes/local';
import { type StackOutline } from '../../core/swarm/volumes/outline';
import { Access } from '../../operations/access/access';
import { DownNodes } from '../../operations/access/down-nodes';
import { Failures, WaitAbandoned } from '../../operations/failures';
import { ImageSupply } from '../../operations/images/supply';
import { type MemberHost } from '../resources/host/member';
import { FirstContact } from './first-contact';

/** The settings of a machine's port filter. */
export type FilterState = Pick<PortFilterInputs, 'rules' | 'ports'>;

export class Run {
  readonly firstContact = new FirstContact();
  readonly failures = new Failures();
  readonly downNodes: DownNodes;
  readonly images: ImageSupply;
  /** The images that machines get without a registry, as far as they were checked. Their stacks may be still to come. */
  readonly declaredImages = new Set<string>();
  /** Why a change of the managers was refused, by swarm id. */
  private readonly refusals = new Map<string, string>();
  /** Ids of the swarms that are being replaced. */
  private readonly ending = new Set<string>();
  /** Messages that were already shown in full. */
  private readonly shownMessages = new Set<string>();
  /** URNs of the resources of nodes, stacks and swarms, by an id of what they manage. */
  private readonly resourcesById = new Map<string, string>();
  /** Names of the machines that the environment declares, by advertise address. */
  private readonly machines = new Map<string, string>();
  /** Names of the machines that this run changes or tries to reach again. */
  readonly busyMachines = new Set<string>();
  /** The machines of the environment, as listed on each host; undefined until Preflight has been checked. */
  members: MemberHost[] | Unknown | undefined;
  /** How to reach the machines of the environment; none until Preflight has been checked. */
  endpoints: readonly MachineEndpoint[] = [];
  /** The port filters that were checked so far, by machine name. */
  readonly portFilters = new Map<string, FilterState>();
  /** Number of machines that the environment declares; 1 until it is known. */
  machineCount = 1;
  /** True if the environment declares encrypted networks; false until Preflight has been checked. */
  hasEncryptedNetworks = false;
  /** The first node list of each swarm, by swarm id. */
  private readonly firstLists = new Map<string, Promise<ApiNode[]>>();
  /** Number of machines that are joining, by swarm id. */
  private readonly joins = new Map<string, number>();
  /** Stacks that this run still has to finish, each with the stack that it waits for. */
  private readonly openStacks = new Map<string, string | undefined>();
  private readonly settledStacks = new Set<string>();
  /** Names of the stacks that each stack depends on. */
  private readonly neededStacks = new Map<string, readonly string[]>();
  /** Stacks that are removed before their successors start, each with the names of these. */
  private readonly successors = new Map<string, string[]>();
  /** Names of the stacks that Pulumi is about to delete in the middle of the run, until it has tried. */
  readonly leavingStacks = new Set<string>();
  /** The exclusive resources of the declared stacks, such as `port 8080/tcp`. */
  readonly claims = new Set<string>();
  /** Names of the stacks that this run has removed. */
  readonly removedStacks = new Set<string>();
  /** The declared stacks that are known so far, by name; null if only the name is. */
  readonly outlines = new Map<string, StackOutline | null>();
  /** URNs of the stacks that came with a list of all stacks beside them. */
  readonly listedStacks = new Set<string>();
  /** Names of the machines that passed preflight in an earlier run. */
  readonly foundBefore = new Set<string>();
  /** Names of the machines whose interface has a larger MTU than their network. */
  sendingTooLarge: ReadonlySet<string> = new Set();
  /** True if the kernels of all machines are known to have a keepalive for each container. */
  allowsKeepalive = false;
  /** True if no engine limits its logs or has another driver; undefined if that is unknown. The first stack asks. */
  areLogsUnlimited?: Promise<boolean | undefined>;
  /** The declared nodes that were checked so far, by advertise address in its canonical spelling. */
  readonly nodesByAddress = new Map<string, MachineEndpoint>();
  /** The policies that the environment declares; undefined until Preflight has been checked. */
  volumePolicies: VolumePolicies | undefined;
  /** True once Pulumi has checked or compared a node or Preflight, which it doesn't in a destroy. */
  isUpdate = false;

  /** @param access the connections to the machines */
  constructor(readonly access = new Access()) {
    this.downNodes = new DownNodes(access, (address) => this.machineAt(address));
    this.images = new ImageSupply(access, this.downNodes, this.failures);
  }

  /** Records which resource manages a node, stack or swarm. */
  registerResource(id: string, urn: string): void {
    this.resourcesById.set(id, urn);
  }

  /** Returns true if another resource manages it by now, so that deleting this resource must not remove it. */
  belongsToOtherResource(id: string, urn: string): boolean {
    return (this.resourcesById.get(id) ?? urn) !== urn;
  }

  /** Sets the machines that the environment declares. @param machines by name */
  declareMachines(machines: Readonly<Record<string, { address: string }>>): void {
    for (const [name, { address }] of Object.entries(machines)) this.machines.set(address, name);
  }

  /** Records what preflight has found out. @param machines by name */
  declareFindings(machines: Readonly<Record<string, { sendsTooLarge?: true; kernelVersion: string }>>): void {
    const kernels = Object.values(machines).map(({ kernelVersion }) => kernelVersion);
    this.allowsKeepalive = kernels.length > 0 && kernels.every(allowsKeepalive);
    this.sendingTooLarge = new Set(Object.keys(machines).filter((name) => machines[name]?.sendsTooLarge));
  }

  /** Returns the name of the machine that the environment declares at an address; undefined if none is known. */
  machineAt(address: string): string | undefined {
    return this.machines.get(address);
  }

  /** Returns the first node list of a swarm in this run. If another resource failed to read it, reads it again. */
  async firstList(clusterId: string, list: () => Promise<ApiNode[]>): Promise<ApiNode[]> {
    const first = this.firstLists.get(clusterId);
    if (first) return first.catch(list);
    const own = list();
    this.firstLists.set(clusterId, own);
    own.catch(() => this.firstLists.delete(clusterId));
    return own;
  }

  /** Counts a join while it runs. A failed join stays counted, as the engine may continue with it by itself. */
  async trackJoin<T>(clusterId: string, join: () => Promise<T>): Promise<T> {
    const count = (more: number): unknown => this.joins.set(clusterId, (this.joins.get(clusterId) ?? 0) + more);
    count(1);
    const joined = await join();
    count(-1);
    return joined;
  }

  /** Returns true if any machine is joining a swarm. */
  isJoining(clusterId: string): boolean {
    return (this.joins.get(clusterId) ?? 0) > 0;
  }

  /**
   * Sets the stacks that the environment declares. A port or volume that moves from one stack to another is released in
   * this run.
   * @param stacks the names of the stacks that each stack depends on
   */
  declareStacks(stacks: Readonly<Record<string, readonly string[]>>): void {
    for (const [stack, needed] of Object.entries(stacks)) {
      this.neededStacks.set(stack, needed);
      if (!this.openStacks.has(stack) && !this.settledStacks.has(stack)) this.openStacks.set(stack, undefined);
    }
  }

  /** Adds declared stacks. A stack's own check knows more of it than the program, so nothing known is replaced. */
  declareOutlines(outlines: Readonly<Record<string, StackOutline | null>>): void {
    for (const [stack, outline] of Object.entries(outlines))
      this.outlines.set(stack, this.outlines.get(stack) ?? outline);
  }

  /** Records that `successor` only starts when `stack` is removed, as it gets an exclusive resource of it. */
  handOver(stack: string, successor: string): void {
    this.successors.set(stack, [...(this.successors.get(stack) ?? []), successor]);
  }

  hasSuccessor(stack: string): boolean {
    return this.successors.has(stack);
  }

  /** Returns true if Pulumi deploys a stack only after it has removed another one. */
  waitsForRemovalOf(stack: string, removed: string): boolean {
    // A stack that is put back after a failed replacement is removed once more, and is its own successor.
    if (this.dependsOn(stack, removed)) return true;
    const successors = this.successors.get(removed) ?? [];
    return successors.some((successor) => successor === stack || this.dependsOn(stack, successor));
  }

  /** Runs a change or removal of a stack and records its result. */
  async changeStack<T>(stack: string, work: () => Promise<T>): Promise<T> {
    this.openStacks.set(stack, undefined);
    try {
      return await work();
    } catch (error) {
      if (!(error instanceof WaitAbandoned)) this.failures.record('stack', stack);
      throw error;
    } finally {
      this.markStackFinished(stack);
    }
  }

  /** Returns true while a stack is being changed or removed, or is still to be updated. */
  isOpen(stack: string): boolean {
    return this.openStacks.has(stack);
  }

  /** Records that a stack will not release anything more in this run. */
  markStackFinished(stack: string): void {
    this.openStacks.delete(stack);
    this.leavingStacks.delete(stack);
    this.settledStacks.add(stack);
  }

  /** Returns true if a stack depends on another one, directly or through other stacks. */
  dependsOn(stack: string, other: string): boolean {
    const needed = new Set(this.neededStacks.get(stack));
    // The loop also visits the names that it adds.
    for (const one of needed) for (const next of this.neededStacks.get(one) ?? []) needed.add(next);
    return needed.has(other);
  }

  /**
   * Returns true if `stack` can wait for `holder` to release a port or volume: `holder` is still to be updated in this
   * run, and the wait closes no cycle.
   */
  canWaitFor(holder: string, stack: string): boolean {
    // Pulumi skips stacks that depend on a failed one.
    const isPassedOver = this.failures
      .names('stack')
      .some((failed) => failed === holder || this.dependsOn(holder, failed));
    if (isPassedOver || !this.openStacks.has(holder)) return false;
    for (let at: string | undefined = holder; at !== undefined; at = this.openStacks.get(at)) {
      if (at === stack || this.waitsForRemovalOf(at, stack)) return false;
    }
    this.openStacks.set(stack, holder);
    return true;
  }

  /** Records that a change of the managers was refused: then no node leaves the swarm in this run. */
  refuseManagerChange(clusterId: string, cause: string): void {
    this.refusals.set(clusterId, cause);
  }

  refusalOf(clusterId: string): string | undefined {
    return this.refusals.get(clusterId);
  }

  /** Records that a swarm is being replaced: its nodes leave in any order, without a check for quorum. */
  markAsReplaced(clusterId: string): void {
    this.ending.add(clusterId);
  }

  isBeingReplaced(clusterId: string): boolean {
    return this.ending.has(clusterId);
  }

  /**
   * Returns true the first time it gets a message, so that a message that concerns many resources is shown in full
   * once.
   */
  isFirstTime(message: string): boolean {
    const isFirst = !this.shownMessages.has(message);
    this.shownMessages.add(message);
    return isFirst;
  }
}
