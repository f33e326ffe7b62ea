/** Turns the configs and secrets of a stack into objects of the swarm, with names such as `shop_token-3f2a9c0b7d1e`. */
import { createHash, createHmac } from 'node:crypto';
import type { FileObjectModel, StackModel } from '../model';

/** The contents of a stack's configs and secrets, by the keys in the compose file. */
export interface Contents {
  configs: Readonly<Record<string, string>>;
  secrets: Readonly<Record<string, string>>;
}

/**
 * A config or secret to create before the stack is deployed. `data` is encoded by `contentText`, and secret for a
 * secret.
 */
export interface SwarmObject {
  kind: 'config' | 'secret';
  name: string;
  data: string;
  labels: Record<string, string>;
  /** The template driver that expands the data; absent for plain data. */
  template?: string;
}

/** Label of everything that belongs to a stack, used by `docker stack rm`. Source: docker/cli cli/compose/convert. */
export const STACK_LABEL = 'com.docker.stack.namespace';

/** The longest name of a config or secret (swarmkit controlapi). */
const LONGEST_NAME = 64;

/** Length of the hash in a name: 12 hexadecimal digits are 48 bits, enough to avoid collisions between contents. */
const HASH_DIGITS = 12;

/**
 * A config or secret whose content isn't in the compose file. `file` is the path that the compose file gives for it.
 */
export interface NeededContent {
  kind: 'config' | 'secret';
  key: string;
  file?: string;
}

/** Lists the configs and secrets whose content isn't in the compose file. */
export function neededContents(model: StackModel): NeededContent[] {
  return declared(model)
    .filter(({ object }) => !object.external && object.content === undefined)
    .map(({ kind, key, object }) => ({ kind, key, ...(object.file === undefined ? {} : { file: object.file }) }));
}

/** Lists the configs and secrets whose content is missing. */
export function missingContents(model: StackModel, contents: Contents): NeededContent[] {
  return neededContents(model).filter(({ kind, key }) => !Object.hasOwn(contentsOf(kind, contents), key));
}

/**
 * Returns the configs and secrets of a stack, by keys such as `secrets.token`. Their names end in a hash of their
 * content: swarm can't change them (moby issue 35048), so new content needs a new object, and services are updated to
 * use it.
 *
 * Everybody who can list secrets sees their names. A plain hash would allow them to test guessed passwords, so a
 * secret's hash is an HMAC with `nameKey`, a random key that is created once per stack and stored as a secret. With
 * another key, the secrets are created again under new names, and services are updated to use them. That does no harm.
 *
 * @throws Error if a content is missing; check with `missingContents` first
 */
export function swarmObjects(
  model: StackModel,
  stack: string,
  contents: Contents,
  nameKey: string,
): Map<string, SwarmObject> {
  const objects = declared(model).filter(({ object }) => !object.external);
  return new Map(
    objects.map(({ kind, key, object }) => {
      const data = object.content ?? contentsOf(kind, contents)[key];
      if (data === undefined) throw new Error(`${kind} ${key} of stack ${stack} has no content`);
      // The key of a mounted file is its path.
      const base = object.name ?? `${stack}_${key.replaceAll(/[^\w.-]/g, '-')}`;
      const template = object.template_driver;
      const hashed = JSON.stringify([kind, base, object.labels, data, ...(template === undefined ? [] : [template])]);
      const hash = kind === 'secret' ? createHmac('sha256', nameKey) : createHash('sha256');
      const digest = hash.update(hashed).digest('hex').slice(0, HASH_DIGITS);
      const name = prefixOf(base) + digest;
      const labels = { ...object.labels, [STACK_LABEL]: stack };
      return [`${kind}s.${key}`, { kind, name, data, labels, ...(template !== undefined && { template }) }];
    }),
  );
}

/**
 * Returns true if a name ends in a hash, as the names from {@link swarmObjects} do.
 * @param base the name without the hash. Default: any
 */
export function isVersionOf(name: string, base?: string): boolean {
  const hasHash = new RegExp(`-[0-9a-f]{${HASH_DIGITS}}$`).test(name);
  return hasHash && (base === undefined || name.slice(0, -HASH_DIGITS) === prefixOf(base));
}

/** Returns a name without the hash that {@link swarmObjects} has appended, if it has one. */
export function withoutHash(name: string): string {
  return isVersionOf(name) ? name.slice(0, -HASH_DIGITS - 1) : name;
}

/** Returns the labels of an object without the label that names its stack. */
export function ownLabels(labels: Readonly<Record<string, string>> | null | undefined): Record<string, string> {
  return Object.fromEntries(Object.entries(labels ?? {}).filter(([key]) => key !== STACK_LABEL));
}

function prefixOf(base: string): string {
  return `${base.slice(0, LONGEST_NAME - HASH_DIGITS - 1)}-`;
}

function declared(model: StackModel): { kind: 'config' | 'secret'; key: string; object: FileObjectModel }[] {
  const list = (kind: 'config' | 'secret', objects: Record<string, FileObjectModel>) =>
    Object.entries(objects).map(([key, object]) => ({ kind, key, object }));
  return [...list('config', model.configs), ...list('secret', model.secrets)];
}

function contentsOf(kind: 'config' | 'secret', contents: Contents): Readonly<Record<string, string>> {
  return kind === 'config' ? contents.configs : contents.secrets;
}
