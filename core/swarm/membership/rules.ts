/** Validates the nodes that a user declares: their names, addresses and labels, and the number of managers. */
import { isIP } from 'node:net';
import { canonicalAddress } from '../../ip-addresses';
import { type Problem } from '../../problem';
import { checkLabels } from './labels';

/** The fields of a node's declaration that are validated. */
export interface NodeToValidate {
  name: string;
  /** Unknown until the machine exists. */
  address?: string;
  role: 'manager' | 'worker';
  labels?: Record<string, string>;
}

/** Returns every problem of the nodes of a swarm, in the order of the list. */
export function checkNodes(nodes: readonly NodeToValidate[], path = 'nodes'): Problem[] {
  const managers = nodes.filter((node) => node.role === 'manager').length;
  return [
    ...checkManagerCount(managers, path),
    ...nodes.flatMap((node, index) => checkNode(node, `${path}[${index}]`)),
    ...checkUnique(nodes, path, 'name', (node) => node.name.toLowerCase()),
    ...checkUnique(nodes, path, 'address', ({ address }) => address && canonicalAddress(address)),
  ];
}

/** Returns every problem of a single node. */
function checkNode(node: NodeToValidate, path: string): Problem[] {
  return [
    ...checkNodeName(node.name, `${path}.name`),
    ...(node.address === undefined ? [] : checkAddress(node.address, `${path}.address`)),
    ...checkLabels(node.labels ?? {}, `${path}.labels`),
  ];
}

/**
 * Checks that the number of managers is odd: an even number tolerates no more failures than the odd number below it.
 * Source: https://docs.docker.com/engine/swarm/admin_guide/
 */
export function checkManagerCount(managers: number, path: string): Problem[] {
  if (managers % 2 === 1) return [];
  if (managers === 0) return [{ path, message: 'no node is a manager: a swarm needs 1, 3, 5 or 7 managers' }];
  const message =
    `${managers} managers: an odd number is needed, for example 1, 3, 5 or 7 ` +
    `(${managers} managers tolerate no more failures than ${managers - 1}); ` +
    'add a manager, or give one of them `role: worker`, which also works in the run that removes a lost manager';
  return [{ path, message }];
}

/**
 * The longest label of a host name, which is the text between two dots (RFC 1123 section 2.1), and the longest whole
 * name, which Linux limits to 64 characters.
 */
const LONGEST_HOSTNAME_LABEL = 63;
const LONGEST_HOSTNAME = 64;

/**
 * Checks a node's name, which is also its machine's host name: parts of letters, digits and inner hyphens, separated by
 * dots (RFC 1123).
 */
export function checkNodeName(name: string, path: string): Problem[] {
  const problem = (why: string): Problem[] => [
    { path, message: `${JSON.stringify(name)} is not a valid host name: ${why}` },
  ];
  if (name === '') return problem('it is empty');
  if (name.length > LONGEST_HOSTNAME) return problem(`it has ${name.length} characters, at most 64 are allowed`);
  for (const label of name.split('.')) {
    if (label === '') return problem('a part between dots is empty');
    if (label.length > LONGEST_HOSTNAME_LABEL) return problem('a part has more than 63 characters');
    if (!/^[a-z0-9-]+$/i.test(label)) return problem('only letters, digits, hyphens and dots are allowed');
    if (label.startsWith('-') || label.endsWith('-')) return problem('a part starts or ends with a hyphen');
  }
  return /^[0-9.]+$/.test(name) ? problem('it is a number or an address') : [];
}

/**
 * Checks that an advertise address is an IPv4 or IPv6 address that other machines can reach: no host name, wildcard or
 * loopback.
 */
export function checkAddress(address: string, path: string): Problem[] {
  const shown = JSON.stringify(address);
  if (isIP(address) === 0) return [{ path, message: `${shown} is not an IPv4 or IPv6 address` }];
  const canonical = canonicalAddress(address);
  const unusable = UNUSABLE_ADDRESSES.find(({ pattern }) => pattern.test(canonical));
  return unusable
    ? [
        {
          path,
          message: `${shown} is ${unusable.what}: other nodes cannot reach it; an address that is only for SSH belongs in \`host\``,
        },
      ]
    : [];
}

const UNUSABLE_ADDRESSES = [
  { pattern: /^(0\.0\.0\.0|::)$/, what: 'the wildcard address' },
  { pattern: /^(127\.|::1$)/, what: 'a loopback address' },
  { pattern: /^(2(2[4-9]|3\d)\.|ff[0-9a-f]{2}:)/, what: 'a multicast address' },
  { pattern: /^255\.255\.255\.255$/, what: 'the broadcast address' },
];

function checkUnique<T extends NodeToValidate>(
  nodes: readonly T[],
  path: string,
  field: 'name' | 'address',
  key: (node: T) => string | undefined,
): Problem[] {
  const first = new Map<string, number>();
  return nodes.flatMap((node, index) => {
    const value = key(node);
    if (value === undefined) return [];
    const earlier = first.get(value);
    if (earlier === undefined) {
      first.set(value, index);
      return [];
    }
    const other = field === 'name' ? '' : ` of ${nodes[earlier]?.name ?? ''}`;
    const message = `${field} ${node[field] ?? ''} is already used by ${path}[${earlier}]${other}: every node needs its own`;
    return [{ path: `${path}[${index}].${field}`, message }];
  });
}
