import * as pulumi from '@pulumi/pulumi';
import { usesOpenSsh } from '../../core/ssh/connection';
import type { HostKeyArgs } from './arguments';
import { withSecrets } from './connection';

/**
 * The SSH host key of a machine: a known one, or else the key that the machine shows on first contact (trust on first
 * use). If the machine later shows another key, a refresh reports that.
 */
export class HostKey extends pulumi.CustomResource {
  /** `ssh-ed25519 AAAA…` */
  declare readonly hostKey: pulumi.Output<string>;
  /** `ssh-ed25519 SHA256:…`, as `ssh-keygen -l` prints it. */
  declare readonly fingerprint: pulumi.Output<string>;

  constructor(name: string, args: HostKeyArgs, options?: pulumi.CustomResourceOptions) {
    // Only the settings for reaching the machine are passed on, without its keys and passwords.
    const { host, port, proxy, dialErrorLimit, client, knownHostsFile } = args.connection;
    const user = usesOpenSsh(args.connection) ? args.connection.user : undefined;
    const connection = withSecrets({ host, port, proxy, dialErrorLimit, client, user, knownHostsFile });
    super('swarm:index:HostKey', name, { hostKey: undefined, fingerprint: undefined, ...args, connection }, options);
  }
}
