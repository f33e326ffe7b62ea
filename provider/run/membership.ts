import { type ApiNode } from '../../core/docker/types';

/**
 * What the resources Cluster and Node tell each other in one run about machines that join or leave a swarm. Most of it
 * is kept by swarm id. Both kinds of resource write here, and the nodes read.
 *
 * The replacement of a swarm is recorded in `diff`, and a refused change of its managers in the Cluster's `update`.
 * Both come before Pulumi deletes the nodes concerned. Joins are counted while they run.
 */
export class Membership {
  private readonly firstLists = new Map<string, Promise<ApiNode[]>>();
  private readonly joins = new Map<string, number>();
  private readonly refusals = new Map<string, string>();
  private readonly replaced = new Set<string>();
  private readonly activeByName = new Map<string, boolean>();
  /**
   * The clusters that Pulumi has checked, but not compared or created since, by URN. If Pulumi compares the nodes while
   * their cluster is still listed here, the user has forced the cluster's replacement
   * (../resources/cluster/forced-replacement.ts).
   */
  readonly checkedClusters = new Map<string, { isProtected: boolean }>();

  /** Records from a node's `check` whether it is to take tasks. */
  declareActive(machine: string, isActive: boolean): void {
    this.activeByName.set(machine, isActive);
  }

  /** True for each checked node that is to take tasks, by machine name. */
  get activeSoFar(): ReadonlyMap<string, boolean> {
    return this.activeByName;
  }

  /**
   * Returns the node list of a swarm as it was first read in this run, so that not every Node has to read it. If
   * another resource has failed to read it, reads it again.
   */
  async firstList(clusterId: string, list: () => Promise<ApiNode[]>): Promise<ApiNode[]> {
    const first = this.firstLists.get(clusterId);
    if (first) return first.catch(list);
    const reading = list();
    this.firstLists.set(clusterId, reading);
    reading.catch(() => this.firstLists.delete(clusterId));
    return reading;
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

  /** Records that a change of the managers was refused: then no node leaves the swarm in this run. */
  refuseManagerChange(clusterId: string, cause: string): void {
    this.refusals.set(clusterId, cause);
  }

  /** Returns why a change of the managers was refused; undefined if none was. */
  refusalOf(clusterId: string): string | undefined {
    return this.refusals.get(clusterId);
  }

  /** Records that a swarm is being replaced: its nodes leave in any order, without a check for quorum. */
  markAsReplaced(clusterId: string): void {
    this.replaced.add(clusterId);
  }

  isBeingReplaced(clusterId: string): boolean {
    return this.replaced.has(clusterId);
  }
}
