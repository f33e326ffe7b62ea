/**
 * Stores SSH connections in Pulumi's state as one line each: `ubuntu@192.0.2.1:22 Ilo4r…`, where the last word is the
 * host key. A manager's line has its name and address before that. As objects, connections would take two to three
 * times the space, in each resource of each node.
 */
import { isDeepStrictEqual } from 'node:util';
import { isRecord, isRecordOrList } from '../records';
import { DEFAULT_USER } from '../ssh/connection';
import { formatHostKey } from '../ssh/keys/host-key';
import { childPath, type PropertyMap, type PropertyPath, type Value, type StateEncoding } from './values';

/**
 * Matches `[user@]host:port key[ sudo]`. Connections with more settings, such as a jump host or a login of their own,
 * stay objects.
 */
const CONNECTION = /^(?:([^\s@]+)@)?([^\s@]+):(\d+|\?) (\S+)( sudo)?$/;
/** Stands for a user or port that is left to the configuration of `ssh`. */
const UNSET = '?';
/** Name and address, followed by the connection. */
const MANAGER = /^(\S+) (\S+) (.+)$/;

/** What all Ed25519 keys begin with in base64 (RFC 8709, section 4). Lines leave it out. */
const ED25519 = 'AAAAC3NzaC1lZDI1NTE5AAAAI';
/**
 * Length of an Ed25519 key without that prefix. Every complete key is longer, so the length identifies a shortened key.
 */
const ED25519_REST = 43;

/** Stores connections and managers as lines. @param inner encoding of the other properties */
export function withConnectionLines(inner: StateEncoding): StateEncoding {
  return {
    encode(properties, secretPaths) {
      const encoded = inner.encode(properties, secretPaths);
      // A value with a secret inside stays an object, as Pulumi can't mark a piece of a text as secret.
      const lineOr = (toLine: (value: Value) => string | undefined) => (value: Value, path: PropertyPath) => {
        if (containsSecret(value, path, secretPaths)) return value;
        return toLine(value) ?? value;
      };
      return mapConnections(encoded, { connection: lineOr(connectionLine), manager: lineOr(managerLine) });
    },
    decode(encoded, secretPaths) {
      const objectOr = (fromLine: (line: Value) => PropertyMap | undefined) => (line: Value) => fromLine(line) ?? line;
      const decoded = mapConnections(encoded, { connection: objectOr(connectionOf), manager: objectOr(managerOf) });
      return inner.decode(decoded, secretPaths);
    },
  };
}

/** Returns a connection as a line, or undefined if the line would lose any of its settings. */
function connectionLine(connection: Value): string | undefined {
  if (!isRecord(connection)) return undefined;
  const { user = UNSET, host, port = UNSET, hostKey, sudo } = connection;
  if (typeof user !== 'string' || typeof host !== 'string' || !(typeof port === 'number' || port === UNSET))
    return undefined;
  const [, key = ''] = typeof hostKey === 'string' ? hostKey.split(' ') : [];
  const short = key.startsWith(ED25519) ? key.slice(ED25519.length) : key;
  const login = user === DEFAULT_USER ? '' : `${user}@`;
  const line = `${login}${host}:${port} ${short}${sudo === true ? ' sudo' : ''}`;
  return isDeepStrictEqual(connectionOf(line), connection) ? line : undefined;
}

function connectionOf(line: Value): PropertyMap | undefined {
  const match = typeof line === 'string' ? CONNECTION.exec(line) : null;
  if (!match) return undefined;
  const [, user = DEFAULT_USER, host, port, key = '', sudo] = match;
  const hostKey = formatHostKey(Buffer.from(key.length === ED25519_REST ? ED25519 + key : key, 'base64'));
  return {
    host,
    hostKey,
    ...(port !== UNSET && { port: Number(port) }),
    ...(user !== UNSET && { user }),
    ...(sudo !== undefined && { sudo: true }),
  };
}

/** Returns a manager as a line, or undefined if the line would lose any of its settings. */
function managerLine(manager: Value): string | undefined {
  if (!isRecord(manager)) return undefined;
  const { name, address, connection } = manager;
  if (typeof name !== 'string' || typeof address !== 'string') return undefined;
  const line = `${name} ${address} ${connectionLine(connection as Value) ?? ''}`;
  return isDeepStrictEqual(managerOf(line), manager) ? line : undefined;
}

function managerOf(line: Value): PropertyMap | undefined {
  const match = typeof line === 'string' ? MANAGER.exec(line) : null;
  if (!match) return undefined;
  const [, name, address, rest = ''] = match;
  const connection = connectionOf(rest);
  return connection && { name, address, connection };
}

/** Returns properties from a state with their connections and managers as objects. */
export function withoutConnectionLines(properties: PropertyMap): PropertyMap {
  return withConnectionLines({ encode: (same) => same, decode: (same) => same }).decode(properties);
}

type Change = (value: Value, path: PropertyPath) => Value;

/**
 * Applies the two functions to a resource's `connection`, each of its `managers`, and the connection of each of its
 * `machines`.
 */
function mapConnections(
  properties: PropertyMap,
  { connection, manager }: Record<'connection' | 'manager', Change>,
): PropertyMap {
  const { managers, machines } = properties;
  const withConnection = (owner: PropertyMap, path: PropertyPath): PropertyMap =>
    owner.connection === undefined
      ? owner
      : { ...owner, connection: connection(owner.connection, childPath(path, 'connection')) };
  return {
    ...withConnection(properties, ''),
    ...(Array.isArray(managers) && {
      managers: managers.map((item, index) => manager(item, `managers[${index}]`)),
    }),
    ...(Array.isArray(machines) && {
      machines: machines.map((item, index) => (isRecord(item) ? withConnection(item, `machines[${index}]`) : item)),
    }),
  };
}

/** Returns true if anything inside a value is secret. */
function containsSecret(value: Value, path: PropertyPath, secretPaths: ReadonlySet<PropertyPath>): boolean {
  if (!isRecordOrList(value)) return false;
  return Object.entries(value).some(([key, inner]) => {
    const at = childPath(path, key);
    return secretPaths.has(at) || containsSecret(inner as Value, at, secretPaths);
  });
}
