import { BlockList } from 'node:net';
import * as fc from 'fast-check';
import {
  canonicalAddress,
  firstAddress,
  formatNetwork,
  hostOf,
  isInNetwork,
  isPrivate,
  lastAddress,
  overlap,
  parseCidr,
  parseNetwork,
  subnetAt,
  type Network,
} from '../../../core/ip-addresses';

/** Any IPv4 network with at least `bits` bits for addresses. */
const networks = (bits: number): fc.Arbitrary<Network> =>
  fc
    .tuple(fc.ipV4(), fc.integer({ min: 0, max: 32 - bits }))
    .map(([address, prefix]) => ({ address: firstAddress({ address, prefix }), prefix }));

function network(text: string): Network {
  const parsed = parseNetwork(text);
  if (!parsed) throw new Error(`${text} is not a network`);
  return parsed;
}

describe('an address', () => {
  it.each([
    ['FD00:0:0:0:0:0:0:1', 'fd00::1'],
    ['2001:db8:0:1:1:1:1:1', '2001:db8:0:1:1:1:1:1'],
    ['2001:0:0:1:0:0:0:1', '2001:0:0:1::1'],
    ['::ffff:10.0.0.1', '::ffff:a00:1'],
    ['10.0.0.1', '10.0.0.1'],
    ['FE80::1%eth0', 'FE80::1%eth0'],
    ['board.lan', 'board.lan'],
  ])('%s is spelled %s', (text, canonical) => {
    expect(canonicalAddress(text)).toBe(canonical);
  });

  it('of IPv6 is spelled as in a URL', async () => {
    await fc.assert(
      fc.property(fc.ipV6(), (address) => {
        expect(`[${canonicalAddress(address)}]`).toBe(new URL(`http://[${address}]`).hostname);
      }),
    );
  });

  it('is taken from an address with a port', () => {
    expect(['10.77.0.11:2377', '[FD00::1]:2377'].map(hostOf)).toEqual(['10.77.0.11', 'fd00::1']);
  });
});

describe('a network', () => {
  it('is formatted as it was parsed', async () => {
    expect(parseNetwork('10.20.0.0/16')).toEqual({ address: '10.20.0.0', prefix: 16 });
    await fc.assert(
      fc.property(networks(0), (any) => {
        expect(parseNetwork(formatNetwork(any))).toEqual(any);
      }),
    );
  });

  it.each([
    '10.20.0.0',
    '10.20.0.1/16',
    '10.20.0.0/33',
    '10.20.0/16',
    '012.0.0.0/8',
    '0x0a.0.0.0/8',
    '10.0.0.0/8/8',
    '10.0.0.0/',
    'fd00::/8',
    '',
  ])('is not parsed from %j', (text) => {
    expect(parseNetwork(text)).toBeUndefined();
  });

  it('can be given by any address in it', () => {
    expect(parseCidr('10.20.0.7/16')).toEqual({ address: '10.20.0.7', prefix: 16 });
    expect(parseCidr('fd00::7/64')).toEqual({ address: 'fd00::7', prefix: 64 });
    for (const text of ['10.20.0.7', 'fd00::/129', 'fe80::1%eth0/64', 'lan/8']) expect(parseCidr(text)).toBeUndefined();
  });

  it('contains the addresses that node:net finds in it', async () => {
    const families = [
      { family: 'ipv4', address: fc.ipV4(), longest: 32 },
      { family: 'ipv6', address: fc.ipV6(), longest: 128 },
    ] as const;
    for (const { family, address, longest } of families) {
      await fc.assert(
        fc.property(address, address, fc.integer({ min: 0, max: longest }), (one, other, prefix) => {
          const list = new BlockList();
          list.addSubnet(other, prefix, family);
          expect(isInNetwork(one, { address: other, prefix })).toBe(list.check(one, family));
        }),
      );
    }
  });

  it('contains neither host names nor addresses of the other family', () => {
    const all = { address: '0.0.0.0', prefix: 0 };
    expect(['board.lan', 'fd00::1', '10.0.0.1'].map((address) => isInNetwork(address, all))).toEqual([
      false,
      false,
      true,
    ]);
  });

  it('overlaps another one if either contains the other’s first address', async () => {
    await fc.assert(
      fc.property(networks(0), networks(0), (one, other) => {
        expect(overlap(one, other)).toBe(isInNetwork(one.address, other) || isInNetwork(other.address, one));
      }),
    );
  });

  it('is private if all of it is', () => {
    const isAllPrivate = (text: string): boolean => isPrivate(network(text));
    const inside = ['10.0.0.0/8', '10.1.2.0/24', '172.16.0.0/12', '192.168.1.0/24', '100.64.0.0/10'];
    const outside = [
      '0.0.0.0/0',
      '8.0.0.0/5',
      '128.0.0.0/1',
      '172.0.0.0/8',
      '192.0.0.0/8',
      '100.0.0.0/8',
      '8.8.8.8/32',
    ];
    expect([...inside, ...outside].filter(isAllPrivate)).toEqual(inside);
  });
});

describe('the subnets of a network', () => {
  it('are of equal size, one after the other', () => {
    const whole = network('10.200.0.0/16');
    expect([0, 1, 2, 7].map((index) => formatNetwork(subnetAt(whole, 3, index)))).toEqual([
      '10.200.0.0/19',
      '10.200.32.0/19',
      '10.200.64.0/19',
      '10.200.224.0/19',
    ]);
  });

  it('fill it without overlapping', async () => {
    await fc.assert(
      fc.property(networks(4), fc.integer({ min: 0, max: 4 }), (whole, bits) => {
        const subnets = Array.from({ length: 2 ** bits }, (_, index) => subnetAt(whole, bits, index));
        expect(subnets[0]?.address).toBe(whole.address);
        expect(lastAddress(subnets.at(-1) ?? whole)).toBe(lastAddress(whole));
        for (const [index, subnet] of subnets.entries()) {
          expect(parseNetwork(formatNetwork(subnet))).toEqual(subnet);
          expect(subnets.slice(0, index).some((earlier) => overlap(earlier, subnet))).toBe(false);
        }
      }),
    );
  });
});
