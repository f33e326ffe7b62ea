/** Declares AWS machines, and checks their settings. */
import type { MachineDeclaration } from '../../components/machines';
import { IMAGES } from '../../components/machines/aws/images';
import type { PreflightArgs } from '../../components/resources';
import type { Problem } from '../../core/problem';
import { DATA_PATH_PORT } from '../../core/settings/cluster';
import { movesForQuorum, zoneByName } from '../../core/swarm/membership/zones';
import { isExample, isPrivate, parseNetwork } from '../../core/ip-addresses';
import type { ParsedEnvironment } from '../environment';
import { isMostOfTheWorld } from '../networks';
import { type AwsMachines } from '../schema';
import type { EnvironmentFile, NodeEntry } from '../schema';
import { REACH_KEYS } from '../schema/login';
import { vpcOf, vpcProblems } from './aws-vpc';
import type { DeclarationContext } from './context';

/**
 * @param machines settings of all AWS machines
 * @param hosts used to open the ports of services between the machines
 */
export function declareAws(
  machines: AwsMachines,
  hosts: EnvironmentFile['hosts'],
  { environment, node, names, awsPorts, dataPathPort = DATA_PATH_PORT }: DeclarationContext,
): MachineDeclaration {
  const { region, publicAddresses, sshFrom, publish, loadBalancer, sharedFiles } = machines;
  const { name, role } = node;
  return {
    kind: 'aws',
    name,
    role,
    zone: zoneOf(node, machines) ?? '',
    instanceType: node.instanceType ?? machines.instanceTypes[role],
    image: machines.imageParameter ?? IMAGES[machines.image],
    imageId: machines.imageId,
    securityGroups: machines.securityGroups,
    disk: { size: machines.disk, type: machines.diskType },
    network: {
      environment,
      region,
      publicAddresses,
      sshFrom,
      publish: awsPorts?.publish ?? publish,
      amongNodes: awsPorts?.amongNodes,
      loadBalancer,
      sharedFiles,
      dataPathPort,
      zones: zonesOf(machines),
      machines: names,
      vpc: vpcOf(machines.vpc),
      memberServices: [
        ...(hosts.sshKeys && hosts.sshKeys.length > 0 ? (['ssh'] as const) : []),
        ...(hosts.nfs?.server === undefined ? [] : (['nfs'] as const)),
      ],
    },
  };
}

/** Checks the settings of AWS machines. */
export function awsProblems(file: EnvironmentFile, machines: AwsMachines): Problem[] {
  const { nodes, ssh } = file;
  return [
    ...vpcProblems(file, machines),
    ...(machines.imageId !== undefined && machines.imageParameter !== undefined
      ? [{ path: 'machines.imageId', message: 'remove it, or imageParameter' }]
      : []),
    ...sshProblems(machines),
    ...publishProblems(machines, Object.keys(file.https?.sites ?? {}).length > 0),
    ...Object.keys(ssh).map((key) => unsupportedLogin(`ssh.${key}`)),
    ...nodes.flatMap((node, index) => nodeProblems(node, `nodes[${index}]`, machines)),
    ...quorumProblems(nodes, machines),
  ];
}

/** What the preflight has to know of AWS. */
export const AWS_PREFLIGHT: Pick<PreflightArgs, 'bootSeconds' | 'unreachableHint'> = {
  // An instance answers a minute or two after its start. A security group that blocks SSH looks the same until then.
  bootSeconds: 300,
  unreachableHint:
    'check that machines.sshFrom has the address from which this computer reaches AWS; the instances cost money ' +
    'until they are deleted: pulumi-swarm down',
};

/**
 * Reports an `sshFrom` whose only public networks are examples from the documentation, such as 203.0.113.0/24. The
 * machines would be created, and never be reached.
 */
export function exampleProblems({ nodes: [first] }: Pick<ParsedEnvironment, 'nodes'>): Problem[] {
  if (first?.machine.kind !== 'aws' || !first.machine.network.publicAddresses) return [];
  const usable = first.machine.network.sshFrom.filter((network) => reachesMachines(network, true));
  if (!usable.flatMap((network) => parseNetwork(network) ?? []).every(isExample)) return [];
  const message =
    `${usable.join(', ')} is an example, from which no computer can log in; replace it by the public address of this ` +
    'computer followed by /32, here and wherever else the file has it';
  return [{ path: 'machines.sshFrom', message }];
}

