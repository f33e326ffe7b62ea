/** Declares the VPC of AWS machines, and checks its settings. */
import type { AwsNetworkArgs } from '../../components/machines/aws';
import type { Problem } from '../../core/problem';
import { firstOverlayNetworks } from '../../core/swarm/address-pools';
import { formatNetwork, type Network, overlap, parseNetwork } from '../../core/ip-addresses';
import type { EnvironmentFile } from '../schema';
import type { AwsMachines } from '../schema';

const DEFAULT_CIDR = '10.200.0.0/16';

/** Largest size of a VPC, and the smallest that can still be divided into subnets. Source: Amazon VPC User Guide. */
const PREFIXES = { shortest: 16, longest: 25 };

export function vpcOf({ cidr = DEFAULT_CIDR, id, subnets }: AwsMachines['vpc']): AwsNetworkArgs['vpc'] {
  return id === undefined ? { cidr } : { id, subnets: subnets ?? {} };
}

export function vpcProblems(
  { cluster }: EnvironmentFile,
  { vpc, publicAddresses, securityGroups = {} }: AwsMachines,
): Problem[] {
  const problem = (key: string, message: string): Problem => ({ path: `machines.${key}`, message });
  const problems: Problem[] = [];
  const isNewVpc = vpc.id === undefined;
  if (isNewVpc) {
    if (vpc.subnets)
      problems.push(problem('vpc.subnets', 'only works with an existing VPC; set vpc.id too, or remove subnets'));
    if (Object.keys(securityGroups).length > 0)
      problems.push(problem('securityGroups', 'only works with an existing VPC; set vpc.id to that of the groups'));
    problems.push(...cidrProblems(vpc.cidr ?? DEFAULT_CIDR, firstOverlayNetworks(cluster.defaultAddressPools ?? [])));
    if (!publicAddresses)
      problems.push(
        problem('publicAddresses', 'must be true for a new VPC, which has no other access to the internet'),
      );
    return problems;
  }
  if (vpc.cidr !== undefined) problems.push(problem('vpc.cidr', 'is fixed by the existing VPC; remove it'));
  if (Object.keys(vpc.subnets ?? {}).length === 0)
    problems.push(problem('vpc.subnets', 'missing; for an existing VPC, give a subnet id for each zone letter'));
  return problems;
}

function cidrProblems(cidr: string, overlayNetworks: readonly Network[]): Problem[] {
  const path = 'machines.vpc.cidr';
  const network = parseNetwork(cidr);
  if (!network || network.prefix < PREFIXES.shortest || network.prefix > PREFIXES.longest) {
    return [{ path, message: `must be an IPv4 network of /${PREFIXES.shortest} to /${PREFIXES.longest}` }];
  }
  const taken = overlayNetworks.find((one) => overlap(one, network));
  if (!taken) return [];
  const message = `${cidr} overlaps ${formatNetwork(taken)}, which the swarm's overlay networks use; choose another range`;
  return [{ path, message }];
}
