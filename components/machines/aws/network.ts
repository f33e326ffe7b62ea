import * as ec2 from '@pulumi/aws/ec2';
import { Provider } from '@pulumi/aws/provider';
import * as ssm from '@pulumi/aws/ssm';
import * as pulumi from '@pulumi/pulumi';
import { resourceName, type ComponentOptions } from '../../options';
import { KeyPair } from '../../resources';
import { AwsLoadBalancer } from './load-balancer';
import type { AwsChildOptions } from './options';
import { type IngressRule, SecurityGroups, type MemberService, type SecurityGroupsArgs } from './security-groups';
import { AwsSharedFiles } from './shared-files';
import { makeVpc, type Vpc } from './vpc';

export interface AwsNetworkArgs {
  /** Name of the environment, which tags all AWS resources. */
  environment: string;
  region: string;
  /** Letters of the availability zones for machines. */
  zones: readonly string[];
  /** Names of all machines. */
  machines: readonly string[];
  /** CIDR of a new VPC, or id of an existing one with its subnets by zone letter. */
  vpc: { cidr: string } | Pick<Vpc, 'id' | 'subnets'>;
  /** True if machines have public addresses, which SSH then uses. */
  publicAddresses: boolean;
  /** Networks in CIDR notation that may connect over SSH. */
  sshFrom: readonly string[];
  /** Ports that are open to the outside. */
  publish: readonly IngressRule[];
  /** Published ports that are open to the other nodes. Default: none. */
  amongNodes?: SecurityGroupsArgs['amongNodes'];
  /** UDP port of overlay traffic. */
  dataPathPort: number;
  /** Services that nodes may reach on each other, in addition to the swarm's own ports. */
  memberServices: readonly MemberService[];
  /** True if a load balancer receives the connections to published TCP ports instead of the nodes. */
  loadBalancer: boolean;
  /** True to create a shared file system for all nodes. */
  sharedFiles: boolean;
}

/** The AWS resources that all machines of a swarm share: VPC, security groups, login, load balancer, shared files. */
export class AwsNetwork extends pulumi.ComponentResource {
  readonly provider: Provider;
  readonly securityGroups: SecurityGroups;
  /** The routes and security group rules. Machines depend on them, so that they outlast the machines. */
  readonly reachableBy: readonly pulumi.Resource[];
  /** Name of the EC2 key pair. */
  readonly keyName: pulumi.Output<string>;
  /** Secret. */
  readonly privateKey: pulumi.Output<string>;
  readonly loadBalancer?: AwsLoadBalancer;
  readonly sharedFiles?: AwsSharedFiles;
  private readonly name: string;
  private readonly vpc: Vpc;
  private readonly images = new Map<string, pulumi.Output<string>>();

  constructor(
    networkName: string,
    readonly args: AwsNetworkArgs,
    options?: ComponentOptions,
  ) {
    const name = resourceName(networkName, options);
    super('swarm:machines:AwsNetwork', name, {}, options);
    this.name = name;
    this.provider = new Provider(
      name,
      { region: args.region, defaultTags: { tags: { 'swarm:environment': args.environment } } },
      { parent: this },
    );
    const child = { parent: this, provider: this.provider };
    this.vpc = 'cidr' in args.vpc ? this.createVpc(args.vpc.cidr, child) : { ...args.vpc, routes: [] };
    this.securityGroups = this.createSecurityGroups(child);
    this.reachableBy = [...this.vpc.routes, ...this.securityGroups.rules];
    const login = new KeyPair(name, { comment: this.title }, { parent: this });
    this.privateKey = login.privateKey;
    this.keyName = new ec2.KeyPair(name, { publicKey: login.publicKey }, child).keyName;
    this.loadBalancer = this.createLoadBalancer(child);
    this.sharedFiles = this.createSharedFiles(child);
    this.registerOutputs({});
  }

  private get title(): string {
    return `swarm-${this.args.environment}`;
  }

  /** Returns the subnet of a zone. @throws RunError if the zone has none */
  subnetIn(zone: string): pulumi.Input<string> {
    const subnet = this.vpc.subnets[zone];
    if (subnet === undefined) throw new pulumi.RunError(`${this.name}: zone ${zone} has no subnet`);
    return subnet;
  }

  /** Returns the id of the image that a public Systems Manager parameter holds. */
  image(parameter: string): pulumi.Output<string> {
    const image =
      this.images.get(parameter) ??
      ssm.getParameterOutput({ name: parameter }, { parent: this, provider: this.provider }).insecureValue;
    this.images.set(parameter, image);
    return image;
  }

  private createVpc(cidr: string, child: AwsChildOptions): Vpc {
    const { region, zones, machines } = this.args;
    return makeVpc(this.name, { cidr, region, zones, machines, title: this.title }, child);
  }

  private get balancedPorts(): readonly IngressRule[] {
    const { loadBalancer, publish } = this.args;
    return loadBalancer ? publish.filter(({ protocol }) => protocol === 'tcp') : [];
  }

  private createSecurityGroups(child: AwsChildOptions): SecurityGroups {
    const { sshFrom, publish, amongNodes, dataPathPort, memberServices } = this.args;
    const loadBalancer = this.balancedPorts;
    const nodes = publish.filter((port) => !loadBalancer.includes(port));
    return new SecurityGroups(
      this.name,
      {
        sshFrom,
        dataPathPort,
        memberServices,
        amongNodes,
        vpcId: this.vpc.id,
        title: this.title,
        publish: { nodes, loadBalancer },
      },
      child,
    );
  }

  private createLoadBalancer(child: AwsChildOptions): AwsLoadBalancer | undefined {
    const { loadBalancer: group } = this.securityGroups;
    if (!group) return undefined;
    const settings = {
      vpcId: this.vpc.id,
      subnetIds: Object.values(this.vpc.subnets),
      routes: this.vpc.routes,
      securityGroupId: group.id,
      ports: this.balancedPorts,
      isPublic: this.args.publicAddresses,
      title: this.title,
    };
    return new AwsLoadBalancer(this.name, settings, child);
  }

  private createSharedFiles(child: AwsChildOptions): AwsSharedFiles | undefined {
    if (!this.args.sharedFiles) return undefined;
    const { id: vpcId, subnets } = this.vpc;
    const settings = { vpcId, subnets, memberGroupId: this.securityGroups.member.id, title: `${this.title}-files` };
    return new AwsSharedFiles(this.name, settings, child);
  }
}
