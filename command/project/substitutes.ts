/**
 * Lets `review`, `drift` and `up --only` do without the variables of `fromEnvironment` that they don't deploy. The program
 * gets the deployed values instead, so that an unset variable looks like no change.
 */
import { valueAt, type Keys } from '../../config/file/edit';
import { withPassedValues } from '../../config/file/passed-values';
import { pathText } from '../../config/file/places';
import {
  type ProcessVariables,
  type Reference,
  type Substitutes,
  SUBSTITUTES_VARIABLE,
  unsetReferences,
} from '../../config/file/references';
import { isRecord } from '../../core/records';
import type { StoredResource } from '../../core/state/exported';
import { nameOf } from '../../core/state/urn';
import type { NamedEnvironment } from '../target';
import { allResourcesOf, encryptedResourcesOf } from './pulumi/state';

/** The resources of a state, in its two forms. */
export interface DeployedState {
  encrypted: readonly StoredResource[];
  decrypted: readonly StoredResource[];
}

/**
 * Returns the environment variable that gives the program substitutes for these references.
 * @param target default: nothing is deployed
 * @throws Error if the state's secrets are needed, and can't be decrypted
 */
export function substitutesVariable(unset: readonly Reference[], target?: NamedEnvironment): Record<string, string> {
  if (unset.length === 0) return {};
  const encrypted = target ? encryptedResourcesOf(target) : [];
  const needsSecrets = encrypted.length > 0 && unset.some(({ isSecret }) => isSecret);
  const decrypted = target && needsSecrets ? allResourcesOf(target) : [];
  return { [SUBSTITUTES_VARIABLE]: JSON.stringify(substitutesFor(unset, { encrypted, decrypted })) };
}

/** A setting that is no secret gets no deployed value that is one: the program would show it. */
export function substitutesFor(unset: readonly Reference[], { encrypted, decrypted }: DeployedState): Substitutes {
  const entries = unset.map((reference) => {
    const current = (reference.isSecret ? decrypted : encrypted).filter(({ delete: isOld }) => !isOld);
    const values = current.map((resource) => inputFor(reference, resource));
    return [pathText(reference.keys), values.find((value) => typeof value === 'string') ?? null] as const;
  });
  return Object.fromEntries(entries);
}

/** Returns what a resource was deployed with for a setting; undefined if the setting belongs to another resource. */
function inputFor({ kind, keys }: Reference, { urn, type, parent = '', inputs }: StoredResource): unknown {
  const [section, owner, ...inside] = keys;
  if (section === 'stacks') {
    if (type !== 'swarm:index:Stack' || valueAt(inputs, ['name']) !== owner) return undefined;
    return valueAt(inputs, kind === 'image' ? inside.with(0, 'overrides') : inside);
  }
  if (type === 'swarm:index:NodeImage' && nameOf(urn).endsWith(`/${owner}`)) return valueAt(inputs, inside);
  if (type === 'docker:index/image:Image' && nameOf(parent) === owner) return valueAt(inputs, ['build', ...inside]);
  return undefined;
}

/**
 * Lists the unset references that belong neither to these stacks nor to the images that they run.
 * @param settings the value of `swarm:environment` with that of its shared files, not validated
 */
export function unsetOutside(stacks: readonly string[], settings: unknown, variables: ProcessVariables): Reference[] {
  // The image of a service may be a reference too, whose value names one of `images`.
  const passed = withPassedValues(settings, variables).settings;
  const valuesAt = (keys: Keys): unknown[] => {
    const mapping = valueAt(passed, keys);
    return isRecord(mapping) ? Object.values(mapping) : [];
  };
  const images = stacks.flatMap((stack) => [
    ...valuesAt(['stacks', stack, 'images']),
    ...valuesAt(['stacks', stack, 'services']).map((service) => valueAt(service, ['image'])),
  ]);
  return unsetReferences(settings, variables).filter(({ keys: [section, name = ''] }) =>
    section === 'stacks' ? !stacks.includes(name) : !images.includes(name),
  );
}
