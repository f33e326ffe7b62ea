/** Nodes of state format 2 store no managers. An `up` stores them, but a refresh or a deletion may come before that. */
import { isRecord } from '../../core/records';
import { type PropertyMap } from '../../core/state/values';
import { type AnyResource } from '../protocol/resource';
import { type StoredSwarm, type StoredSwarms } from './stored-swarms';

/** Wraps the resource Node, so that it gets the missing managers from the rest of the state. */
export function withStoredManagers(resource: AnyResource, stored: Pick<StoredSwarms, 'of'>): AnyResource {
  const swarmOf = async ({ managers, clusterId }: PropertyMap, urn: string): Promise<StoredSwarm | undefined> =>
    managers === undefined && typeof clusterId === 'string' ? stored.of(clusterId, urn) : undefined;
  return Object.assign(Object.create(resource) as AnyResource, {
    // A diff can't wait for the state, and knows at most the node itself.
    diff: (old, news, context) => {
      const { name, address, connection, managers } = old.inputs;
      const known = managers ?? (old.outputs.role === 'manager' ? [{ name, address, connection }] : []);
      return resource.diff({ ...old, inputs: { ...old.inputs, managers: known } }, news, context);
    },
    read: async (old, context) => {
      const swarm = await swarmOf(old.inputs, context.urn);
      if (!swarm) return resource.read(old, context);
      const found = await resource.read({ ...old, inputs: withManagers(old.inputs, swarm) }, context);
      // They have copies of the jump host's secrets, which aren't marked as such.
      return found && { ...found, inputs: { ...found.inputs, managers: undefined } };
    },
    delete: async (old, context) => {
      const swarm = await swarmOf(old.inputs, context.urn);
      if (!swarm) return resource.delete(old, context);
      await resource.delete({ ...old, inputs: withManagers(old.inputs, swarm) }, context);
    },
  } satisfies Partial<AnyResource>);
}

/** Adds the managers, behind the machine's jump host. Its login follows in `withLogins`. */
function withManagers(inputs: PropertyMap, { managers }: StoredSwarm): PropertyMap {
  const { name, address, connection } = inputs;
  // If the rest of the swarm has left the state, only the machine itself can tell what has become of it.
  if (managers.length === 0) return { ...inputs, managers: [{ name, address, connection }] };
  const proxy = isRecord(connection) ? connection.proxy : undefined;
  const reached = proxy ? managers.map((one) => ({ ...one, connection: { ...one.connection, proxy } })) : managers;
  return { ...inputs, managers: reached as unknown as PropertyMap[] };
}
