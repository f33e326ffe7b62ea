/** The names by which commands and messages refer to the secrets of an environment. */
import { commandLine } from '../../core/command-line';
import { valueAt, type Keys } from './edit';

/** Plain keys, and what is in brackets: an index, or a key that contains other characters. */
const PART = /(?:^|\.)([\w-]+)|\[(?:(\d+)|"([^"]+)")\]/gy;

/**
 * Returns where a secret is in an environment; undefined if the name can't be read.
 * @param name `shop/db-password` for a secret of a stack, else its keys: `nodes.alpha.sudoPassword`, `registries["a.lan"].password`
 */
export function keysOfSecret(name: string, environment: unknown): Keys | undefined {
  const [, stack, secret] = /^([\w-]+)\/([\w.-]+)$/.exec(name) ?? [];
  if (stack !== undefined && secret !== undefined) return ['stacks', stack, 'secrets', secret];
  const parts = [...name.matchAll(PART)];
  if (name.startsWith('.') || parts.length === 0 || parts.map(([text]) => text).join('') !== name) return undefined;
  const keys = parts.map(([, plain, index, quoted]) => plain ?? quoted ?? Number(index));
  const node = keys[0] === 'nodes' ? nodeNames(environment).indexOf(keys[1]) : -1;
  return node === -1 ? keys : keys.with(1, node);
}

/** Reverts {@link keysOfSecret}. */
export function nameOfSecret(keys: Keys, environment?: unknown): string {
  const [section, name = '', kind, secret] = keys;
  const short = `${name}/${secret}`;
  if (section === 'stacks' && kind === 'secrets' && /^[\w-]+\/[\w.-]+$/.test(short)) return short;
  const node = section === 'nodes' && typeof name === 'number' ? nodeNames(environment)[name] : undefined;
  const parts = (typeof node === 'string' ? keys.with(1, node) : keys).map((key) => {
    if (typeof key === 'number') return `[${key}]`;
    return /^[\w-]+$/.test(key) ? `.${key}` : `["${key}"]`;
  });
  return parts.join('').replace(/^\./, '');
}

/** Returns the command line that sets a secret. */
export function secretSetLine(environment: string, keys: Keys): string {
  const name = nameOfSecret(keys);
  return commandLine('secret set', environment, name.includes('[') ? `'${name}'` : name);
}

function nodeNames(environment: unknown): unknown[] {
  const nodes = valueAt(environment, ['nodes']);
  return Array.isArray(nodes) ? nodes.map((node) => valueAt(node, ['name'])) : [];
}
