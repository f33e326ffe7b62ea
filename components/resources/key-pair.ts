import * as pulumi from '@pulumi/pulumi';
import type { KeyPairArgs } from './arguments';

/**
 * A pair of keys, created once and kept in the state: by default for SSH (Ed25519), or else for a certificate
 * authority.
 */
export class KeyPair extends pulumi.CustomResource {
  declare readonly comment: pulumi.Output<string>;
  /** `ssh-ed25519 AAAA… comment`, as in authorized_keys and known_hosts; of an authority, its certificate as PEM. */
  declare readonly publicKey: pulumi.Output<string>;
  /** Secret. Private key without a passphrase, in OpenSSH format; of an authority, as PEM. */
  declare readonly privateKey: pulumi.Output<string>;

  constructor(name: string, args: KeyPairArgs, options?: pulumi.CustomResourceOptions) {
    const secret = pulumi.mergeOptions({ additionalSecretOutputs: ['privateKey'] }, options);
    super('swarm:index:KeyPair', name, { publicKey: undefined, privateKey: undefined, ...args }, secret);
  }
}
