/** The settings of an SSH connection to one machine, and their defaults. */
import { connection } from '../settings/connection';
import type { Connection } from '../settings/values';

export type { Connection } from '../settings/values';

const { port, user, dialErrorLimit, perDialTimeout } = connection.properties;
export const DEFAULT_PORT = port.default;
export const DEFAULT_USER = user.default;
export const DEFAULT_DIAL_ERROR_LIMIT = dialErrorLimit.default;
export const DEFAULT_PER_DIAL_TIMEOUT = perDialTimeout.default;

export const KNOWN_HOSTS_FILE = '~/.ssh/known_hosts';

/** Returns true if this computer's `ssh` connects. Its configuration then decides on a user or port that isn't set. */
export function usesOpenSsh({ client }: { client?: unknown }): boolean {
  return client === 'openssh';
}

/** Returns `host:port`, for messages. */
export function addressOf(connection: Connection): string {
  const { host, port = usesOpenSsh(connection) ? undefined : DEFAULT_PORT } = connection;
  if (port === undefined) return host;
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}
