/**
 * A setting such as `{ fromEnvironment: DB_PASSWORD }` is a reference to a variable of the shell. `review`, `drift` and
 * `up --only` have to work while such a variable is unset, as long as they don't deploy its setting. This file looks up
 * the deployed value in the state. The program gets it as a substitute, so that the unset variable looks like no
 * change.
 */
import { valueAt, type Keys } from '../../config/file/edit';
import { withPassedValues } from '../../config/file/passed-values';
import { pathText } from '../../config/file/locations';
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

/**
 * The resources of a state, with their secrets encrypted and decrypted. `decrypted` may be empty if no secret is
 * needed.
 */
export interface DeployedState {
  encrypted: readonly StoredResource[];
  decrypted: readonly StoredResource[];
}

/**
 * Returns the environment variable that gives the program substitutes for these references.
 * @param target the environment whose state has the values; without it, nothing counts as deployed
 * @throws Error if the state's secrets are needed, and can't be decrypted
 */
export function substitutesVariable(unset: readonly Reference[], target?: NamedEnvironment): Record<string, string> {
  if (unset.length === 0) return {};
  const encrypted = target ? encryptedResourcesOf(target) : [];
  const needsSecrets = encrypted.length > 0 && unset.some(({ isSecret }) => isSecret);
  const decrypted = target && needsSecrets ? allResourcesOf(target) : [];
  return { [SUBSTITUTES_VARIABLE]: JSON.stringify(substitutesFor(unset, { encrypted, decrypted })) };
}

/**
 * Returns the deployed value of each reference, or null if there is none. Only a secret setting is looked up in the
 * decrypted state: for any other setting, the program would show the value.
 */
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
  // Such as `stacks`, `shop`, and `variables.DB_PASSWORD`; or `images`, `web`, and `args.VERSION`.
  const [section, owner, ...inside] = keys;
  if (section === 'stacks') {
    if (type !== 'swarm:index:Stack' || valueAt(inputs, ['name']) !== owner) return undefined;
    // The setting `services.web.image` is the resource's input `overrides.web.image`.
    return valueAt(inputs, kind === 'image' ? inside.with(0, 'overrides') : inside);
  }
  // An image is either built on the nodes, as the resources `<node>/<image>`, or pushed by the provider `docker`.
  if (type === 'swarm:index:NodeImage' && nameOf(urn).endsWith(`/${owner}`)) return valueAt(inputs, inside);
  if (type === 'docker:index/image:Image' && nameOf(parent) === owner) return valueAt(inputs, ['build', ...inside]);
  return undefined;
}

/**
 * Lists the unset references that `up --only` doesn't deploy: they belong neither to the chosen stacks nor to the
 * images that these run.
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
