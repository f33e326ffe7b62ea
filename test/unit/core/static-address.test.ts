import * as fc from 'fast-check';
import { checkAddressSettings, networkSection, type AddressSettings } from '../../../core/static-address';

const PATHS = { address: 'address', prefixLength: 'prefixLength', gateway: 'gateway', nameservers: 'nameservers' };
const problems = (settings: AddressSettings): string[] =>
  checkAddressSettings(settings, PATHS).map(({ path, message }) => `${path}: ${message}`);
const board = {
  address: '192.168.1.100',
  prefixLength: 24,
  gateway: '192.168.1.1',
  nameservers: ['192.168.1.1', '::1'],
};

describe('the settings of a fixed address', () => {
  it('may be an address and its network alone', () => {
    expect(problems({ address: '10.0.0.1', prefixLength: 8 })).toEqual([]);
    expect(problems(board)).toEqual([]);
  });

  it.each<[string, Partial<AddressSettings>, string]>([
    ['an address of IPv6', { address: 'fe80::1' }, 'address: fe80::1 is not an IPv4 address'],
    [
      'a gateway in another network',
      { gateway: '192.168.2.1' },
      'gateway: 192.168.2.1 is not another address in the network of 192.168.1.100/24',
    ],
    [
      'the machine as its own gateway',
      { gateway: '192.168.1.100' },
      'gateway: 192.168.1.100 is not another address in the network of 192.168.1.100/24',
    ],
    [
      'a gateway that a longer prefix leaves outside',
      { prefixLength: 26 },
      'gateway: 192.168.1.1 is not another address in the network of 192.168.1.100/26',
    ],
    [
      'the address of the network',
      { address: '192.168.1.0' },
      'address: 192.168.1.0 is not usable for a machine: in a /24 network it is the network itself',
    ],
    [
      'the broadcast address',
      { address: '192.168.1.255' },
      'address: 192.168.1.255 is not usable for a machine: in a /24 network it is its broadcast address',
    ],
    ['a name for a name server', { nameservers: ['dns.lan'] }, 'nameservers[0]: dns.lan is not an IP address'],
  ])('are refused with %s', (_, changes, problem) => {
    expect(problems({ ...board, ...changes })).toEqual([problem]);
  });

  const octet = fc.integer({ min: 0, max: 255 });
  const dotted = fc.tuple(octet, octet, octet, octet).map((parts) => parts.join('.'));
  const bits = (address: string): string =>
    address
      .split('.')
      .map((part) => Number(part).toString(2).padStart(8, '0'))
      .join('');

  it('accept a gateway if and only if it is in the address’s network', async () => {
    await fc.assert(
      fc.property(dotted, dotted, fc.integer({ min: 1, max: 30 }), (address, gateway, prefixLength) => {
        fc.pre(gateway !== address);
        const isInside = bits(gateway).startsWith(bits(address).slice(0, prefixLength));
        const complaints = problems({ address, prefixLength, gateway }).filter((line) => line.startsWith('gateway'));
        expect(complaints).toHaveLength(isInside ? 0 : 1);
      }),
    );
  });

  it('are written in the format of systemd.network(5)', () => {
    expect(networkSection(board)).toBe(
      '[Network]\nAddress=192.168.1.100/24\nGateway=192.168.1.1\nDNS=192.168.1.1\nDNS=::1\n',
    );
    expect(networkSection({ address: '10.0.0.1', prefixLength: 8 })).toBe('[Network]\nAddress=10.0.0.1/8\n');
  });
});
