/** Returns the keys that identify list entries when compose files are merged, for the short and the long syntax. */
import { trimTarget } from '../read/mounts';
import { readRange, SHORT_PORT } from '../read/ports';
import { entriesOf, isList, type Tree, textOf } from './tree';

/** Splits `A=1`, or `A` alone, into key and value. */
export function entryOfPair(item: Tree): [string, Tree] | undefined {
  const text = textOf(item);
  if (text === undefined) return undefined;
  const equals = text.indexOf('=');
  return equals === -1
    ? [text, { from: item.from, value: null }]
    : [text.slice(0, equals), { from: item.from, value: text.slice(equals + 1) }];
}

/**
 * Expands a port range in short syntax into one entry per port: `8000-8001:80-81` gives `8000:80` and `8001:81`, and
 * `8000-8001:80` gives `8000:80` and `8001:80`. Entries in long syntax stay as they are, and so do invalid ones, which
 * are reported when the merged file is read.
 */
export function expandPortRange(port: Tree): Tree[] {
  const [, address, published, target = '', protocol] = SHORT_PORT.exec(textOf(port) ?? '') ?? [];
  const targets = readRange(target);
  const publisheds = published ? readRange(published) : undefined;
  if (!targets) return [port];
  if (published && !publisheds) return [port];
  if (publisheds && targets.length > 1 && publisheds.length !== targets.length) return [port];
  const [only] = targets;
  return (publisheds ?? targets).map((_, index) => {
    const fields = [address, publisheds?.[index], targets[index] ?? only];
    const numbers = fields.filter((field) => field !== undefined).join(':');
    return { from: port.from, value: protocol === undefined ? numbers : `${numbers}/${protocol}` };
  });
}

function fieldsOfPort(port: Tree): { published?: string; target?: string; protocol: string } {
  const long = textOf(port) === undefined ? entriesOf(port) : undefined;
  const [, , shortPublished, shortTarget, shortProtocol] = SHORT_PORT.exec(textOf(port) ?? '') ?? [];
  const published = textOf(long?.get('published')) ?? shortPublished;
  return {
    published: published === '' || published === '0' ? undefined : published,
    target: textOf(long?.get('target')) ?? shortTarget,
    protocol: (textOf(long?.get('protocol')) ?? shortProtocol ?? 'tcp').toLowerCase(),
  };
}

/**
 * Returns the key of a port by its published number, such as `8080/tcp`. A port without one has the key of
 * {@link mappedPortKey}.
 */
export function portKey(port: Tree): string | undefined {
  const { published, protocol } = fieldsOfPort(port);
  return published === undefined ? mappedPortKey(port) : `${published}/${protocol}`;
}

/** Returns the key of a port by both its numbers, such as `8080:80/tcp` or `any:80/tcp`; undefined if it is invalid. */
export function mappedPortKey(port: Tree): string | undefined {
  const { published = 'any', target, protocol } = fieldsOfPort(port);
  return target === undefined ? undefined : `${published}:${target}/${protocol}`;
}

/** Returns the key of a mount: its path in the container. */
export function targetKey(mount: Tree): string | undefined {
  const short = textOf(mount)?.split(':');
  const target = short ? (short[1] ?? short[0]) : textOf(entriesOf(mount)?.get('target'));
  return target && trimTarget(target);
}

/** Returns the key of a reference to a config or secret: its name. */
export function sourceKey(reference: Tree): string | undefined {
  return textOf(reference) ?? textOf(entriesOf(reference)?.get('source'));
}

/** Converts a mapping of host names to addresses to the list form of `extra_hosts`. */
export function hostList(hosts: Tree): Tree {
  const entries = isList(hosts) ? undefined : entriesOf(hosts);
  if (!entries) return hosts;
  const items = [...entries].map(([name, address]) => ({
    from: address.from,
    value: `${name}=${textOf(address) ?? ''}`,
  }));
  return { from: hosts.from, items };
}
