/**
 * Managers that the state has only once. A program can pass them as a text (components/shared-managers.ts): their list as
 * JSON, without logins and jump hosts, which are those of the resource's own machine. Such a text isn't stored.
 */
import { isRecord } from '../../core/records';
import { type AnyResource } from '../protocol/resource';
import { UNKNOWN, type PropertyMap } from '../protocol/values';
import { type ManagerEndpoint } from './endpoints';
import { type StoredManagers } from './stored-managers';

/** Wraps a resource of a machine, so that it gets its managers as a list. */
export function withSharedManagers(resource: AnyResource, stored: Pick<StoredManagers, 'of'>): AnyResource {
  /** A node's refresh and deletion only get what it has stored. */
  const complete = async (inputs: PropertyMap, urn: string): Promise<PropertyMap> => {
    const { managers, clusterId, name, address, connection } = inputs;
    if (managers !== undefined || typeof clusterId !== 'string') return withList(inputs);
    const found = await stored.of(clusterId, urn);
    // If the rest of the swarm has left the state, only the machine itself can tell what has become of it.
    return found.length > 0 ? withManagers(inputs, found) : { ...inputs, managers: [{ name, address, connection }] };
  };
  return Object.assign(Object.create(resource) as AnyResource, {
    // In a preview, the text is unknown as long as anything about a manager is.
    unstored: (inputs) =>
      typeof inputs.managers === 'string' || inputs.managers === UNKNOWN
        ? ['managers']
        : (resource.unstored?.(inputs) ?? []),
    check: (inputs, context) => resource.check(withList(inputs as PropertyMap), context),
    diff: (old, news, context) => resource.diff(old, withList(news as PropertyMap), context),
    describe: (news, ...rest) => resource.describe?.(withList(news as PropertyMap), ...rest) ?? [],
    preview: (news, old) => resource.preview(withList(news as PropertyMap), old),
    create: async (inputs, context) => resource.create(await complete(inputs, context.urn), context),
    update: async (old, inputs, context) => resource.update(old, await complete(inputs, context.urn), context),
    read: async (old, context) => {
      const inputs = await complete(old.inputs, context.urn);
      const found = await resource.read({ ...old, inputs }, context);
      return found && inputs !== old.inputs ? { ...found, inputs: { ...found.inputs, managers: undefined } } : found;
    },
    delete: async (old, context) =>
      resource.delete({ ...old, inputs: await complete(old.inputs, context.urn) }, context),
  } satisfies Partial<AnyResource>);
}

function withList(inputs: PropertyMap): PropertyMap {
  const { managers } = inputs;
  return typeof managers === 'string' ? withManagers(inputs, parse(managers)) : inputs;
}

function parse(text: string): ManagerEndpoint[] {
  try {
    const managers: unknown = JSON.parse(text);
    if (Array.isArray(managers)) return managers as ManagerEndpoint[];
  } catch {
    // The parser's message would quote the text.
  }
  throw new Error('managers: expected a list of managers, each with name, address and connection');
}

/** Adds the machine's jump host to each manager. Its login follows in `withLogins`. */
function withManagers(inputs: PropertyMap, managers: readonly ManagerEndpoint[]): PropertyMap {
  const proxy = isRecord(inputs.connection) ? inputs.connection.proxy : undefined;
  const reached = proxy ? managers.map((one) => ({ ...one, connection: { ...one.connection, proxy } })) : managers;
  return { ...inputs, managers: reached as unknown as PropertyMap[] };
}
