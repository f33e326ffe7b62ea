/**
 * Remembers all managers of a swarm that a run has heard of. While managers are being replaced, a resource that is
 * being deleted knows only the old ones, and a new resource only the new ones. `Access` also asks the managers in this
 * list.
 */
import { type ManagerEndpoint } from '../../core/swarm/endpoints';

/** By swarm id and machine name. */
type Managers = Map<string, Map<string, ManagerEndpoint>>;

export class KnownManagers {
  private readonly current: Managers = new Map();
  private readonly former: Managers = new Map();

  /** Sets the managers that the environment declares in this run. */
  declare(clusterId: string, managers: readonly ManagerEndpoint[]): void {
    this.current.set(clusterId, new Map(managers.map((manager) => [manager.name, manager])));
  }

  /** Returns the managers that the environment declares; none while it is destroyed. */
  declared(clusterId: string | undefined): ManagerEndpoint[] {
    return [...(this.current.get(clusterId ?? '')?.values() ?? [])];
  }

  /** Adds managers from before this run: while they are being replaced, only they can answer. */
  addFormer(clusterId: string, managers: readonly ManagerEndpoint[]): void {
    const known = this.former.get(clusterId) ?? new Map<string, ManagerEndpoint>();
    for (const manager of managers) known.set(manager.name, manager);
    this.former.set(clusterId, known);
  }

  /** Returns the declared managers, followed by the former managers. */
  all(clusterId: string | undefined): ManagerEndpoint[] {
    return [...this.declared(clusterId), ...(this.former.get(clusterId ?? '')?.values() ?? [])];
  }
}
