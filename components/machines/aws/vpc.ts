import * as ec2 from '@pulumi/aws/ec2';
import * as pulumi from '@pulumi/pulumi';
import { formatNetwork, parseNetwork, subnetAt } from '../../../core/ip-addresses';
import type { AwsChildOptions } from './options';
import { checkedVpcId, type VpcUse } from './vpc-changes';

/** A VPC for machines. */
export interface Vpc {
  id: pulumi.Input<string>;
  /** Subnet ids by zone letter. */
  subnets: Readonly<Record<string, pulumi.Input<string>>>;
  /** Routes that machines need in order to reach the internet and to be reached. */
  routes: readonly pulumi.Resource[];
}

/** A VPC is divided into 8 subnets, enough for the zones of any region. */
const SUBNET_BITS = 3;

/**
 * Returns the subnet of a zone. It depends only on the zone's letter, so adding a zone doesn't move other subnets.
 * @throws RunError if `cidr` isn't a network
 */
export function subnetOf(cidr: string, zone: string): string {
  const vpc = parseNetwork(cidr);
  if (!vpc) throw new pulumi.RunError(`${cidr} is not an IPv4 network like 10.200.0.0/16`);
  return formatNetwork(subnetAt(vpc, SUBNET_BITS, zone.charCodeAt(0) - 'a'.charCodeAt(0)));
}

export interface VpcArgs extends VpcUse {
  /** Prefix of the tag `Name`. */
  title: string;
}

/** Creates a VPC with internet access and a subnet in each zone. */
export function makeVpc(name: string, { title, ...use }: VpcArgs, child: AwsChildOptions): Vpc {
  const { cidr, region, zones } = use;
  const tags = { Name: title };
  const vpc = new ec2.Vpc(
    name,
    // EFS file systems are mounted by DNS name.
    { cidrBlock: cidr, enableDnsHostnames: true, tags },
    // Changing the range would replace the VPC, but not the machines in it. So it is ignored here, and refused below.
    { ...child, ignoreChanges: ['cidrBlock'] },
  );
  const vpcId = checkedVpcId(vpc, use, child);
  const gateway = new ec2.InternetGateway(name, { vpcId, tags }, child);
  const table = new ec2.RouteTable(name, { vpcId, tags }, child);
  const defaultRoute = new ec2.Route(
    name,
    { routeTableId: table.id, destinationCidrBlock: '0.0.0.0/0', gatewayId: gateway.id },
    child,
  );
  const subnets = zones.map((zone): [string, ec2.Subnet] => [
    zone,
    new ec2.Subnet(
      `${name}-${zone}`,
      {
        vpcId,
        availabilityZone: `${region}${zone}`,
        cidrBlock: subnetOf(cidr, zone),
        tags: { Name: `${title}-${zone}` },
      },
      child,
    ),
  ]);
  const associations = subnets.map(
    ([zone, subnet]) =>
      new ec2.RouteTableAssociation(`${name}-${zone}`, { subnetId: subnet.id, routeTableId: table.id }, child),
  );
  return {
    id: vpcId,
    subnets: Object.fromEntries(subnets.map(([zone, subnet]) => [zone, subnet.id])),
    routes: [defaultRoute, ...associations],
  };
}
