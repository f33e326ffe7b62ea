import { knownText } from '../deferred';
import { resourceName, type ComponentOptions } from '../options';
import { HostKey, type ConnectionArgs } from '../resources';

/** The connection to a jump host. */
export interface JumpHostArgs {
  /** If hostKey isn't set, the jump host's key is recorded on first contact. */
  connection: Omit<ConnectionArgs, 'proxy'> & { port?: number };
  /** Trusted host keys, the preferred one first. Default: none. */
  knownHostKeys?: readonly string[];
}

/** Records the host key of each jump host once, for all machines behind it. */
export class JumpHosts {
  private readonly keys = new Map<string, HostKey>();

  constructor(private readonly options?: ComponentOptions) {}

  /**
   * Returns the connection to a jump host, including its host key.
   * @param machine name of a machine behind it. If the jump host's address is an output, it can't be part of a
   * resource's name, so each machine gets a resource of its own, such as `jump-of-node2`.
   */
  withHostKey({ connection, knownHostKeys: known }: JumpHostArgs, machine = ''): Omit<ConnectionArgs, 'proxy'> {
    if (connection.hostKey !== undefined) return connection;
    const { port = 22 } = connection;
    const host = knownText(connection.host) ?? `of-${machine}`;
    const name = resourceName(`jump-${host}${port === 22 ? '' : `:${port}`}`, this.options);
    const key =
      this.keys.get(name) ?? new HostKey(name, { name: `jump host ${host}`, connection, known }, this.options);
    this.keys.set(name, key);
    return { ...connection, hostKey: key.hostKey };
  }
}
