/**
 * Decides to which nodes a deployment pins the services of a stack. Each service with data in local volumes or folders
 * is a `Demand`. The `Planner` takes them one by one, finds the nodes with their data, and makes each a `Placement` or
 * a `PinRefusal`. A "copy" is one node's volume of a name, as several nodes may each have a volume `shop_data`.
 */
import type { ApiNode, ApiService, ApiVolume, ServiceSpec } from '../../../docker/types';
import { isStaleJoin, nameOf } from '../../nodes';
import { matchesConstraints } from '../../services/constraints';
import { isAnyJob, isGlobal } from '../../services/mode';
import { serviceNamed, type SwarmSnapshot } from '../../snapshot';
import { stackOf } from '../../specs';
import { mountedData } from '../inventory';
import { nodesWithFolder } from '../node-storage';
import { type Disks } from '../places';
import { type Load, loadIn, nodesNeeded, rankNodes, replicasOf } from './choose-nodes';
import {
  connected,
  isFolder,
  isLocal,
  localNames,
  mounts,
  mountsIn,
  policyOf,
  volumeMounts,
  type VolumePolicies,
  writesTo,
} from './local';
import { dataVolumes, liveNodes, nodesWithDataOf } from './location';
import { ownConstraints, type Pin, pinOf, withDisposable, withPin } from './marks';
import { isForEachReplica } from './replicas';

/** The volumes on the machines, by node id. Machines that didn't answer are missing. */
export type Copies = ReadonlyMap<string, readonly ApiVolume[]>;

/** A service that has to stay with its volumes. */
interface Demand {
  spec: ServiceSpec;
  /** Names of its local volumes, and paths of the folders that it mounts from its node. */
  volumes: string[];
  /** The service as it is now. */
  running?: ApiService;
}

/** Where the data of a volume is, as seen by one service. */
interface Location {
  /** None for a new volume. */
  nodes: ApiNode[];
  /**
   * Who uses the copies on these nodes: the service `itself`, or `others`. `nobody`: the service hasn't used them so
   * far, and no other service will write to them.
   */
  usedBy: 'itself' | 'others' | 'nobody';
}

/** A service with the nodes that it is pinned to. */
export interface Placement extends Demand {
  /** Empty if the nodes with its data have left the swarm. */
  nodes: ApiNode[];
}

/**
 * Why a service can't be pinned. `elsewhere`: it can't run where the data is. `ambiguous`: any copy may be the live
 * one.
 */
export interface PinRefusal {
  reason: 'elsewhere' | 'ambiguous';
  service: string;
  volume: string;
  nodes: ApiNode[];
}

export interface PinPlan {
  /** All services of the stack, with the constraints and labels of their pins. */
  specs: ServiceSpec[];
  placements: Placement[];
  refusals: PinRefusal[];
}

export interface StackToPin {
  name: string;
  specs: readonly ServiceSpec[];
  policies?: VolumePolicies;
  /** Names of other stacks' services that are removed, as this stack gets their volumes. Default: none. */
  predecessors?: readonly string[];
  /** What the nodes have in the folders that pin services. Default: unknown. */
  disks?: Disks;
}

/** True if the plan depends on the volumes on the machines. It doesn't for services that stay pinned as they are. */
export function needsCopies(stack: StackToPin, snapshot: SwarmSnapshot): boolean {
  const all = snapshot.services.map(({ Spec }) => Spec);
  return new Planner(stack, snapshot, new Map()).demands.some(
    ({ spec, volumes, running }) =>
      !running ||
      !pinOf(running.Spec) ||
      dataVolumes(running.Spec, all).join() !== volumes.join() ||
      ownConstraints(running.Spec).join() !== ownConstraints(spec).join(),
  );
}

/** Lists the services that the stack's own volumes would pin on an empty swarm, each with these volumes. */
export function demandedPins(stack: StackToPin): { service: string; volumes: string[] }[] {
  const { demands } = new Planner(stack, { services: [], tasks: [], nodes: [] }, new Map());
  return demands.map(({ spec, volumes }) => ({ service: spec.Name, volumes }));
}

