/**
 * Plans the search for the largest packet that gets from one machine to another (path MTU, RFC 8899). In each round,
 * preflight sends packets of several sizes (`sizesToTry`), and narrows the range by those that are lost (`narrowed`).
 */
import { ETHERNET_MTU, LEAST_MTU } from '../mtu';
import { type MachineState, type PreflightFinding } from './machine';

/** What is known of a path: its MTU is at least `fits`, and less than `tooLarge`. Bytes of whole IP packets. */
export interface MtuRange {
  fits: number;
  tooLarge: number;
}

/** The smallest MTU of a machine's paths, and the MTU of its interface. */
export interface MeasuredMtu {
  mtu: number;
  ofInterface: number;
}

/** With ten sizes in a round, three rounds find any size below 1500. */
const SIZES_PER_ROUND = 10;

/** Each machine sends to this many others. More would overflow the receivers' buffers, which looks like a small MTU. */
const PARTNERS = 3;

/** A note names this many machines at most, and counts more. */
const MAX_NAMES = 3;

/**
 * Returns the pairs to measure. Each member sends to the next member in the list, and to up to two more that are evenly
 * spread over it. The first rule forms a ring, so packets both enter and leave any group of machines, such as a rack.
 */
export function pathsAmong<T>(members: readonly T[]): { from: T; to: T }[] {
  const otherMembers = members.length - 1;
  const count = Math.min(PARTNERS, otherMembers);
  const distances = Array.from({ length: count }, (_, step) => 1 + Math.floor((step * otherMembers) / count));
  return members.flatMap((from, index) =>
    distances.map((distance) => ({ from, to: members[(index + distance) % members.length] as T })),
  );
}

/** Returns the sizes to try next, none if the MTU is found. The largest possible one is always among them. */
export function sizesToTry({ fits, tooLarge }: MtuRange): number[] {
  const untested = tooLarge - fits - 1;
  const count = Math.min(SIZES_PER_ROUND, untested);
  return Array.from({ length: count }, (_, step) => fits + Math.ceil(((step + 1) * untested) / count));
}

/** Returns the range after a round. A lost packet that is smaller than an answered one was lost for another reason. */
export function narrowed(range: MtuRange, tried: readonly number[], lost: ReadonlySet<number>): MtuRange {
  const fits = Math.max(range.fits, ...tried.filter((size) => !lost.has(size)));
  return { fits, tooLarge: Math.min(range.tooLarge, ...tried.filter((size) => size > fits)) };
}

/** Returns the name of the machine's interface with an address. */
export function interfaceWith({ addresses }: MachineState, address: string | undefined): string | undefined {
  return addresses?.find((one) => one.address === address)?.interface;
}

/** Returns the MTU of the interface with an address, at most that of Ethernet: a larger one rarely fits all paths. */
export function interfaceMtu(state: MachineState, address: string | undefined): number {
  const mtu = state.mtus?.get(interfaceWith(state, address) ?? '');
  return Math.max(LEAST_MTU, Math.min(ETHERNET_MTU, mtu ?? ETHERNET_MTU));
}

/** Returns a note on the smallest MTU, if it is less than that of Ethernet. @param mtus by name of the machine */
export function mtuFindings(mtus: ReadonlyMap<string, MeasuredMtu>): PreflightFinding[] {
  const least = Math.min(...[...mtus.values()].map(({ mtu }) => mtu));
  if (least >= ETHERNET_MTU) return [];
  const narrowest = [...mtus].filter(([, { mtu }]) => mtu === least);
  const sendsTooLarge = narrowest.some(([, { ofInterface }]) => ofInterface > least);
  return [
    {
      subject:
        narrowest.length > MAX_NAMES ? `${narrowest.length} machines` : narrowest.map(([name]) => name).join(', '),
      severity: 'note',
      cause: `the MTU of the network is ${least}${sendsTooLarge ? ', less than that of the interface' : ''}`,
      why: 'larger packets are lost; a new swarm gets this MTU, unless `cluster.mtu` sets another',
      fix: sendsTooLarge
        ? `preferably set the MTU of the interface to ${least}, so that other programs lose no packets either`
        : 'nothing',
    },
  ];
}
