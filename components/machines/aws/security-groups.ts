import * as ec2 from '@pulumi/aws/ec2';
import * as vpc from '@pulumi/aws/vpc';
import * as pulumi from '@pulumi/pulumi';
import { ALWAYS_DELETABLE } from '../../options';
import type { AwsChildOptions } from './options';

/** A port that is open to the outside. */
export interface IngressRule {
  port: number;
  protocol: 'tcp' | 'udp';
  /** Networks in CIDR notation. */
  from: readonly string[];
  /** Further IPv4 networks, which are outputs of other resources. Default: none. */
  fromOutputs?: readonly pulumi.Output<string>[];
  /** Names of the machines to which a load balancer sends the connections. Default: all. */
  machines?: readonly string[];
}

/** Services that nodes may reach on each other, in addition to the swarm's own ports. */
const SERVICES = {
  ssh: { port: 22, description: 'SSH among nodes' },
  nfs: { port: 2049, description: 'NFS among nodes' },
} as const;

export type MemberService = keyof typeof SERVICES;

export interface SecurityGroupsArgs {
  vpcId: pulumi.Input<string>;
  /** Prefix of the tag `Name`. */
  title: string;
  /** Networks in CIDR notation that may connect over SSH. */
  sshFrom: readonly string[];
  /** Published ports, by what receives the connections. */
  publish: { nodes: readonly IngressRule[]; loadBalancer: readonly IngressRule[] };
  /** Published ports that are open to the other nodes. Default: none. */
  amongNodes?: readonly Pick<IngressRule, 'port' | 'protocol'>[];
  /** UDP port of overlay traffic. */
  dataPathPort: number;
  /** Services that nodes may reach on each other, in addition to the swarm's own ports. */
  memberServices: readonly MemberService[];
}

/** An ingress rule. The source is a security group or a network. */
interface Rule {
  name: string;
  description: string;
  /** Name, or number from https://www.iana.org/assignments/protocol-numbers. */
  protocol: string;
  port?: number;
  from: ec2.SecurityGroup | string | pulumi.Output<string>;
  /** True for the rule of a published port. It is deleted with its port, even in a protected environment. */
  isPublished?: boolean;
}

/** Encapsulating Security Payload (IPsec), which carries encrypted overlay networks. */
const ESP = '50';

/**
 * The security groups of a swarm. Each rule is a separate resource, so that changing one doesn't interrupt the others.
 */
export class SecurityGroups {
  readonly member: ec2.SecurityGroup;
  readonly manager: ec2.SecurityGroup;
  readonly loadBalancer?: ec2.SecurityGroup;
  private readonly registered: pulumi.Resource[] = [];

  constructor(
    private readonly name: string,
    private readonly args: SecurityGroupsArgs,
    private readonly child: AwsChildOptions,
  ) {
    const { nodes, loadBalancer } = args.publish;
    this.member = this.group('members', 'Nodes of the swarm');
    this.manager = this.group('managers', 'Managers of the swarm');
    this.allowOut('members', this.member);
    this.allow(this.member, [...this.memberRules(), ...this.sshRules(), ...publishRules(nodes)]);
    this.allow(this.manager, [
      { name: 'api', description: 'Cluster management', protocol: 'tcp', port: 2377, from: this.member },
    ]);
    if (loadBalancer.length > 0) this.loadBalancer = this.throughLoadBalancer(loadBalancer);
  }

  /** Returns all rules. Nodes need them until they have left the swarm. */
  get rules(): readonly pulumi.Resource[] {
    return this.registered;
  }

