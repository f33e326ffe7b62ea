/**
 * Wraps every resource, so that its code sees only today's format of the state. The wrapper adds the number of the
 * format to the outputs that are stored. From stored outputs, it removes that number again, and upgrades the properties
 * of an earlier release (properties.ts).
 */
import { FORMAT, isOldFormat } from '../../core/old-formats/format';
import { type PropertyMap } from '../../core/state/values';
import { type AnyResource, type Existing, IncompleteError } from '../protocol/resource';
import { type Run } from '../run/run';
import { withFirstHostUpdate } from './first-host-update';
import { withFirstStackUpdate } from './first-stack-update';
import { withOpenRegistryCheck } from './open-registries';
import { upgradeProperties } from './properties';

/** Types of earlier releases without any effect: they leave the state silently. */
export const RETIRED_TYPES = ['swarm:index:AdvertiseAddress'];

/** Further wrappers, for the steps of an upgrade that need the new inputs or the machines. */
const FIRST_UPDATES: Readonly<Record<string, (resource: AnyResource, run: Run) => AnyResource>> = {
  'swarm:index:Preflight': withOpenRegistryCheck,
  'swarm:index:Host': withFirstHostUpdate,
  'swarm:index:Stack': withFirstStackUpdate,
};

type Stored = Existing<PropertyMap, PropertyMap>;

export function withOldFormats(plain: AnyResource, run: Run): AnyResource {
  const { token } = plain;
  const resource = FIRST_UPDATES[token]?.(plain, run) ?? plain;
  const upgraded = (old: Stored): Stored => {
    const { format, ...outputs } = old.outputs;
    // An import has no outputs yet.
    const isOld = Object.keys(old.outputs).length > 0 && isOldFormat(`the state of ${token} ${old.id}`, format);
    if (!isOld) return { ...old, outputs };
    // The properties have the same shape in formats 8 and 9.
    if (format !== undefined) return { ...old, outputs, isOldFormat: true };
    const properties = upgradeProperties(token, { inputs: old.inputs, outputs });
    return { ...old, ...properties, isOldFormat: true, isUnnumbered: true };
  };
  return Object.assign(Object.create(resource) as AnyResource, {
    diff: (old, news, context) => resource.diff(upgraded(old), news, context),
    preview: (news, old) => withFormat(resource.preview(news, old && upgraded(old)) as PropertyMap),
    create: async (inputs, context) => {
      const { id, outputs } = await resource.create(inputs, context).catch(rethrowWithFormat);
      return { id, outputs: withFormat(outputs) };
    },
    update: async (old, inputs, context) =>
      withFormat(await resource.update(upgraded(old), inputs, context).catch(rethrowWithFormat)),
    read: async (stored, context) => {
      const old = upgraded(stored);
      const found = await resource.read(old, context);
      // A resource keeps its old format through a refresh, so that its first update still happens.
      const format = old.isOldFormat ? stored.outputs.format : FORMAT;
      return found && { ...found, outputs: { ...found.outputs, format } };
    },
    delete: (old, context) => resource.delete(upgraded(old), context),
    ...(resource.verify && { verify: async (old, news, context) => resource.verify?.(upgraded(old), news, context) }),
    ...(resource.describe && {
      describe: (news, old, secretPaths) => resource.describe?.(news, old && upgraded(old), secretPaths) ?? [],
    }),
    ...(resource.warnInPreview && {
      warnInPreview: async (news, old, context) => resource.warnInPreview?.(news, old && upgraded(old), context),
    }),
  } satisfies Partial<AnyResource>);
}

function withFormat(outputs: PropertyMap): PropertyMap {
  return { ...outputs, format: FORMAT };
}

/** An incomplete resource is stored too, so its outputs also get the number of the format. */
function rethrowWithFormat(error: unknown): never {
  if (!(error instanceof IncompleteError)) throw error;
  throw new IncompleteError(error.id, withFormat(error.outputs as PropertyMap), error.cause);
}
