import * as ec2 from '@pulumi/aws/ec2';
import * as pulumi from '@pulumi/pulumi';
import { resourceName, type ComponentOptions } from '../../options';
import { KeyPair, type ConnectionArgs, type NodeRole } from '../../resources';
import { warn } from '../../under-mocks';
import { cloudConfig, pinnedHostKey, type HostKeyPair } from '../cloud-init';
import { BOOTING_TRIES, type Machine } from '../machine';
import { imageParameter } from './images';
import type { AwsNetwork } from './network';

export interface AwsMachineArgs {
  network: AwsNetwork;
  role: NodeRole;
  /** Letter of the availability zone. Changes only affect new machines. */
  zone: string;
  /** Also determines the architecture. Changes only affect new machines. */
  instanceType: pulumi.Input<string>;
  /**
   * Systems Manager parameter that holds the id of the image; `{architecture}` in it stands for amd64 or arm64. Changes
   * and newer images only affect new machines.
   */
  image: pulumi.Input<string>;
  /** Id of the image, in place of `image`. Default: none. */
  imageId?: pulumi.Input<string>;
  /** Ids of further security groups, by names that the resources get. Default: none. */
  securityGroups?: Readonly<Record<string, pulumi.Input<string>>>;
  /** The disk is encrypted and can grow while the machine runs. */
  disk: {
    /** GiB. */
    size: number;
    type: string;
  };
}

/**
 * Changes of these properties are ignored, because AWS would stop or replace all machines at once without draining
 * their nodes. To change a machine, replace its node by one with another name. `associatePublicIpAddress` is listed
 * because a refresh reports it as false while a machine is stopped.
 */
const IGNORED_CHANGES: (keyof ec2.InstanceArgs)[] = [
  'ami',
  'associatePublicIpAddress',
  'instanceType',
  'keyName',
  'subnetId',
  'userData',
];

/** Further security groups come from separate resources, and the instance would otherwise remove them. */
const MANAGED_ELSEWHERE: (keyof ec2.InstanceArgs)[] = ['vpcSecurityGroupIds'];

/**
 * An EC2 instance. Its advertise address is the private one, which never changes. A stopped instance has no public
 * address, and gets another one at its start; a refresh picks it up.
 */
export class AwsMachine extends pulumi.ComponentResource implements Machine {
  readonly address: pulumi.Output<string>;
  readonly endpoint: pulumi.Output<string>;
  readonly openPorts: readonly number[];
  readonly connection: ConnectionArgs;
  readonly madeBy: pulumi.Resource;
  readonly firstContactTries = BOOTING_TRIES;
  readonly mayMove: boolean;
  readonly afterJoin: Machine['afterJoin'];
  /** The machine's line in a known_hosts file; empty while it has no address. */
  readonly knownHost: pulumi.Output<string>;
  private readonly resourceName: string;

  constructor(
    readonly name: string,
    args: AwsMachineArgs,
    options?: ComponentOptions,
  ) {
    super('swarm:machines:Aws', resourceName(name, options), {}, options);
    this.resourceName = resourceName(name, options);
    const { network } = args;
    const hostKey = new KeyPair(this.resourceName, { comment: name }, { parent: this });
    const instance = this.launch(args, hostKey);
    // The machine is added to the load balancer only once it has joined the swarm. Before, it has no routing mesh, and
    // would refuse the connections.
    this.afterJoin = (node) => {
      const child = { parent: this, provider: network.provider, dependsOn: node };
      network.loadBalancer?.attach(this.resourceName, instance.id, child, name);
    };

    const inManagerGroup = args.role === 'manager' ? this.joinManagers(network, instance) : instance.id;
    const inFurtherGroups = Object.entries(args.securityGroups ?? {}).map(([group, id]) =>
      this.attach(`${this.resourceName}/${group}`, id, network, instance),
    );
    const address = network.args.publicAddresses ? instance.publicIp : instance.privateIp;
    // `host` also waits for the security groups, and so does every connection to the machine: other nodes can only join
    // at a manager in the managers' group, and a further group may be the one that lets SSH in. It is empty while the
    // machine has no address.
    const host = pulumi
      .all([address, inManagerGroup, pulumi.all(inFurtherGroups)])
      .apply(([known]) => (known as string | undefined) ?? '');
    this.address = instance.privateIp;
    this.endpoint = network.loadBalancer?.dnsName ?? host;
    this.openPorts = network.args.publish.filter(({ protocol }) => protocol === 'tcp').map(({ port }) => port);
    this.connection = {
      host,
      port: 22,
      user: LOGIN_USER,
      sudo: true,
      privateKey: network.privateKey,
      hostKey: hostKey.publicKey,
      // Tells the provider when this is a new machine. The host key can't, as it outlives a terminated instance.
      instanceId: instance.id,
    };
    this.knownHost = pulumi.all([host, hostKey.publicKey]).apply(([at, key]) => (at === '' ? '' : `${at} ${key}`));
    this.madeBy = instance;
    this.mayMove = network.args.publicAddresses;
    this.registerOutputs({ address: this.address });
  }