  /** Source: https://docs.docker.com/engine/swarm/swarm-tutorial/#open-protocols-and-ports-between-the-hosts */
  private memberRules(): Rule[] {
    const { member: from, args } = this;
    return [
      { name: 'gossip-tcp', description: 'Discovery of nodes', protocol: 'tcp', port: 7946, from },
      { name: 'gossip-udp', description: 'Discovery of nodes', protocol: 'udp', port: 7946, from },
      { name: 'overlay', description: 'Overlay networks', protocol: 'udp', port: args.dataPathPort, from },
      { name: 'encrypted-overlay', description: 'Encrypted overlay networks', protocol: ESP, from },
      ...args.memberServices.map((name) => ({ name: `members-${name}`, protocol: 'tcp', ...SERVICES[name], from })),
      ...(args.amongNodes ?? []).map(({ port, protocol }) => ({
        name: `members-${port}-${protocol}`,
        description: `Published port ${port} among nodes`,
        protocol,
        port,
        from,
        isPublished: true,
      })),
    ];
  }

  private sshRules(): Rule[] {
    return this.args.sshFrom.map((from) => ({
      name: `ssh-${nameOf(from)}`,
      description: 'SSH',
      protocol: 'tcp',
      port: 22,
      from,
    }));
  }

  /** Opens the published ports on the load balancer only; nodes accept them from nowhere else. */
  private throughLoadBalancer(ports: readonly IngressRule[]): ec2.SecurityGroup {
    const group = this.group('load-balancer', 'Load balancer of the swarm');
    this.allowOut('load-balancer', group);
    this.allow(group, publishRules(ports));
    const toNodes = ports.map(({ port, protocol }) => ({
      name: `load-balancer-${port}-${protocol}`,
      description: `Port ${port} through the load balancer`,
      protocol,
      port,
      from: group,
      isPublished: true,
    }));
    this.allow(this.member, toNodes);
    return group;
  }

  private group(of: string, description: string): ec2.SecurityGroup {
    const { name, args, child } = this;
    const tags = { Name: `${args.title}-${of}` };
    return new ec2.SecurityGroup(`${name}-${of}`, { vpcId: args.vpcId, description, tags }, child);
  }

  private allow(group: ec2.SecurityGroup, rules: readonly Rule[]): void {
    for (const { name, description, protocol, port, from, isPublished } of rules) {
      const settings = {
        securityGroupId: group.id,
        description,
        ipProtocol: protocol,
        fromPort: port,
        toPort: port,
        ...sourceOf(from),
      };
      const options = isPublished ? { ...this.child, ...ALWAYS_DELETABLE } : this.child;
      this.registered.push(new vpc.SecurityGroupIngressRule(`${this.name}-${name}`, settings, options));
    }
  }

  private allowOut(of: string, group: ec2.SecurityGroup): void {
    const settings = {
      securityGroupId: group.id,
      description: 'Everywhere',
      ipProtocol: '-1',
      cidrIpv4: '0.0.0.0/0',
    };
    this.registered.push(new vpc.SecurityGroupEgressRule(`${this.name}-${of}`, settings, this.child));
  }
}

function publishRules(ports: readonly IngressRule[]): Rule[] {
  return ports.flatMap(({ port, protocol, from, fromOutputs = [] }) => {
    const sources = [
      ...from.map((source) => ({ name: nameOf(source), source })),
      // The name of a resource has to be known in a preview.
      ...fromOutputs.map((source, index) => ({ name: `output-${index + 1}`, source })),
    ];
    return sources.map(({ name, source }) => ({
      name: `publish-${port}-${protocol}-${name}`,
      description: `Published port ${port}`,
      protocol,
      port,
      from: source,
      isPublished: true,
    }));
  });
}

/** Replaces colons, which separate the parts of a Pulumi URN. */
function nameOf(network: string): string {
  return network.replaceAll(':', '-');
}

function sourceOf(
  from: Rule['from'],
): Pick<vpc.SecurityGroupIngressRuleArgs, 'referencedSecurityGroupId' | 'cidrIpv4' | 'cidrIpv6'> {
  if (pulumi.Output.isInstance<string>(from)) return { cidrIpv4: from };
  if (typeof from !== 'string') return { referencedSecurityGroupId: from.id };
  return from.includes(':') ? { cidrIpv6: from } : { cidrIpv4: from };
}
