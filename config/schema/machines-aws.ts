/** The schema of `machines` with `kind: aws` in an environment file, and of the keys that only nodes on AWS have. */
import * as z from 'zod';
import { IMAGES, type ImageName } from '../../components/machines/aws/images';
import { isNetwork } from '../networks';
import { input, port, text } from './values';

const zone = z.string().regex(/^[a-h]$/, { error: 'must be the letter of an availability zone, a to h' });

const network = z.string().refine(isNetwork, { error: 'must be a network in CIDR form, such as 203.0.113.0/24' });

const instanceType = input(
  z.string().regex(/^[a-z0-9-]+\.[a-z0-9-]+$/, { error: 'must be an instance type, such as t4g.small' }),
);

/** Settings of a node for its machine. */
export const awsNode = {
  zone: zone.optional().meta({
    description:
      'AWS only: letter of the availability zone for the machine. A change affects only new machines. Default: chosen from ' +
      '`machines.zones` in turn, by the number at the end of the node’s name.',
  }),
  instanceType: instanceType.optional().meta({
    description:
      'AWS only: instance type of the machine. A change affects only new machines. Default: the type for its role in ' +
      '`machines.instanceTypes`.',
  }),
};

const publishedPort = z.strictObject({
  port: port.meta({ description: 'Port that a stack publishes.' }),
  protocol: z.enum(['tcp', 'udp']).default('tcp').meta({ description: 'Protocol of the port.' }),
  from: z
    .array(network)
    .min(1)
    .default(['0.0.0.0/0'])
    .meta({ description: 'Networks in CIDR form that can reach the port.' }),
});

const ownOrGivenVpc = z.strictObject({
  cidr: text.optional().meta({
    description: 'IPv4 network of a new VPC, /16 to /25. It cannot change once the VPC exists. Default: 10.200.0.0/16.',
  }),
  id: input(z.string().regex(/^vpc-[0-9a-z]+$/, { error: 'must be the id of a VPC, such as vpc-0a1b2c3d4e5f67890' }))
    .optional()
    .meta({ description: 'Id of an existing VPC. Requires `subnets`.' }),
  subnets: z
    .record(zone, input(z.string().regex(/^subnet-[0-9a-z]+$/, { error: 'must be the id of a subnet' })))
    .optional()
    .meta({
      description:
        'Id of one existing subnet for each zone, by letter. Machines there must reach the internet, for ' +
        'packages and images.',
    }),
});

/** The keys of {@link awsNode}, which are refused for other kinds of machines. */
export const AWS_NODE_KEYS = Object.keys(awsNode) as (keyof typeof awsNode)[];

export const awsMachines = z
  .strictObject({
    kind: z.literal('aws'),
    region: z
      .string()
      .regex(/^[a-z]{2}(-[a-z]+)+-\d+$/, { error: 'must be a region of AWS, such as eu-central-1' })
      .meta({ description: 'AWS region, such as eu-central-1.' }),
    zones: z
      .array(zone)
      .min(1)
      .default(['a', 'b', 'c'])
      .meta({
        description:
          'Letters of the availability zones for the nodes; not every region or account has all. A zone can ' +
          'only be removed without machines. With an existing VPC, the zones of its subnets are used.',
      }),
    vpc: ownOrGivenVpc.default({}).meta({ description: 'VPC of the machines. Default: a new one.' }),
    securityGroups: z
      .record(text, input(z.string().regex(/^sg-[0-9a-z]+$/, { error: 'must be the id of a security group' })))
      .optional()
      .meta({
        description:
          'Ids of further security groups for all machines, by any name. Requires an existing ' + 'VPC. Default: none.',
        examples: [{ database: 'sg-0a1b2c3d4e5f67890' }],
      }),
    publicAddresses: z
      .boolean()
      .default(true)
      .meta({
        description:
          'Whether machines have public addresses and are reached there. If false, this computer has to reach ' +
          'their private addresses, as over a VPN, in an existing VPC.',
      }),
    sshFrom: z.array(network).min(1).meta({
      description: 'Networks in CIDR form that may use SSH, including this computer’s.',
    }),
    sshFromAnywhere: z.boolean().default(false).meta({
      description: 'Whether `sshFrom` may cover most of the internet.',
    }),
    publish: z.array(publishedPort).default([]).meta({
      description: 'Published ports that are open to the outside.',
    }),
    loadBalancer: z.boolean().default(false).meta({
      description: 'Whether a network load balancer takes the TCP ports in `publish` instead of the nodes.',
    }),
    sharedFiles: z.boolean().default(false).meta({
      description:
        'Whether to create a file system (EFS) for all nodes. Mount it with entries in `hosts.nfs.mounts` that set no `server`.',
    }),
    instanceTypes: z
      .strictObject({
        manager: instanceType.default('t4g.small').meta({ description: 'Instance type of managers.' }),
        worker: instanceType.default('t4g.small').meta({ description: 'Instance type of workers.' }),
      })
      .default({ manager: 't4g.small', worker: 't4g.small' })
      .meta({
        description:
          'Instance types by role. They determine the architecture, amd64 or arm64. A change affects only new machines. Default: ' +
          't4g.small for both.',
      }),
    image: z
      .enum(Object.keys(IMAGES) as [ImageName, ...ImageName[]])
      .default('debian-13')
      .meta({
        description: 'Operating system. A change affects only new machines.',
      }),
    imageParameter: input(
      z.string().regex(/^\/\S+$/, { error: 'must be the name of a parameter of Systems Manager, which begins with /' }),
    )
      .optional()
      .meta({
        description:
          'Systems Manager parameter with the id of another image, which needs apt and cloud-init. ' +
          '{architecture} stands for amd64 or arm64.',
      }),
    imageId: input(z.string().regex(/^ami-[0-9a-z]+$/, { error: 'must be the id of an image, which begins with ami-' }))
      .optional()
      .meta({
        description: 'Id of another image. It needs apt, cloud-init, and the architecture of the instance types.',
        examples: ['ami-0a1b2c3d4e5f67890'],
      }),
    disk: z.int().min(8).max(16384).default(30).meta({
      description: 'Disk of each machine in GiB. It can only grow; the file system follows at the next boot.',
    }),
    diskType: z.enum(['gp3', 'gp2']).default('gp3').meta({ description: 'Volume type of the disk.' }),
  })
  .meta({ description: 'EC2 instances, and the network around them.' });
