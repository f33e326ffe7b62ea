import type * as pulumi from '@pulumi/pulumi';
import { isDeferred } from '../../components/deferred';
import { secretText, withSecrets, type ConnectionArgs, type ProviderArgs } from '../../components/resources';
import { isAbsentKey } from '../../core/ssh/keys/private-key';

/**
 * Marks the keys and passwords of an environment as secret. Equal ones get the same output, by which resources tell that
 * a manager has their own login, and needn't store it again.
 */
export class LoginSecrets {
  private readonly outputs = new Map<unknown, pulumi.Output<string>>();
  /** Outputs of values that the program only knows later. */
  private readonly later = new Set<unknown>();

  /** The placeholder of a key that this computer lacks stays plain, so that resources recognize it. */
  readonly mark = (value: pulumi.Input<string>): pulumi.Input<string> => {
    if (isAbsentKey(value)) return value;
    const output = this.outputs.get(value) ?? secretText(value);
    this.outputs.set(value, output);
    if (isDeferred(value)) this.later.add(output);
    return output;
  };

  markAll(connection: ConnectionArgs): ConnectionArgs {
    return withSecrets(connection, this.mark);
  }

  /** Returns the key and the client of a marked connection, if it has them and they are known in every preview. */
  knownKeyOf(connection: ConnectionArgs): ProviderArgs['login'] {
    const { client, knownHostsFile, privateKey, privateKeyFile, privateKeyPassword } = connection;
    if ((privateKey ?? client) === undefined) return undefined;
    if (this.later.has(privateKey) || this.later.has(privateKeyPassword)) return undefined;
    return { client, knownHostsFile, privateKey, privateKeyFile, privateKeyPassword };
  }
}
