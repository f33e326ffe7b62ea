/**
 * Plans what a change of a stack means for its data: the mounts to add, the files to move, and the losses to refuse.
 */
import type { ApiService, ServiceSpec } from '../../docker/types';
import { type Carry, planCarries } from './carry';
import { keepImageVolumes } from './image-volumes';
import { type Inventory, nodesThatMayHave, unnamedData, workloadOf } from './inventory';
import { findLosses, type Loss, oncePerSource } from './judge';
import { findNodeStorage } from './node-storage';
import { keptMounts, withKeptMounts } from './volumes/kept-mounts';
import { withNodeStorage } from './volumes/marks';
import type { MovedMount } from './volumes/moved-mounts';

export interface TaskChanges {
  /** All services of the stack afterwards. */
  specs: readonly ServiceSpec[];
  /** Names of the services whose tasks are started, replaced or removed. */
  touched: ReadonlySet<string>;
  /** Id of the only node whose tasks end or start, as in a drain. Default: those of all nodes do. */
  nodeId?: string;
}

export interface DataPlan {
  /** The services to deploy, with their kept mounts, and with a label that lists the data which ties each to a node. */
  specs: ServiceSpec[];
  /** The running services that lose their tasks, each with the files to move beforehand. */
  ending: EndingService[];
  /** The data that a service would no longer find. */
  losses: Loss[];
  /** The volumes and folders that a service gets at another path. */
  moves: MovedMount[];
}

interface EndingService {
  service: ApiService;
  carries: Carry[];
}

/**
 * Plans a change before any task is replaced. For example, a release changes a service whose image has `VOLUME /data`,
 * and whose compose file mounts nothing there. The plan adds a kept mount at `/data`, and a carry of the running task's
 * files to that mount.
 */
export function planData({ specs, touched, nodeId }: TaskChanges, inventory: Inventory): DataPlan {
  const before = runningSpecs(touched, inventory);
  const after = specs.map((spec) => {
    const running = before.get(spec.Name);
    // An untouched service gets no new mount, as that would restart it.
    const mounted =
      running && !touched.has(spec.Name)
        ? withKeptMounts(spec, keptMounts(running))
        : addKeptMounts(spec, running, specs, inventory);
    return withNodeStorage(mounted, findNodeStorage(mounted, inventory));
  });
  const ending = inventory.services
    .filter(({ Spec }) => touched.has(Spec.Name))
    .map((service) => {
      const { Name } = service.Spec;
      const next = after.find((spec) => spec.Name === Name);
      return { service, carries: planCarries(service, before.get(Name) ?? service.Spec, next, inventory) };
    });
  const found = [...touched].flatMap((name) => lossesOf(name, after, ending, inventory));
  // Only missing data has a `node`. Data that is left behind counts whichever node is concerned.
  const isOnOtherNode = (loss: Loss): boolean => nodeId !== undefined && 'node' in loss && loss.node?.ID !== nodeId;
  const losses: Loss[] = [];
  const moves: MovedMount[] = [];
  for (const loss of oncePerSource(found.filter((one) => !isOnOtherNode(one)))) {
    const { service, source, path } = loss.entry;
    if (loss.reason === 'target') moves.push({ service, source, from: path, to: loss.path ?? path });
    else losses.push(loss);
  }
  return { specs: after, ending, losses, moves };
}

/** Returns the running services by name. Touched ones have the kept mounts that they need before their tasks end. */
function runningSpecs(touched: ReadonlySet<string>, inventory: Inventory): Map<string, ServiceSpec> {
  const all = inventory.services.map(({ Spec }) => Spec);
  return new Map(
    all.map((spec) => [spec.Name, touched.has(spec.Name) ? addKeptMounts(spec, spec, all, inventory) : spec]),
  );
}

/** @param all the services of its stack */
function addKeptMounts(
  spec: ServiceSpec,
  running: ServiceSpec | undefined,
  all: readonly ServiceSpec[],
  inventory: Inventory,
): ServiceSpec {
  const { nodes, disks, record } = inventory;
  return keepImageVolumes(workloadOf(spec, inventory), running, {
    policies: record.policies,
    nodes,
    disks,
    specs: all,
  });
}

/** Lists the data that one touched service would lose. @param after all services of the stack after the change */
function lossesOf(
  name: string,
  after: readonly ServiceSpec[],
  ending: readonly EndingService[],
  inventory: Inventory,
): Loss[] {
  const running = ending.find(({ service }) => service.Spec.Name === name);
  const carried = new Map(running?.carries.map(({ mount, place }) => [mount.Target, place]));
  const spec = after.find(({ Name }) => Name === name);
  if (spec) return findLosses({ spec, others: after.filter((other) => other !== spec), carried }, inventory);
  if (!running) return [];
  // The service is removed. Its named volumes stay, but swarm deletes the unnamed ones whose files can't be carried.
  return unnamedData(running.service, inventory)
    .filter(({ path }) => !carried.has(path))
    .map((entry) => ({ entry, reason: 'unreadable', nodes: nodesThatMayHave(entry, inventory) }));
}