function zonesOf({ zones, vpc }: AwsMachines): string[] {
  return vpc.subnets ? Object.keys(vpc.subnets).sort() : zones;
}

function zoneOf({ name, zone }: NodeEntry, machines: AwsMachines): string | undefined {
  return zone ?? zoneByName(name, zonesOf(machines));
}

function unsupportedLogin(path: string): Problem {
  return { path, message: 'is not supported for aws machines, whose login is set up when they are created; remove it' };
}

function sshProblems({ sshFrom, sshFromAnywhere, publicAddresses }: AwsMachines): Problem[] {
  if (!sshFrom.some((network) => reachesMachines(network, publicAddresses))) {
    const kind = publicAddresses ? 'public IPv4' : 'IPv4';
    const message = `must contain a network with ${kind} addresses, from which this computer can reach the machines`;
    return [{ path: 'machines.sshFrom', message }];
  }
  if (sshFromAnywhere) return [];
  return sshFrom.flatMap((network, index) => {
    if (!isMostOfTheWorld(network)) return [];
    const message = `${network} allows SSH from most of the internet; set your own network, or confirm with sshFromAnywhere: true`;
    return [{ path: `machines.sshFrom[${index}]`, message }];
  });
}

/**
 * Returns true if SSH connections to the machines can come from this network. It has to be IPv4, and must not be
 * private if the machines are reached at public addresses.
 */
function reachesMachines(text: string, publicAddresses: boolean): boolean {
  const network = parseNetwork(text);
  return network !== undefined && !(publicAddresses && isPrivate(network));
}

function publishProblems({ publish, loadBalancer }: AwsMachines, hasSites: boolean): Problem[] {
  const seen = new Set<string>();
  const twice = publish.flatMap(({ port, protocol }, index) => {
    const name = `${port}/${protocol}`;
    const problem = {
      path: `machines.publish[${index}]`,
      message: `${name} is listed twice; put all its networks into one entry`,
    };
    const isRepeated = seen.has(name);
    seen.add(name);
    return isRepeated ? [problem] : [];
  });
  if (!loadBalancer || hasSites || publish.some(({ protocol }) => protocol === 'tcp')) return twice;
  const message = 'forwards the TCP ports in publish, but none is listed; add one, or remove the load balancer';
  return [...twice, { path: 'machines.loadBalancer', message }];
}

function nodeProblems(node: NodeEntry, at: string, machines: AwsMachines): Problem[] {
  const address: Problem[] =
    node.address === undefined ? [] : [{ path: `${at}.address`, message: 'is assigned by AWS; remove it' }];
  const reach = REACH_KEYS.filter((key) => node[key] !== undefined).map((key) => unsupportedLogin(`${at}.${key}`));
  return [...address, ...reach, ...zoneProblems(node, `${at}.zone`, machines)];
}

function zoneProblems(node: NodeEntry, path: string, machines: AwsMachines): Problem[] {
  const zones = zonesOf(machines);
  const zone = zoneOf(node, machines);
  if (zone === undefined) {
    const message = `missing; it can't be derived from the name ${node.name}, which doesn't end in a number; set ${zones.join(' or ')}`;
    return [{ path, message }];
  }
  if (zones.includes(zone)) return [];
  const setting = machines.vpc.subnets ? 'machines.vpc.subnets' : 'machines.zones';
  return [{ path, message: `${zone} is not in ${setting}; choose ${zones.join(' or ')}` }];
}

/** Reports zones whose loss would cost the quorum, if the managers could be spread better over the available zones. */
function quorumProblems(nodes: readonly NodeEntry[], machines: AwsMachines): Problem[] {
  const managers = nodes.flatMap((node) => {
    const zone = zoneOf(node, machines);
    return node.role === 'manager' && zone !== undefined ? [{ name: node.name, zone }] : [];
  });
  return movesForQuorum(managers, zonesOf(machines)).map(({ name, from, to }) => {
    const message =
      `zone ${from} has too many of the ${managers.length} managers: without it, the swarm would lose its quorum; choose ` +
      `zone ${to} (if the machine exists already, give it a new name too)`;
    return { path: `nodes[${nodes.findIndex((node) => node.name === name)}].zone`, message };
  });
}
