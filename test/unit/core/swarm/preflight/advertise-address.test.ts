import * as fc from 'fast-check';
import {
  chooseAdvertiseAddress,
  parseAddresses,
  type InterfaceAddress,
} from '../../../../../core/swarm/preflight/advertise-address';

const at = (name: string, address: string): InterfaceAddress => ({ interface: name, address });
const DOCKER = [at('docker0', '172.17.0.1'), at('docker_gwbridge', '172.18.0.1'), at('br-0123456789ab', '172.19.0.1')];

describe('the advertise address of a machine that was given none', () => {
  it.each<[string, InterfaceAddress[], string, string]>([
    ['its only address', [at('eth0', '10.0.0.5')], 'board.lan', '10.0.0.5'],
    ['its only address beside those of Docker', [...DOCKER, at('eth0', '10.0.0.5')], 'board.lan', '10.0.0.5'],
    ['its IPv4 address rather than its IPv6 address', [at('eth0', 'fd00::5'), at('eth0', '10.0.0.5')], 'b', '10.0.0.5'],
    ['its IPv6 address where it has no other', [...DOCKER, at('eth0', 'fd00::5')], 'board.lan', 'fd00::5'],
    ['the one SSH reaches it at', [at('eth0', '10.0.2.15'), at('eth1', '10.0.0.5')], '10.0.0.5', '10.0.0.5'],
    ['the one SSH reaches it at, spelt otherwise', [at('eth0', 'fd00::5')], 'FD00:0::5', 'fd00::5'],
    ['its own where SSH reaches a router in front of it', [at('eth0', '10.0.0.5')], '192.0.2.1', '10.0.0.5'],
    ['the one on a bridge of its owner', [at('br-lan', '10.0.0.5'), ...DOCKER], 'board.lan', '10.0.0.5'],
  ])('is %s', (_, addresses, sshHost, address) => {
    expect(chooseAdvertiseAddress(addresses, sshHost)).toEqual({ address });
  });

  it('is not chosen among several: the error lists them with their interfaces', () => {
    const several = [at('eth0', '10.0.2.15'), ...DOCKER, at('eth1', '10.0.0.5')];
    expect(chooseAdvertiseAddress(several, 'board.lan')).toEqual({
      cause: 'it has several addresses: 10.0.2.15 (eth0), 10.0.0.5 (eth1)',
      fix: 'set `address` of the node to the address that the other nodes reach it at',
    });
  });

  it('is missing if the machine has only Docker’s own addresses', () => {
    const cause = 'it has no address that other machines can reach: 172.17.0.1 (docker0)';
    expect(chooseAdvertiseAddress(DOCKER.slice(0, 1), 'board.lan')).toMatchObject({ cause });
  });

  const name = fc.constantFrom('eth0', 'eth1', 'bond0', 'br-lan', ...DOCKER.map((bridge) => bridge.interface));
  const address = fc.oneof(
    fc
      .tuple(fc.integer({ min: 1, max: 4 }), fc.integer({ min: 1, max: 9 }))
      .map(([net, host]) => `10.0.${net}.${host}`),
    fc.integer({ min: 1, max: 9 }).map((host) => `fd00::${host}`),
  );
  const addresses = fc.uniqueArray(fc.record({ interface: name, address }), { selector: (one) => one.address });
  const host = fc.oneof(address, fc.constant('board.lan'));

  it('is always one that the machine has, and stays the same while it has that one', async () => {
    await fc.assert(
      fc.property(addresses, addresses, host, host, (before, after, firstHost, laterHost) => {
        const first = chooseAdvertiseAddress(before, firstHost);
        if (!('address' in first)) return;
        expect(before.map((one) => one.address)).toContain(first.address);
        const later = chooseAdvertiseAddress(after, laterHost, first.address);
        if (after.some((one) => one.address === first.address)) expect(later).toEqual(first);
      }),
    );
  });

  it('does not depend on the order in which they are listed', async () => {
    await fc.assert(
      fc.property(addresses, host, (list, sshHost) => {
        const [one, other] = [list, [...list].reverse()].map((order) => chooseAdvertiseAddress(order, sshHost));
        if (one && 'address' in one) expect(other).toEqual(one);
        else expect(other).not.toHaveProperty('address');
      }),
    );
  });

  it('is refused only where there is none, or more than one of the preferred family', async () => {
    await fc.assert(
      fc.property(addresses, (list) => {
        const outside = list.filter((one) => !DOCKER.some((bridge) => bridge.interface === one.interface));
        const ofIPv4 = outside.filter((one) => !one.address.includes(':'));
        const candidates = ofIPv4.length > 0 ? ofIPv4 : outside;
        expect('address' in chooseAdvertiseAddress(list, 'board.lan')).toBe(candidates.length === 1);
      }),
    );
  });
});

describe('the output of `ip -oneline address`', () => {
  it('is parsed to the addresses that other machines may reach', () => {
    const output = [
      '1: lo    inet 127.0.0.1/8 scope host lo\\       valid_lft forever preferred_lft forever',
      '1: lo    inet6 ::1/128 scope host noprefixroute \\       valid_lft forever preferred_lft forever',
      '2: enp0s3    inet 10.81.0.11/24 brd 10.81.0.255 scope global dynamic enp0s3\\       valid_lft 86000sec',
      '2: enp0s3    inet6 fd00::A:0:11/64 scope global dynamic mngtmpaddr \\       valid_lft 86000sec',
      '2: enp0s3    inet6 fd00::beef/64 scope global temporary dynamic \\       valid_lft 86000sec',
      '2: enp0s3    inet6 fd00::dead/64 scope global deprecated \\       valid_lft 86000sec preferred_lft 0sec',
      '2: enp0s3    inet6 fe80::4c:aff:fe51:b/64 scope link proto kernel_ll \\       valid_lft forever',
      '3: docker0    inet 172.17.0.1/16 brd 172.17.255.255 scope global docker0\\       valid_lft forever',
      '9: tun0    inet 10.8.0.2 peer 10.8.0.1/32 scope global tun0\\       valid_lft forever',
    ];
    expect(parseAddresses(`${output.join('\n')}\n`)).toEqual([
      at('enp0s3', '10.81.0.11'),
      at('enp0s3', 'fd00::a:0:11'),
      at('docker0', '172.17.0.1'),
      at('tun0', '10.8.0.2'),
    ]);
  });
});
