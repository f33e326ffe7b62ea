/**
 * Finds a swarm's managers for the nodes in a state of format 2, which store none (missing-managers.ts). The provider
 * exports the whole state for this: Pulumi passes it only the properties of one resource at a time, and `pulumi
 * destroy` gets to the Cluster only after its nodes.
 */
import { messageOf, StepError } from '../../core/errors';
import { grouped } from '../../core/records';
import { withoutLoginAndProxy } from '../../core/ssh/login';
import { withoutConnectionLines } from '../../core/state/connection-encoding';
import { environmentOf, nameOf, projectOf } from '../../core/state/urn';
import { SIGNATURE_KEY } from '../../core/state/values';
import { type ManagerEndpoint } from '../../core/swarm/endpoints';
import { readWithRetries, type ExportedResource, exportState } from '../run/stored-state';

export interface StoredSwarm {
  /** Without logins and jump hosts. */
  managers: ManagerEndpoint[];
}

/** Reads the state at most once in a run. */
export class StoredSwarms {
  private swarms?: Promise<Map<string, StoredSwarm>>;

  constructor(private readonly read = exportState) {}

  /**
   * Returns the swarm of a node.
   * @throws StepError if the state can't be read, or is not the one with this node
   */
  async of(clusterId: string, urn: string): Promise<StoredSwarm> {
    // Only states in a folder or bucket have this format, and their organization always has the same name.
    const stack = `organization/${projectOf(urn)}/${environmentOf(urn)}`;
    try {
      this.swarms ??= readWithRetries(this.read, stack).then(swarmsById);
      const swarm = (await this.swarms).get(clusterId);
      if (!swarm) throw new Error(`the state has no swarm ${clusterId}`);
      return swarm;
    } catch (error) {
      throw new StepError({
        subject: nameOf(urn),
        step: 'reading the managers from the state',
        cause: messageOf(error).trim(),
        fix: `run it where \`pulumi stack export --stack ${stack}\` works, such as in the project’s folder`,
      });
    }
  }
}

/**
 * Returns the swarms by id. Their managers are those that the Cluster declares, and the nodes that still are managers.
 * After a failed change of the managers, only the latter may answer.
 */
function swarmsById(resources: readonly ExportedResource[]): Map<string, StoredSwarm> {
  const clustersAndNodes = ['swarm:index:Cluster', 'swarm:index:Node'].flatMap((type) =>
    resources.filter((resource) => resource.type === type),
  );
  const swarms = grouped(clustersAndNodes, ({ outputs }) =>
    typeof outputs?.clusterId === 'string' ? outputs.clusterId : '',
  );
  return new Map(
    [...swarms].map(([clusterId, ofSwarm]) => {
      // Both the Cluster and a Node may list a manager. The first entry of each name counts.
      const byName = grouped(ofSwarm.flatMap(managersIn), ({ name }) => name);
      return [clusterId, { managers: [...byName.values()].flatMap((same) => same.slice(0, 1)) }];
    }),
  );
}

/**
 * Returns the managers that a Cluster declares, or a Node itself if it is a manager. Leaves out a manager whose name,
 * address or connection is stored as a secret, which SIGNATURE_KEY marks.
 */
function managersIn({ type, inputs = {}, outputs }: ExportedResource): ManagerEndpoint[] {
  const isNode = type === 'swarm:index:Node';
  if (isNode && outputs?.role !== 'manager') return [];
  const complete = withoutConnectionLines(inputs);
  const managers = [isNode ? complete : (complete.managers ?? [])].flat() as unknown as ManagerEndpoint[];
  return managers
    .filter((manager) => !(SIGNATURE_KEY in manager))
    .map(({ name, address, connection }) => ({ name, address, connection: withoutLoginAndProxy(connection) }))
    .filter((manager) => !JSON.stringify(manager).includes(SIGNATURE_KEY));
}
