import * as pulumi from '@pulumi/pulumi';
import type { NodeArgs, NodeAvailability, NodeRole } from './arguments';
import { managersWithSecrets, withSecrets } from './connection';

/** A machine as a member of the swarm. The id of the resource is the node id that Docker gave at the first join. */
export class Node extends pulumi.CustomResource {
  declare readonly clusterId: pulumi.Output<string>;
  declare readonly name: pulumi.Output<string>;
  declare readonly address: pulumi.Output<string>;
  declare readonly role: pulumi.Output<NodeRole>;
  declare readonly labels: pulumi.Output<Record<string, string> | undefined>;
  declare readonly availability: pulumi.Output<NodeAvailability | undefined>;
  declare readonly nodeId: pulumi.Output<string>;
  /** State that the managers see: ready, down, disconnected or unknown. */
  declare readonly state: pulumi.Output<string>;
  declare readonly hostname: pulumi.Output<string>;
  declare readonly engineVersion: pulumi.Output<string>;

  constructor(name: string, args: NodeArgs, options?: pulumi.CustomResourceOptions) {
    const inputs = {
      ...args,
      connection: withSecrets(args.connection),
      managers: managersWithSecrets(args.managers, args.connection),
    };
    const outputs = { nodeId: undefined, state: undefined, hostname: undefined, engineVersion: undefined };
    // Delete before a replacement: the old and the new node are the same machine, so a new one that is created first
    // would only take the old one over. The provider asks for that too, but Pulumi doesn't consult it for
    // `pulumi up --replace`.
    super('swarm:index:Node', name, { ...outputs, ...inputs }, { deleteBeforeReplace: true, ...options });
  }
}
