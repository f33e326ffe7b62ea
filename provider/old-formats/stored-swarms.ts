/**
 * Finds a swarm's managers in a state of format 2. Pulumi gives a provider only the properties of one resource at a time, and
 * `pulumi destroy` comes to the Cluster after its nodes, so the provider has the state exported.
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
      const swarm = (await (this.swarms ??= readWithRetries(this.read, stack).then(swarmsById))).get(clusterId);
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
 * Returns the swarms by id. Their managers are those that the Cluster declares, and the nodes that still are managers. After a failed
 * change of the managers, only the latter may answer.
 */
function swarmsById(resources: readonly ExportedResource[]): Map<string, StoredSwarm> {
  const parts = ['swarm:index:Cluster', 'swarm:index:Node'].flatMap((type) =>
    resources.filter((one) => one.type === type),
  );
  const swarms = grouped(parts, ({ outputs }) => (typeof outputs?.clusterId === 'string' ? outputs.clusterId : ''));
  return new Map(
    [...swarms].map(([clusterId, own]) => {
      const byName = grouped(own.flatMap(managersIn), ({ name }) => name);
      return [clusterId, { managers: [...byName.values()].flatMap((same) => same.slice(0, 1)) }];
    }),
  );
}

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
