/** What cloud-init is told; that it calls it valid, and finds it, is tested with VirtualBox itself (test/matrix). */
import * as fc from 'fast-check';
import { parse } from 'yaml';
import { hardwareAddresses, metaData, networkConfig, userData } from '../../../components/machines/virtualbox/seed';

const hostKey = { publicKey: 'ssh-ed25519 AAAA machine', privateKey: '-----BEGIN KEY-----\nabc\n-----END KEY-----\n' };
const tell = (user: string, loginKey = 'ssh-ed25519 BBBB person') => {
  const text = userData({ user, loginKey, hostKey });
  return { text, value: parse(text) as Record<string, unknown> };
};

describe('user data', () => {
  it('has cloud-init’s header on its first line', () => {
    expect(tell('root').text.split('\n')[0]).toBe('#cloud-config');
  });

  it('lets root in by the key', () => {
    expect(tell('root').value).toMatchObject({
      disable_root: false,
      users: [{ name: 'root', ssh_authorized_keys: ['ssh-ed25519 BBBB person'] }],
    });
  });

  it('creates another user with sudo and Docker and no password, and keeps root locked', () => {
    const { value } = tell('ada');
    const may = { sudo: 'ALL=(ALL) NOPASSWD:ALL', groups: ['docker'] };
    expect(value).toMatchObject({ users: [{ name: 'ada', lock_passwd: true, ...may }] });
    expect(value).not.toHaveProperty('disable_root');
  });

  it('leaves the machine no host key but the one given, and no login by password', () => {
    expect(tell('root').value).toMatchObject({
      ssh_pwauth: false,
      ssh_deletekeys: true,
      ssh_keys: { ed25519_private: hostKey.privateKey, ed25519_public: hostKey.publicKey },
    });
  });

  it('keeps any key and user name unchanged', async () => {
    await fc.assert(
      fc.property(fc.stringMatching(/^[!-~]([ -~]{0,300}[!-~])?$/), fc.stringMatching(/^[!-~]+$/), (loginKey, user) => {
        const { value } = tell(user, loginKey);
        expect(value.users).toMatchObject([{ name: user, ssh_authorized_keys: [loginKey] }]);
      }),
    );
  });
});

describe('the network of a machine', () => {
  const octet = fc.integer({ min: 0, max: 255 });
  const address = fc.tuple(fc.constant(192), octet, octet, octet).map((octets) => octets.join('.'));

  it('has a fixed address for the swarm, and the outside by DHCP', () => {
    expect(parse(networkConfig('192.168.56.11'))).toEqual({
      version: 2,
      ethernets: {
        nat: { match: { macaddress: '02:00:27:a8:38:0b' }, 'set-name': 'nat', dhcp4: true },
        hostonly: {
          match: { macaddress: '08:00:27:a8:38:0b' },
          'set-name': 'hostonly',
          dhcp4: false,
          addresses: ['192.168.56.11/24'],
        },
      },
    });
  });

  it('has unicast hardware addresses that no other machine has', async () => {
    await fc.assert(
      fc.property(address, address, (one, other) => {
        const [mine, theirs] = [hardwareAddresses(one), hardwareAddresses(other)];
        for (const mac of [mine.nat, mine.hostOnly]) {
          expect(mac).toMatch(/^[0-9A-F]{12}$/);
          expect(parseInt(mac.slice(0, 2), 16) & 1).toBe(0);
        }
        expect(mine.nat).not.toBe(mine.hostOnly);
        expect(mine.hostOnly === theirs.hostOnly).toBe(one === other);
      }),
    );
  });
});

it('the meta data names the machine, and differs from that of the same name in another group', () => {
  const names = ['a', 'b'].map((group) => parse(metaData({ name: 'vm-manager', group })) as Record<string, string>);
  expect(names.map((name) => name['local-hostname'])).toEqual(['vm-manager', 'vm-manager']);
  expect(names[0]?.['instance-id']).not.toBe(names[1]?.['instance-id']);
});