/**
 * Pins a running service to the nodes where it runs. A new service gets the nodes that have its volumes; if no node has
 * them, the best nodes by {@link rankNodes}.
 * @param snapshot the whole swarm, as stacks can share volumes
 */
export function planPins(stack: StackToPin, snapshot: SwarmSnapshot, copies: Copies): PinPlan {
  return new Planner(stack, snapshot, copies).plan();
}

class Planner {
  readonly demands: Demand[];
  private readonly specs: ServiceSpec[];
  /** All services of the swarm after the deployment. */
  private readonly future: ServiceSpec[];
  private readonly placements: Placement[] = [];
  private readonly disks: Disks;

  constructor(
    { name, specs, policies, predecessors = [], disks = new Map() }: StackToPin,
    private readonly snapshot: SwarmSnapshot,
    private readonly copies: Copies,
  ) {
    this.disks = disks;
    const pinsNothing = (volume: string): boolean =>
      !isFolder(volume) && (policyOf(volume, policies) === 'disposable' || this.isShared(volume));
    this.specs = specs.map((spec) => withDisposable(spec, localNames(volumeMounts(spec)).filter(pinsNothing)));
    const stays = (spec: ServiceSpec): boolean => stackOf(spec) !== name && !predecessors.includes(spec.Name);
    this.future = [...this.specs, ...snapshot.services.map(({ Spec }) => Spec).filter(stays)];
    this.demands = this.specs.flatMap((spec): Demand[] => {
      const volumes = dataVolumes(spec, this.future);
      // A global service needs no pin, as each of its tasks stays on its node.
      if (volumes.length === 0 || isGlobal(spec.Mode)) return [];
      const running = snapshot.services.find(({ Spec }) => Spec.Name === spec.Name);
      return [{ spec, volumes, running }];
    });
  }

  plan(): PinPlan {
    const refusals: PinRefusal[] = [];
    // Running services are placed first, so that new ones and jobs follow them.
    const follows = ({ running, spec }: Demand): boolean => !running || isAnyJob(spec);
    for (const demand of [...this.demands.filter((one) => !follows(one)), ...this.demands.filter(follows)]) {
      const lost = this.lostPin(demand);
      if (lost) {
        this.pinTo(demand, [], lost.hostnames);
        continue;
      }
      const nodes = this.nodesFor(demand);
      if ('reason' in nodes) refusals.push(nodes);
      else if (nodes.length > 0) this.pinTo(demand, nodes, nodes.map(nameOf));
    }
    const pinned = new Map(this.placements.map(({ spec }) => [spec.Name, spec]));
    return { specs: this.specs.map((spec) => pinned.get(spec.Name) ?? spec), placements: this.placements, refusals };
  }

  private pinTo(demand: Demand, nodes: ApiNode[], hostnames: Pin['hostnames']): void {
    const spec = withPin(demand.spec, { kind: 'pinned', hostnames }, demand.volumes);
    this.placements.push({ ...demand, nodes, spec });
  }

  /**
   * Returns the pin of a service whose nodes have left the swarm with one of these volumes. It is kept, so that the
   * service waits instead of starting on an old copy.
   */
  private lostPin({ volumes, running }: Demand): Pin | undefined {
    const isLost = (volume: string, service: ApiService): boolean => {
      if (!mounts(service.Spec, volume) || pinOf(service.Spec) === undefined) return false;
      if (nodesWithDataOf(service, this.snapshot).length > 0) return false;
      // A folder isn't lost if a remaining node has files in it: the user has copied it there.
      if (this.snapshot.nodes.some((node) => this.hasFilesIn(volume, node))) return false;
      // The pin of another service only counts while the volume has no live copy.
      return service === running || liveNodes(volume, this.snapshot).length === 0;
    };
    const lost = this.snapshot.services.find((service) => volumes.some((volume) => isLost(volume, service)));
    return lost && pinOf(lost.Spec);
  }

