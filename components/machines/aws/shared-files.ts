import * as ec2 from '@pulumi/aws/ec2';
import * as efs from '@pulumi/aws/efs';
import * as vpc from '@pulumi/aws/vpc';
import * as pulumi from '@pulumi/pulumi';
import type { AwsChildOptions } from './options';

export interface AwsSharedFilesArgs {
  vpcId: pulumi.Input<string>;
  /** Subnet ids by zone letter. */
  subnets: Readonly<Record<string, pulumi.Input<string>>>;
  /** Security group of the nodes that may mount the file system. */
  memberGroupId: pulumi.Input<string>;
  /** The tag `Name`. */
  title: string;
}

/** An NFS export, with the options to mount it. */
export interface SharedFilesExport {
  server: pulumi.Output<string>;
  path: string;
  /** As in nfs(5). */
  options: string[];
}

/** Source: Amazon EFS User Guide, "Recommended NFS mount options". */
const MOUNT_OPTIONS = ['nfsvers=4.1', 'rsize=1048576', 'wsize=1048576', 'hard', 'timeo=600', 'retrans=2', 'noresvport'];

/** An EFS file system that nodes in every zone can mount; it replaces an NFS server. */
export class AwsSharedFiles extends pulumi.ComponentResource {
  readonly export: SharedFilesExport;

  constructor(name: string, args: AwsSharedFilesArgs, options: AwsChildOptions) {
    super('swarm:machines:AwsSharedFiles', name, {}, options);
    const child = { parent: this, provider: options.provider };
    const tags = { Name: args.title };
    // An edit of the environment must not delete the files, so Pulumi retains them. Only the subcommand `down` removes
    // `retainOnDelete` from the state, once the user has agreed.
    const files = new efs.FileSystem(name, { encrypted: true, tags }, { ...child, retainOnDelete: true });
    const group = new ec2.SecurityGroup(
      name,
      { vpcId: args.vpcId, description: 'Shared files of the swarm', tags },
      child,
    );
    const rule = new vpc.SecurityGroupIngressRule(
      name,
      {
        securityGroupId: group.id,
        description: 'NFS',
        ipProtocol: 'tcp',
        fromPort: 2049,
        toPort: 2049,
        referencedSecurityGroupId: args.memberGroupId,
      },
      child,
    );
    const targets = Object.entries(args.subnets).map(
      ([zone, subnetId]) =>
        new efs.MountTarget(`${name}-${zone}`, { fileSystemId: files.id, subnetId, securityGroups: [group.id] }, child),
    );
    // The file system can be mounted once it has mount targets and the rule exists.
    const ready = pulumi.all([rule.id, ...targets.map(({ id }) => id)]);
    const server = pulumi.all([files.dnsName, ready]).apply(([dnsName]) => dnsName);
    this.export = { server, path: '/', options: MOUNT_OPTIONS };
    this.registerOutputs({ ...this.export });
  }
}
