/**
 * The edge at which the state's old formats enter the provider. Each resource stores the number of its format among its
 * outputs, and gets only today's properties, without that number.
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

/** The steps that no pure function can take, as they need the new inputs or the machines. */
const FIRST_UPDATES: Readonly<Record<string, (resource: AnyResource, run: Run) => AnyResource>> = {
  'swarm:index:Preflight': withOpenRegistryCheck,
  'swarm:index:Host': withFirstHostUpdate,
  'swarm:index:Stack': withFirstStackUpdate,
};

type Stored = Existing<PropertyMap, PropertyMap>;

export function withOldFormats(plain: AnyResource, run: Run): AnyResource {
  const { token } = plain;
  const resource = FIRST_UPDATES[token]?.(plain, run) ?? plain;
  const open = (old: Stored): Stored => {
    const { format, ...outputs } = old.outputs;
    // An import has no outputs yet.
    const isOld = Object.keys(old.outputs).length > 0 && isOldFormat(`the state of ${token} ${old.id}`, format);
    if (!isOld) return { ...old, outputs };
    return { ...old, ...upgradeProperties(token, { inputs: old.inputs, outputs }), isOldFormat: true };
  };
  return Object.assign(Object.create(resource) as AnyResource, {
    diff: (old, news, context) => resource.diff(open(old), news, context),
    preview: (news, old) => numbered(resource.preview(news, old && open(old)) as PropertyMap),
    create: async (inputs, context) => {
      const { id, outputs } = await resource.create(inputs, context).catch(numberIncomplete);
      return { id, outputs: numbered(outputs) };
    },
    update: async (old, inputs, context) =>
      numbered(await resource.update(open(old), inputs, context).catch(numberIncomplete)),
    read: async (stored, context) => {
      const old = open(stored);
      const found = await resource.read(old, context);
      // A refresh doesn't replace the first update.
      return found && { ...found, outputs: { ...found.outputs, format: old.isOldFormat ? undefined : FORMAT } };
    },
    delete: (old, context) => resource.delete(open(old), context),
    ...(resource.verify && { verify: async (old, news, context) => resource.verify?.(open(old), news, context) }),
    ...(resource.describe && {
      describe: (news, old, secretPaths) => resource.describe?.(news, old && open(old), secretPaths) ?? [],
    }),
    ...(resource.warnInPreview && {
      warnInPreview: async (news, old, context) => resource.warnInPreview?.(news, old && open(old), context),
    }),
  } satisfies Partial<AnyResource>);
}

function numbered(outputs: PropertyMap): PropertyMap {
  return { ...outputs, format: FORMAT };
}

function numberIncomplete(error: unknown): never {
  if (!(error instanceof IncompleteError)) throw error;
  throw new IncompleteError(error.id, numbered(error.outputs as PropertyMap), error.cause);
}