  /**
   * Narrows the nodes that fit a service down to those with all its volumes, then to those with its folders. If that
   * leaves too few, as for a new volume, the best other nodes are added. For example, a service with `uploads` on node1
   * and a new volume `cache` gets node1. With `cache` on node2, it is refused.
   */
  private nodesFor(demand: Demand): ApiNode[] | PinRefusal {
    const { spec, volumes } = demand;
    const fitting = this.snapshot.nodes.filter((node) => fits(node, spec));
    // The nodes with all data that was looked at so far. Undefined until a volume or folder is found on any node.
    let withData: ApiNode[] | undefined;
    // Swarm can't tie a replica to a node. So replicas with volumes of their own are not spread over further copies.
    const mostCopies = mountsIn(spec).some(isForEachReplica) ? nodesNeeded(spec) : replicasOf(spec);
    for (const volume of volumes.filter((name) => !isFolder(name))) {
      const { nodes, usedBy } = this.locate(volume, demand);
      const usable = nodes.filter((node) => (withData ?? fitting).includes(node));
      const refusal = { service: spec.Name, volume };
      const hasRivalCopies = usedBy === 'nobody' && usable.length > mostCopies;
      if (hasRivalCopies) return { ...refusal, reason: 'ambiguous', nodes: usable };
      if (usable.length > 0) {
        withData = usable;
        continue;
      }
      // The service can't run where the volume is. That is refused if the volume may have data there, with one
      // exception: if its constraints keep it apart from the volume's other services, it gets a copy of its own.
      const hasOwnCopy = usedBy === 'others' && !nodes.some((node) => fitting.includes(node));
      const mayHaveData = nodes.some((node) => !this.copies.has(node.ID) || this.hasCopy(node, volume));
      if (mayHaveData && !hasOwnCopy) return { ...refusal, reason: 'elsewhere', nodes };
    }
    for (const folder of volumes.filter(isFolder)) {
      const nodes = this.nodesForFolder(folder, demand, withData ?? fitting);
      if ('reason' in nodes) return nodes;
      if (nodes.length > 0) withData = nodes;
    }
    const chosen = withData ?? [];
    const missingCount = nodesNeeded(spec) - chosen.length;
    if (missingCount <= 0) return chosen;
    const candidates = fitting.filter((node) => !chosen.includes(node));
    return [...chosen, ...rankNodes(candidates, spec, this.load(), this.preferencesOf(demand)).slice(0, missingCount)];
  }

  /**
   * Chooses among the `allowed` nodes for a service that mounts a folder. The service stays where the folder is in use.
   * If its constraints exclude those nodes, it gets the best nodes that have the folder, as users copy folders
   * themselves. That is refused if the service would leave its files for an empty folder.
   */
  private nodesForFolder(folder: string, demand: Demand, allowed: readonly ApiNode[]): ApiNode[] | PinRefusal {
    const { spec, running, volumes } = demand;
    const homes = running ? nodesWithDataOf(running, this.snapshot) : [];
    const isMounted =
      running && mountedData({ spec: running.Spec }).some(({ source, device }) => [source, device].includes(folder));
    const { nodes: inUse, usedBy }: Location =
      isMounted && homes.length > 0 ? { nodes: homes, usedBy: 'itself' } : this.locate(folder, demand);
    const staying = inUse.filter((node) => allowed.includes(node));
    if (staying.length > 0) return staying;

    const withFolder = nodesWithFolder(folder, this.disks);
    const usable = this.snapshot.nodes.filter((node) => withFolder.includes(node.ID) && allowed.includes(node));
    const mayHaveFiles = (node: ApiNode): boolean => !this.disks.has(node.ID) || this.hasFilesIn(folder, node);
    const leavesFiles = usedBy === 'itself' && inUse.some(mayHaveFiles);
    const findsFiles = usable.some((node) => this.hasFilesIn(folder, node));
    if (leavesFiles && !findsFiles) return { reason: 'elsewhere', service: spec.Name, volume: folder, nodes: inUse };

    const hasAllFolders = ({ ID }: ApiNode): boolean =>
      volumes.filter(isFolder).every((one) => nodesWithFolder(one, this.disks).includes(ID));
    return rankNodes(usable, spec, this.load(), [
      hasAllFolders,
      (node) => homes.includes(node),
      ...this.preferencesOf(demand),
    ]).slice(0, nodesNeeded(spec));
  }

