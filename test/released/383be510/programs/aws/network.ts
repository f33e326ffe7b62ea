import * as aws from '@pulumi/aws';
import * as pulumi from '@pulumi/pulumi';

export const region = new pulumi.Config('aws').require('region');

export const vpc = new aws.ec2.Vpc('main', { cidrBlock: '10.200.0.0/16', enableDnsHostnames: true });

const gateway = new aws.ec2.InternetGateway('main', { vpcId: vpc.id });
const routes = new aws.ec2.RouteTable('public', {
  vpcId: vpc.id,
  routes: [{ cidrBlock: '0.0.0.0/0', gatewayId: gateway.id }],
});

/** The id of a public subnet in each zone, by the zone's letter. */
export const subnets = Object.fromEntries(
  ['a', 'b', 'c'].map((zone, index) => {
    const subnet = new aws.ec2.Subnet(`public-${zone}`, {
      vpcId: vpc.id,
      availabilityZone: `${region}${zone}`,
      cidrBlock: `10.200.${index}.0/24`,
    });
    const route = new aws.ec2.RouteTableAssociation(`public-${zone}`, { subnetId: subnet.id, routeTableId: routes.id });
    // Machines then depend on their route, and stay reachable until they are deleted.
    return [zone, route.id.apply(() => subnet.id)];
  }),
);
