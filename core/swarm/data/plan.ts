/** Plans what a change of a stack means for its data: the mounts to add, the files to move, and the losses to refuse. */
import type { ApiService, ServiceSpec } from '../../docker/types';
import { type Carry, planCarries } from './carry';
import { keepImageVolumes } from './image-volumes';
import { type Inventory, nodesThatMayHave, unnamedData, workloadOf } from './inventory';
import { findLosses, type Loss, oncePerSource } from './judge';
import { findNodeStorage } from './node-storage';
import { keptMounts, withKeptMounts } from './volumes/kept-mounts';
import { withNodeStorage } from './volumes/marks';

export interface TaskChanges {
  /** All services of the stack afterwards. */
  specs: readonly ServiceSpec[];
  /** Names of the services whose tasks are started, replaced or removed. */
  touched: ReadonlySet<string>;
  /** Id of the only node whose tasks end or start, as in a drain. Default: those of all nodes do. */
  nodeId?: string;
}

export interface DataPlan {
  /** With the mounts that keep image volumes, and with the storage that keeps them on their nodes. */
  specs: ServiceSpec[];
  /** The running services that lose their tasks, each with the files to move beforehand. */
  ending: { service: ApiService; carries: Carry[] }[];
  losses: Loss[];
}

export function planData({ specs, touched, nodeId }: TaskChanges, inventory: Inventory): DataPlan {
  const { nodes, disks, services, record } = inventory;
  const keep = (spec: ServiceSpec, before: ServiceSpec | undefined, all: readonly ServiceSpec[]): ServiceSpec =>
    keepImageVolumes(workloadOf(spec, inventory), before, { policies: record.policies, nodes, disks, specs: all });
  const running = services.map(({ Spec }) => Spec);
  const kept = new Map(running.map((spec) => [spec.Name, touched.has(spec.Name) ? keep(spec, spec, running) : spec]));
  const next = specs.map((spec) => {
    const before = kept.get(spec.Name);
    // A new mount would restart a service that nothing else restarts.
    const mounted =
      before && !touched.has(spec.Name) ? withKeptMounts(spec, keptMounts(before)) : keep(spec, before, specs);
    return withNodeStorage(mounted, findNodeStorage(mounted, inventory));
  });
  const ending = services
    .filter(({ Spec }) => touched.has(Spec.Name))
    .map((service) => {
      const { Name } = service.Spec;
      const successor = next.find((spec) => spec.Name === Name);
      return { service, carries: planCarries(service, kept.get(Name) ?? service.Spec, successor, inventory) };
    });
  const losses = [...touched].flatMap((name): Loss[] => {
    const { service, carries = [] } = ending.find((one) => one.service.Spec.Name === name) ?? {};
    const carried = new Map(carries.map(({ mount, place }) => [mount.Target, place]));
    const spec = next.find(({ Name }) => Name === name);
    if (spec) return findLosses({ spec, others: next.filter((other) => other !== spec), carried }, inventory);
    // Named volumes outlast a removed service, but swarm deletes its unnamed ones.
    const stuck = service ? unnamedData(service, inventory).filter(({ path }) => !carried.has(path)) : [];
    return stuck.map((entry) => ({ entry, reason: 'unreadable', nodes: nodesThatMayHave(entry, inventory) }));
  });
  const isElsewhere = (loss: Loss): boolean => nodeId !== undefined && 'node' in loss && loss.node?.ID !== nodeId;
  return { specs: next, ending, losses: oncePerSource(losses.filter((loss) => !isElsewhere(loss))) };
}
