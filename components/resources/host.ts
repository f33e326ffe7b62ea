import * as pulumi from '@pulumi/pulumi';
import type { HostArgs, HostFirewall } from './arguments';
import { secretText, withSecrets } from './connection';

/**
 * The settings of a host, such as `packages`, `sysctl` and `firewall`. One that is left out stays as it is on the
 * machine; an empty one removes what was set up before.
 */
export type HostParts = Omit<HostArgs, 'name' | 'connection' | 'members' | 'limits'>;

/** A firewall with rules. */
export type FirewallSettings = Required<Pick<HostFirewall, 'dataPathPort' | 'allow'>> &
  Pick<HostFirewall, 'sshFrom'> & { policy: 'accept' | 'drop' };

/**
 * The operating system settings of one machine, or some of them. Deleting this resource leaves the machine as it is.
 */
export class Host extends pulumi.CustomResource {
  declare readonly name: pulumi.Output<string>;
  /** The actual values on the machine, by setting, such as `sysctl.vm.max_map_count`. */
  declare readonly found: pulumi.Output<Record<string, string>>;

  constructor(name: string, args: HostArgs, options?: pulumi.CustomResourceOptions) {
    const keys = args.sshKeys?.map((key) => ({ ...key, privateKey: secretText(key.privateKey) }));
    const inputs = { ...args, connection: withSecrets(args.connection), sshKeys: keys };
    super('swarm:index:Host', name, { found: undefined, ...inputs }, options);
  }
}
