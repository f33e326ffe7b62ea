/**
 * A Node reaches its swarm through its input `managers`, which nodes in a state of format 2 lack. The next `up` stores
 * it, but a refresh or a deletion may come first. For these, the managers are taken from the rest of the state.
 */
import { isRecord } from '../../core/records';
import { type PropertyMap } from '../../core/state/values';
import { type AnyResource } from '../protocol/resource';
import { type StoredSwarm, type StoredSwarms } from './stored-swarms';

/** Wraps the resource Node, so that it gets the missing managers from the rest of the state. */
export function withStoredManagers(resource: AnyResource, stored: Pick<StoredSwarms, 'of'>): AnyResource {
  const swarmIfManagersMissing = async (inputs: PropertyMap, urn: string): Promise<StoredSwarm | undefined> => {
    const { managers, clusterId } = inputs;
    if (managers !== undefined || typeof clusterId !== 'string') return undefined;
    return stored.of(clusterId, urn);
  };
  return Object.assign(Object.create(resource) as AnyResource, {
    // `diff` is synchronous, and can't read the state. It takes the node itself as the only manager, if it is one.
    diff: (old, news, context) => {
      const { name, address, connection, managers } = old.inputs;
      const known = managers ?? (old.outputs.role === 'manager' ? [{ name, address, connection }] : []);
      return resource.diff({ ...old, inputs: { ...old.inputs, managers: known } }, news, context);
    },
    read: async (old, context) => {
      const swarm = await swarmIfManagersMissing(old.inputs, context.urn);
      if (!swarm) return resource.read(old, context);
      const found = await resource.read({ ...old, inputs: withManagers(old.inputs, swarm) }, context);
      // The added managers aren't stored: they have copies of the jump host's secrets, which aren't marked as secret.
      return found && { ...found, inputs: { ...found.inputs, managers: undefined } };
    },
    delete: async (old, context) => {
      const swarm = await swarmIfManagersMissing(old.inputs, context.urn);
      if (!swarm) return resource.delete(old, context);
      await resource.delete({ ...old, inputs: withManagers(old.inputs, swarm) }, context);
    },
  } satisfies Partial<AnyResource>);
}

/**
 * Adds the managers to a node's inputs, each with the node's jump host. They have no login: the resource Node gives
 * them the node's own (`withLogins` in run/inputs.ts).
 */
function withManagers(inputs: PropertyMap, { managers }: StoredSwarm): PropertyMap {
  const { name, address, connection } = inputs;
  // If the rest of the swarm has left the state, only the machine itself can tell what has become of it.
  if (managers.length === 0) return { ...inputs, managers: [{ name, address, connection }] };
  const proxy = isRecord(connection) ? connection.proxy : undefined;
  const withProxy = proxy ? managers.map((one) => ({ ...one, connection: { ...one.connection, proxy } })) : managers;
  return { ...inputs, managers: withProxy as unknown as PropertyMap[] };
}
