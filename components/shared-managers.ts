/**
 * Passes an environment's managers to its engines and nodes as one text, which the provider doesn't store
 * (provider/shared/shared-managers.ts). As a list, they would be most of what each of these resources sends and stores.
 */
import * as pulumi from '@pulumi/pulumi';
import { withoutRoute } from '../core/ssh/login';
import { SHARING_MANAGERS } from '../provider/shared/endpoints';
import type { ConnectionArgs, ManagerEndpoint } from './resources';

/** Applies to the engines and nodes from now on that have the same login and jump host as all of these managers. */
export function shareManagers(managers: readonly ManagerEndpoint[]): void {
  // In tests with Pulumi's mocks, there is no stack resource.
  if (!pulumi.runtime.getStackResource() || !isSelfManaged()) return;
  const shared = managers.map((manager) => ({ ...manager, connection: withoutRoute(manager.connection) }));
  const text = pulumi.jsonStringify(shared);
  const isSecret = pulumi.isSecret(text);
  pulumi.runtime.registerStackTransformation(({ type, props, opts }) => {
    if (!SHARING_MANAGERS.includes(type)) return undefined;
    const { managers: own, connection } = props as { managers?: unknown; connection: ConnectionArgs };
    if (!Array.isArray(own) || !areSame(own as ManagerEndpoint[], shared, connection)) return undefined;
    // The provider reads the state without its secrets.
    return { props: { ...props, managers: isSecret.then((secret): unknown => (secret ? own : text)) }, opts };
  });
}

/**
 * Returns true for a state in a folder or bucket, whose organization always has the same name. In Pulumi Cloud, the provider
 * couldn't tell in which organization to look for the state.
 */
function isSelfManaged(): boolean {
  try {
    return pulumi.getOrganization() === 'organization';
  } catch {
    // Not every host of a program passes the organization on.
    return false;
  }
}

/** Returns true if a machine's managers are the shared ones, behind its jump host and without logins of their own. */
function areSame(own: ManagerEndpoint[], shared: ManagerEndpoint[], machine: ConnectionArgs): boolean {
  return (
    own.length === shared.length &&
    own.every(({ name, address, connection: { proxy, ...connection } }, index) => {
      const other = shared[index];
      const isSameMachine = name === other?.name && address === other.address;
      return isSameMachine && haveSameValues(connection, other.connection) && haveSameValues(proxy, machine.proxy);
    })
  );
}

/** Compares values by identity, as they may be outputs. */
function haveSameValues(one: object = {}, other: object = {}): boolean {
  return Object.keys({ ...one, ...other }).every((key) => Reflect.get(one, key) === Reflect.get(other, key));
}
