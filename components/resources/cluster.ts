import * as pulumi from '@pulumi/pulumi';
import type { ClusterArgs, ClusterSpec } from './arguments';
import { managersWithSecrets } from './connection';

/**
 * The swarm. A swarm that exists on one of the managers is taken over, unless it belongs to another environment;
 * otherwise one is created. Join tokens are never stored.
 */
export class Cluster extends pulumi.CustomResource {
  declare readonly name: pulumi.Output<string>;
  declare readonly spec: pulumi.Output<pulumi.Unwrap<ClusterSpec> | undefined>;
  declare readonly defaultAddressPools: pulumi.Output<string[] | undefined>;
  declare readonly subnetSize: pulumi.Output<number | undefined>;
  declare readonly dataPathPort: pulumi.Output<number | undefined>;
  /** Largest IP packet between the nodes; undefined if the swarm has Docker's default of 1500 bytes. */
  declare readonly mtu: pulumi.Output<number | undefined>;
  /** Docker's id of the swarm. */
  declare readonly clusterId: pulumi.Output<string>;
  /** Time when the swarm was created, RFC 3339. */
  declare readonly createdAt: pulumi.Output<string>;
  /** Names of the managers that need the unlock key, as last seen. */
  declare readonly locked: pulumi.Output<string[] | undefined>;
  /** Secret. Key that managers need after a restart; undefined without autolock. */
  declare readonly unlockKey: pulumi.Output<string | undefined>;

  constructor(name: string, args: ClusterArgs, options?: pulumi.CustomResourceOptions) {
    const inputs = { ...args, managers: managersWithSecrets(args.managers) };
    const outputs = {
      mtu: undefined,
      clusterId: undefined,
      createdAt: undefined,
      locked: undefined,
      unlockKey: undefined,
    };
    // Delete before a replacement: a new cluster that is created first would only take the old swarm over.
    const defaults = { additionalSecretOutputs: ['unlockKey'], deleteBeforeReplace: true };
    super('swarm:index:Cluster', name, { ...outputs, ...inputs }, pulumi.mergeOptions(defaults, options));
  }
}
