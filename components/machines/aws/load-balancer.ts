import * as lb from '@pulumi/aws/lb';
import * as pulumi from '@pulumi/pulumi';
import { ALWAYS_DELETABLE } from '../../options';
import type { AwsChildOptions } from './options';
import type { IngressRule } from './security-groups';

export interface AwsLoadBalancerArgs {
  vpcId: pulumi.Input<string>;
  subnetIds: readonly pulumi.Input<string>[];
  /** Routes that make the subnets public, which AWS checks when it creates the load balancer. */
  routes: readonly pulumi.Resource[];
  securityGroupId: pulumi.Input<string>;
  /**
   * Each port is forwarded to the same port of the machines that its rule names. By default that is all machines, as
   * the routing mesh answers on all nodes.
   */
  ports: readonly IngressRule[];
  /** True if it is reachable from the internet, false if only from inside the VPC. */
  isPublic: boolean;
  /** The tag `Name`. */
  title: string;
}

/**
 * Matches the resource names from which Pulumi can derive a name for AWS. AWS allows 32 letters, digits and hyphens for
 * a balancer or target group, and Pulumi appends 8 characters.
 */
const FITS_AWS = /^(?!internal-)[a-z0-9][a-z0-9-]{0,23}$/i;

/** Lets AWS choose the name if Pulumi can't derive one from the name of the resource. */
function awsName(name: string): { namePrefix?: string } {
  return FITS_AWS.test(name) ? {} : { namePrefix: 'swarm-' };
}

/**
 * Goes with {@link awsName}. An existing resource may have been created under a shorter name, without `namePrefix`.
 * Ignoring that input lets it keep its name in AWS.
 */
function keepingName(name: string): pulumi.CustomResourceOptions {
  return FITS_AWS.test(name) ? {} : { ignoreChanges: ['namePrefix'] };
}

/** A network load balancer for the published TCP ports. Nodes that don't answer get no connections. */
export class AwsLoadBalancer extends pulumi.ComponentResource {
  readonly dnsName: pulumi.Output<string>;
  private readonly targetGroups: readonly (readonly [port: IngressRule, group: lb.TargetGroup])[];

  constructor(name: string, args: AwsLoadBalancerArgs, options: AwsChildOptions) {
    super('swarm:machines:AwsLoadBalancer', name, {}, options);
    const child = { parent: this, provider: options.provider };
    const tags = { Name: args.title };
    const balancer = new lb.LoadBalancer(
      name,
      {
        ...awsName(name),
        loadBalancerType: 'network',
        internal: !args.isPublic,
        subnets: [...args.subnetIds],
        securityGroups: [args.securityGroupId],
        // Zones may have different numbers of nodes.
        enableCrossZoneLoadBalancing: true,
        tags,
      },
      // Removing a subnet replaces the load balancer, and a target group can't belong to two of them.
      { ...child, ...keepingName(name), dependsOn: [...args.routes], deleteBeforeReplace: true },
    );
    this.targetGroups = args.ports.map((published) => [
      published,
      this.forward(`${name}-${published.port}`, published.port, balancer, args, { ...child, ...ALWAYS_DELETABLE }),
    ]);
    this.dnsName = balancer.dnsName;
    this.registerOutputs({ dnsName: this.dnsName });
  }

  private forward(
    name: string,
    port: number,
    { arn }: lb.LoadBalancer,
    { vpcId, title, isPublic }: AwsLoadBalancerArgs,
    child: AwsChildOptions,
  ): lb.TargetGroup {
    const settings = { port, protocol: 'TCP', tags: { Name: `${title}-${port}` } };
    // If targets see the client's address, a node's connection through an internal load balancer to itself times out.
    // Source: Network Load Balancers guide, "Target group attributes", on NAT loopback.
    const source = isPublic ? {} : { preserveClientIp: 'false' };
    const group = new lb.TargetGroup(
      name,
      { ...settings, ...awsName(name), ...source, vpcId, targetType: 'instance' },
      { ...child, ...keepingName(name) },
    );
    new lb.Listener(
      name,
      { ...settings, loadBalancerArn: arn, defaultActions: [{ type: 'forward', targetGroupArn: group.arn }] },
      child,
    );
    return group;
  }

  /**
   * Adds a machine to the target group of every port that is forwarded to it.
   * @param name the name of the machine's Pulumi resource
   * @param machine the machine's name in the environment; it differs if `name` has a prefix
   */
  attach(name: string, instanceId: pulumi.Input<string>, child: pulumi.CustomResourceOptions, machine = name): void {
    for (const [{ port, machines }, group] of this.targetGroups) {
      if (machines && !machines.includes(machine)) continue;
      const settings = { targetGroupArn: group.arn, targetId: instanceId };
      new lb.TargetGroupAttachment(`${name}-${port}`, settings, { ...child, ...ALWAYS_DELETABLE });
    }
  }
}
