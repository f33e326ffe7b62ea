/** The names by which commands and messages refer to the secrets of an environment. */
import { commandLine } from '../../core/command-line';
import { valueAt, type Keys } from './edit';

/** Matches one segment of a name: `.key`, an index such as `[0]`, or `["a.lan"]` for a key with other characters. */
const SEGMENT = /(?:^|\.)([\w-]+)|\[(?:(\d+)|"([^"]+)")\]/gy;

/**
 * Returns the path of a secret in the settings; undefined if the name is malformed.
 * @param name `shop/db-password` for a secret of a stack, else its keys: `nodes.alpha.sudoPassword`,
 * `registries["a.lan"].password`
 * @param environment the settings, in which the name of a node is looked up to get its index under `nodes`
 */
export function keysOfSecret(name: string, environment: unknown): Keys | undefined {
  const [, stack, secret] = /^([\w-]+)\/([\w.-]+)$/.exec(name) ?? [];
  if (stack !== undefined && secret !== undefined) return ['stacks', stack, 'secrets', secret];
  const segments = [...name.matchAll(SEGMENT)];
  const isWholeName = segments.map(([text]) => text).join('') === name;
  if (name.startsWith('.') || segments.length === 0 || !isWholeName) return undefined;
  const keys = segments.map(([, plain, index, quoted]) => plain ?? quoted ?? Number(index));
  const nodeIndex = keys[0] === 'nodes' ? nodeNames(environment).indexOf(keys[1]) : -1;
  return nodeIndex === -1 ? keys : keys.with(1, nodeIndex);
}

/** Returns the name of the secret at these keys. It is the inverse of {@link keysOfSecret}. */
export function nameOfSecret(keys: Keys, environment?: unknown): string {
  const [section, name = '', kind, secret] = keys;
  const short = `${name}/${secret}`;
  if (section === 'stacks' && kind === 'secrets' && /^[\w-]+\/[\w.-]+$/.test(short)) return short;
  const nodeName = section === 'nodes' && typeof name === 'number' ? nodeNames(environment)[name] : undefined;
  const segments = (typeof nodeName === 'string' ? keys.with(1, nodeName) : keys).map((key) => {
    if (typeof key === 'number') return `[${key}]`;
    return /^[\w-]+$/.test(key) ? `.${key}` : `["${key}"]`;
  });
  return segments.join('').replace(/^\./, '');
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