  private launch(
    { network, zone, instanceType, image, imageId, disk }: AwsMachineArgs,
    hostKey: KeyPair,
  ): ec2.Instance {
    const instance = new ec2.Instance(
      this.resourceName,
      {
        ami: imageId ?? pulumi.all([image, instanceType]).apply((known) => network.image(imageParameter(...known))),
        instanceType,
        subnetId: network.subnetIn(zone),
        associatePublicIpAddress: network.args.publicAddresses,
        vpcSecurityGroupIds: [network.securityGroups.member.id],
        keyName: network.keyName,
        userData: pulumi
          .all([hostKey.publicKey, hostKey.privateKey])
          .apply(([publicKey, privateKey]) => userData({ publicKey, privateKey })),
        // IMDSv2 only; a hop limit of 1 keeps containers from reaching the metadata service.
        metadataOptions: { httpEndpoint: 'enabled', httpTokens: 'required', httpPutResponseHopLimit: 1 },
        rootBlockDevice: { encrypted: true, volumeSize: disk.size, volumeType: disk.type },
        tags: { Name: this.name },
      },
      {
        parent: this,
        provider: network.provider,
        dependsOn: [...network.reachableBy],
        ignoreChanges: [...IGNORED_CHANGES, ...MANAGED_ELSEWHERE],
      },
    );
    this.warnOfDifferences(instance, { zone: `${network.args.region}${zone}`, 'instance type': instanceType });
    return instance;
  }

  /**
   * Adds a manager to the managers' security group. This is a separate resource because Pulumi deletes it last: a
   * manager that is being demoted must stay reachable for the other managers until it is a worker. Demoting several at
   * once could cost the quorum otherwise.
   */
  private joinManagers(network: AwsNetwork, instance: ec2.Instance): pulumi.Output<string> {
    return this.attach(this.resourceName, network.securityGroups.manager.id, network, instance);
  }

  private attach(
    name: string,
    securityGroupId: pulumi.Input<string>,
    network: AwsNetwork,
    instance: ec2.Instance,
  ): pulumi.Output<string> {
    const attachment = new ec2.NetworkInterfaceSecurityGroupAttachment(
      name,
      { securityGroupId, networkInterfaceId: instance.primaryNetworkInterfaceId },
      { parent: this, provider: network.provider },
    );
    return attachment.networkInterfaceId;
  }

  /** Warns if a machine differs from its declaration, as changes only affect new machines. */
  private warnOfDifferences(
    instance: ec2.Instance,
    declared: Record<'zone' | 'instance type', pulumi.Input<string>>,
  ): void {
    pulumi
      .all([instance.availabilityZone, instance.instanceType, pulumi.output(declared)])
      .apply(([zone, type, wanted]) => {
        const found: Record<keyof typeof wanted, string | undefined> = { zone, 'instance type': type };
        for (const key of ['zone', 'instance type'] as const) {
          if (found[key] === undefined || found[key] === wanted[key]) continue;
          const fix = 'to change it, replace the node by one with another name';
          warn(`${this.name} has ${key} ${found[key]}, not ${wanted[key]}; ${fix}`, instance);
        }
      });
  }
}

/** The login of all machines, whatever the image's default user is. It has passwordless sudo. */
const LOGIN_USER = 'swarm';

/**
 * Returns the user data for a machine's first boot. It installs a host key generated by the program, so that even the
 * first connection is verified. All other set-up happens later over SSH.
 *
 * It contains the private host key, which every process on the machine can read from the metadata service. Containers
 * can't (see the hop limit in `launch`).
 */
export function userData(hostKey: HostKeyPair): string {
  return cloudConfig({
    // Renames the image's default user, which gets the EC2 key pair, and allows it to run docker without sudo.
    user: { name: LOGIN_USER, groups: ['docker'] },
    ssh_pwauth: false,
    // The host set-up sets the hostname permanently; cloud-init would reset it to AWS's name at every boot.
    preserve_hostname: true,
    ...pinnedHostKey(hostKey),
  });
}
