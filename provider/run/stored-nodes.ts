/** Finds the logins of nodes in the state. A refresh needs that, as it shows the provider no program. */
import type { ApiNode } from '../../core/docker/types';
import type { StoredResource } from '../../core/state/exported';
import { targetNodesAmong, withConnections } from '../../core/state/stored-machines';
import { environmentOf } from '../../core/state/urn';
import type { ManagerEndpoint } from '../../core/swarm/endpoints';
import { isAt } from '../../core/swarm/nodes';
import type { StoredState } from './stored-state';

/** Reads the state at most once in a run. */
export class StoredNodes {
  private resources?: Promise<StoredResource[]>;

  constructor(private readonly state: StoredState) {}

  /** @param urn of the resource that asks */
  async find(node: ApiNode, urn: string): Promise<ManagerEndpoint | undefined> {
    const resources = await (this.resources ??= this.state.readOther(environmentOf(urn), urn));
    const stored = [...withConnections<ManagerEndpoint>(resources, 'swarm:index:Node'), ...targetNodesAmong(resources)];
    const matching = stored.filter((one) => isAt(node, one));
    // Two swarms of one state may use the same private address.
    return matching.length === 1 ? matching[0] : undefined;
  }
}
