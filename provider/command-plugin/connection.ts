/**
 * Checks and completes the connection of a remote.Command, in this project's replacement of Pulumi's plugin `command`.
 * It follows the official plugin. Source: pulumi-command 1.2, `remote/connection.go`.
 */
import { once } from 'node:events';
import { connect } from 'node:net';
import { Failure, messageOf } from '../../core/errors';
import { isRecord } from '../../core/records';
import { type Connection } from '../../core/ssh/connection';
import { parseHostKey } from '../../core/ssh/keys/host-key';
import { type PropertyMap, type PropertyPath, UNKNOWN } from '../../core/state/values';
import { type CheckFailure, type CheckResult } from '../protocol/resource';

const DEFAULTS: PropertyMap = { user: 'root', port: 22, dialErrorLimit: 10, perDialTimeout: 15 };

const SECRETS = ['password', 'privateKey', 'privateKeyPassword'];

/** Properties of a connection in the official schema. `sudo` isn't among them: only the provider `swarm` has it. */
const PROPERTIES = [...Object.keys(DEFAULTS), ...SECRETS, 'host', 'agentSocketPath', 'hostKey'];

/**
 * Returns the connection as the official plugin stores it: with the defaults filled in, and marked as secret. Any
 * difference would cause an update when a user switches between the two plugins.
 */
export function storedConnection(connection: unknown): Pick<CheckResult, 'derived' | 'derivedSecretPaths'> {
  if (!isRecord(connection)) return {};
  const secretPaths = ['connection'];
  const withDefaults = (endpoint: Record<string, unknown>, path: PropertyPath): PropertyMap => {
    const given = endpoint as PropertyMap;
    secretPaths.push(...SECRETS.filter((name) => given[name] !== undefined).map((name) => `${path}.${name}`));
    const { proxy } = endpoint;
    return { ...DEFAULTS, ...given, ...(isRecord(proxy) && { proxy: withDefaults(proxy, `${path}.proxy`) }) };
  };
  return { derived: { connection: withDefaults(connection, 'connection') }, derivedSecretPaths: secretPaths };
}

export function connectionProblems(connection: unknown, path = 'connection'): CheckFailure[] {
  if (connection === UNKNOWN) return [];
  if (!isRecord(connection)) return [{ property: path, reason: 'missing; it says how to reach the machine' }];
  const { host, hostKey, proxy } = connection;
  const known = path === 'connection' ? [...PROPERTIES, 'proxy'] : PROPERTIES;
  const failures = Object.keys(connection)
    .filter((name) => !known.includes(name))
    .map((name) => ({ property: `${path}.${name}`, reason: 'unknown property' }));
  if (host === undefined) failures.push({ property: `${path}.host`, reason: 'missing' });
  if (typeof hostKey === 'string' && !parseHostKey(hostKey)) {
    const reason = 'not a public key in the format of ssh-keyscan, `ssh-ed25519 AAAA…`';
    failures.push({ property: `${path}.hostKey`, reason });
  }
  return proxy === undefined ? failures : [...failures, ...connectionProblems(proxy, `${path}.proxy`)];
}

/**
 * Returns the connection together with the SSH agent that the official plugin uses in addition to the login.
 * @throws Error if the agent doesn't answer, even if the login has a key or password
 */
export async function withAgent(connection: Connection): Promise<Connection> {
  const { agentSocketPath = process.env.SSH_AUTH_SOCK, proxy } = connection;
  if (agentSocketPath) await assertAgent(agentSocketPath, connection);
  return { ...connection, agentSocketPath, ...(proxy && { proxy: await withAgent(proxy) }) };
}

async function assertAgent(path: string, { host, agentSocketPath }: Connection): Promise<void> {
  const socket = connect(path);
  try {
    await once(socket, 'connect');
  } catch (error) {
    const fix = agentSocketPath === undefined ? 'run `unset SSH_AUTH_SOCK`' : 'correct agentSocketPath';
    throw new Failure(
      { cause: `${host}: the SSH agent at ${path} doesn't answer (${messageOf(error)})`, fix },
      { cause: error },
    );
  } finally {
    socket.destroy();
  }
}
