/**
 * The files that cloud-init reads at the first boot of a VirtualBox machine: user data, meta data and network settings.
 */
import { cloudConfig, json, pinnedHostKey, type HostKeyPair } from '../cloud-init';

/** Data for the first boot of a machine. */
export interface SeedArgs {
  /** Name of the machine. */
  name: string;
  /** Distinguishes machines with the same name in different groups. */
  group: string;
  /** The machine's address in the host-only network. */
  address: string;
  /** User for SSH logins. */
  user: string;
  /** Public key of the user. */
  loginKey: string;
  /** Host key of the machine. */
  hostKey: HostKeyPair;
}

/** Allows everything with sudo, and docker without it. */
const ADMINISTRATOR = { shell: '/bin/bash', lock_passwd: true, sudo: 'ALL=(ALL) NOPASSWD:ALL', groups: ['docker'] };

/**
 * Returns the user data, which contains a private key.
 * Source: cloud-init documentation, module "Users and Groups".
 */
export function userData({ user, loginKey, hostKey }: Omit<SeedArgs, 'name' | 'group' | 'address'>): string {
  const keys = { ssh_authorized_keys: [loginKey.trim()] };
  const login =
    user === 'root'
      ? { disable_root: false, users: [{ name: user, ...keys }] }
      : { users: [{ name: user, ...ADMINISTRATOR, ...keys }] };
  return cloudConfig({ ...login, ssh_pwauth: false, ...pinnedHostKey(hostKey) });
}

export function metaData({ name, group }: Pick<SeedArgs, 'name' | 'group'>): string {
  return json({ 'instance-id': `${group}-${name}`, 'local-hostname': name });
}

/**
 * Returns the network settings: NAT with DHCP for the internet, and the host-only network for the swarm and this
 * computer.
 */
export function networkConfig(address: string): string {
  const mac = hardwareAddresses(address);
  return json({
    version: 2,
    ethernets: {
      nat: { match: { macaddress: colons(mac.nat) }, 'set-name': 'nat', dhcp4: true },
      hostonly: {
        match: { macaddress: colons(mac.hostOnly) },
        'set-name': 'hostonly',
        dhcp4: false,
        addresses: [`${address}/24`],
      },
    },
  });
}

/**
 * Returns the hardware addresses of a machine's two adapters, as twelve hexadecimal digits. The one in the host-only
 * network is in VirtualBox's range 08:00:27, the one for NAT starts with 02 (locally administered, IEEE 802). The end
 * is derived from the IP address.
 */
export function hardwareAddresses(address: string): { nat: string; hostOnly: string } {
  const [, ...octets] = address.split('.').map((octet) => Number(octet).toString(16).padStart(2, '0').toUpperCase());
  return { nat: `020027${octets.join('')}`, hostOnly: `080027${octets.join('')}` };
}

function colons(digits: string): string {
  return (digits.toLowerCase().match(/../g) ?? []).join(':');
}
