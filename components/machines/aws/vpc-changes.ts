/**
 * Refuses the changes of a VPC that would break its machines: another address range, or the removal of a zone in use.
 */
import * as ec2 from '@pulumi/aws/ec2';
import * as pulumi from '@pulumi/pulumi';
import type { AwsChildOptions } from './options';

export interface VpcUse {
  /** Address range of the VPC. */
  cidr: string;
  region: string;
  /** Letters of the availability zones that get a subnet. */
  zones: readonly string[];
  /** Names of all machines in the VPC. */
  machines: readonly string[];
}

/** Letters of availability zones; no region has more. */
const ALL_ZONES = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];

/** States of instances that still exist. */
const STATES = ['pending', 'running', 'stopping', 'stopped'];

/**
 * Returns the id of a VPC after checking that no remaining machine depends on what a change would remove. All resources
 * in the VPC use this id, so after an error none of them is registered and none is deleted. Previews check an existing
 * VPC too.
 * @throws RunError in the output if the address range changes, or if machines are in zones that are to be removed
 */
export function checkedVpcId(vpc: ec2.Vpc, use: VpcUse, child: AwsChildOptions): pulumi.Output<string> {
  return pulumi.all([vpc.id, vpc.cidrBlock, machinesElsewhere(vpc, use, child)]).apply(([id, cidr, stranded]) => {
    if (cidr !== use.cidr) {
      throw refusal(
        `machines.vpc.cidr: must stay ${cidr}, as the range of an existing VPC can't change; for another range, create a new environment`,
      );
    }
    if (stranded.length > 0) {
      throw refusal(
        `machines.zones: must keep the zones of existing machines (${stranded.join(', ')}); to remove a zone, first replace its ` +
          'nodes by ones with other names, and set `zone` for the nodes that stay',
      );
    }
    return id;
  });
}

/**
 * Creates an error with a read-only message: Pulumi would prefix it with the name of every input that it passes
 * through.
 */
function refusal(message: string): pulumi.RunError {
  const fixed = { get: () => message, set: () => undefined };
  return Object.defineProperty(new pulumi.RunError(message), 'message', fixed);
}

/**
 * Lists the declared machines that run in a zone outside of `zones`, as `node1 in eu-central-1a`. A machine that is no
 * longer declared doesn't count, as this run deletes it.
 */
function machinesElsewhere(
  vpc: ec2.Vpc,
  { region, zones, machines }: VpcUse,
  child: AwsChildOptions,
): pulumi.Output<string[]> {
  const otherZones = ALL_ZONES.filter((zone) => !zones.includes(zone)).map((zone) => `${region}${zone}`);
  if (otherZones.length === 0) return pulumi.output([]);
  const filters = [
    { name: 'vpc-id', values: [vpc.id] },
    { name: 'availability-zone', values: otherZones },
  ];
  const found = ec2.getInstancesOutput({ filters, instanceStateNames: STATES }, child);
  return found.ids
    .apply((ids) => pulumi.all(ids.map((instanceId) => ec2.getInstanceOutput({ instanceId }, child))))
    .apply((instances) =>
      instances.flatMap(({ tags: { Name: name = '' }, availabilityZone }) =>
        machines.includes(name) ? [`${name} in ${availabilityZone}`] : [],
      ),
    );
}