  private hasFilesIn(folder: string, { ID }: ApiNode): boolean {
    return this.disks.get(ID)?.paths.get(folder)?.content === 'files';
  }

  /**
   * Finds the nodes with a volume's data. The first of these that has any nodes counts:
   * 1. The nodes on which the service itself has used the volume.
   * 2. The nodes to which this plan has pinned other services with the volume, preferably those that write to it.
   * 3. The nodes with a live copy.
   * 4. The nodes with any copy.
   */
  private locate(volume: string, { spec, running }: Demand): Location {
    // A job's last node doesn't count: the job follows the volume, which may have moved since that run.
    const hasUsedIt = running && mounts(running.Spec, volume) && !isAnyJob(spec);
    const homes = hasUsedIt ? nodesWithDataOf(running, this.snapshot) : [];
    if (homes.length > 0) return { nodes: homes, usedBy: 'itself' };

    const placed = this.placements.filter(({ volumes }) => volumes.includes(volume));
    const writers = placed.filter((other) => writesTo(other.spec, volume));
    const planned = new Set((writers.length > 0 ? writers : placed).flatMap(({ nodes }) => nodes));
    if (planned.size > 0) return { nodes: [...planned], usedBy: 'others' };

    const live = liveNodes(volume, this.snapshot);
    if (live.length > 0) return { nodes: live, usedBy: this.hasOtherWriter(volume, spec) ? 'others' : 'nobody' };

    return { nodes: this.snapshot.nodes.filter((node) => this.hasCopy(node, volume)), usedBy: 'nobody' };
  }

  /** True if another running service writes to the volume after the deployment. */
  private hasOtherWriter(volume: string, spec: ServiceSpec): boolean {
    const writers = this.future.filter((next) => next.Name !== spec.Name && writesTo(next, volume));
    return writers.some(({ Name }) => serviceNamed(Name, this.snapshot) !== undefined);
  }

  /**
   * Returns the preferences among nodes, the most important first: the node has a copy of one of the service's volumes;
   * it has the existing volumes of all its partners; it meets the constraints of all its partners. The partners are the
   * service itself, and the services that share volumes with it, also through others.
   */
  private preferencesOf(demand: Demand): ((node: ApiNode) => boolean)[] {
    const partners = connected([demand], this.demands);
    const locations = partners.flatMap((partner) =>
      partner.volumes.map((volume) => this.locate(volume, partner).nodes),
    );
    return [
      (node) => demand.volumes.some((volume) => this.hasCopy(node, volume)),
      (node) => locations.every((nodes) => nodes.length === 0 || nodes.includes(node)),
      (node) => partners.every(({ spec }) => fits(node, spec)),
    ];
  }

  /** Returns what runs on each node. The new services of this plan count too, so that they spread over the nodes. */
  private load(): Load {
    const load = loadIn(this.snapshot);
    return (node) => [
      ...load(node),
      ...this.placements.filter(({ nodes, running }) => !running && nodes.includes(node)).map(({ spec }) => spec),
    ];
  }

  private hasCopy({ ID }: ApiNode, volume: string): boolean {
    return this.copies.get(ID)?.some(({ Name }) => Name === volume) ?? false;
  }

  /** True for an external volume that the machines mount from elsewhere. */
  private isShared(volume: string): boolean {
    const copies = [...this.copies.values()].flat().filter(({ Name }) => Name === volume);
    return copies.length > 0 && !copies.some(isLocal);
  }
}

/** True if a node meets the user's constraints, even if it is down. The entry of an interrupted join never fits. */
function fits(node: ApiNode, spec: ServiceSpec): boolean {
  return !isStaleJoin(node) && matchesConstraints(node, ownConstraints(spec));
}
