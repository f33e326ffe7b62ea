/**
 * The login from the provider's configuration. It applies to all machines without a login of their own, and connections
 * that use it are stored in the state without it.
 */
import { isRecord } from '../../core/records';
import { isSameLogin, withLoginOf, withoutLogin } from '../../core/ssh/login';
import { type PropertyMap, type PropertyPath, type Value, type StateEncoding } from '../../core/state/values';

/** Key of the login in the provider's configuration. */
const LOGIN = 'swarm:config:login';

export class ProviderLogin {
  private login: PropertyMap = {};

  /** @param configuration as received from the Pulumi engine */
  configure(configuration: Record<string, string>): void {
    this.login = JSON.parse(configuration[LOGIN] ?? '{}') as PropertyMap;
  }

  /**
   * Returns the state encoding of a resource's connections.
   * @param inner encoding of its other properties. Default: none
   */
  stateEncoding(inner?: StateEncoding): StateEncoding {
    return {
      encode: (properties, secretPaths) =>
        withConnections(inner?.encode(properties, secretPaths) ?? properties, (connection) =>
          isSameLogin(connection, this.login) ? withoutLogin(connection) : connection,
        ),
      decode: (encoded, secretPaths) => {
        const complete = withConnections(encoded, (connection, at) => {
          const known = withLoginOf(connection, this.login);
          for (const field of Object.keys(known)) if (!(field in connection)) secretPaths?.add(`${at}.${field}`);
          return known;
        });
        return inner?.decode(complete, secretPaths) ?? complete;
      },
    };
  }
}

/**
 * Changes the connection of the machine. Of several machines only the first one changes, as the others refer to it. The
 * managers change if the resource belongs to no machine, with whose login they would be reached otherwise.
 */
function withConnections(
  properties: PropertyMap,
  change: (connection: PropertyMap, at: PropertyPath) => PropertyMap,
): PropertyMap {
  const { connection, machines, managers } = properties;
  const changeOf = (owner: Value, at: PropertyPath): Value =>
    isRecord(owner) && isLoggedInTo(owner.connection)
      ? { ...owner, connection: change(owner.connection, `${at}.connection`) }
      : owner;
  if (isLoggedInTo(connection)) return { ...properties, connection: change(connection, 'connection') };
  if (Array.isArray(machines)) {
    return {
      ...properties,
      machines: machines.map((one, index) => (index === 0 ? changeOf(one, 'machines[0]') : one)),
    };
  }
  if (connection !== undefined || !Array.isArray(managers)) return properties;
  return { ...properties, managers: managers.map((one, index) => changeOf(one, `managers[${index}]`)) };
}

/** Returns false on first contact, when there is no host key yet and nobody logs in. */
function isLoggedInTo(connection: unknown): connection is PropertyMap & Record<'hostKey', Value> {
  return isRecord(connection) && connection.hostKey !== undefined;
}
