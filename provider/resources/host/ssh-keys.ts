/** The script that lets users log in from each host to every other one over SSH (`sshKeys`). */
import { type HostScript } from '../../../core/hosts/script';
import { type UserKey, type MemberHost } from '../../../core/settings/values';
import script from './scripts/ssh-keys.sh';
import pathsScript from './scripts/ssh-paths.sh';

const SSH_PORT = 22;

/** A host connects to itself through loopback. */
const LOOPBACK = ['127.0.0.0/8', '::1'];

/**
 * Allows SSH between all hosts for these users; without users, removes the old keys. The files are the same on all
 * hosts, as hosts may share home folders. Keys are only accepted from the addresses of hosts, so that a removed host
 * can't log in with its copy.
 */
export function sshKeys(users: readonly UserKey[], members: readonly MemberHost[]): HostScript {
  const reachable = users.length > 0 ? members : [];
  return {
    script: pathsScript + script,
    variables: {
      SSH_USERS: users.map(({ user }) => user).join('\n'),
      SSH_PUBLIC_KEYS: users.map(({ publicKey }) => publicKey).join('\n'),
      SSH_PRIVATE_KEYS: users.map(({ privateKey }) => Buffer.from(privateKey).toString('base64')).join('\n'),
      SSH_FROM: [...reachable.map(({ address }) => address), ...LOOPBACK].join(','),
      SSH_CONFIG: clientConfig(reachable),
      SSH_KNOWN_HOSTS: reachable.flatMap(knownHost).join('\n'),
    },
  };
}

/**
 * Returns settings for ssh_config(5). Ports come first, as the first value takes precedence; all identity files are
 * used.
 */
function clientConfig(members: readonly MemberHost[]): string {
  const section = (hosts: readonly MemberHost[], setting: string): string =>
    `Host ${hosts.flatMap(({ name, address }) => [name, address]).join(' ')}\n  ${setting}`;
  const withOtherPort = members.filter(({ sshPort = SSH_PORT }) => sshPort !== SSH_PORT);
  const all = members.length > 0 ? [section(members, 'IdentityFile ~/.ssh/id_ed25519_swarm')] : [];
  return [...withOtherPort.map((member) => section([member], `Port ${member.sshPort}`)), ...all].join('\n');
}

/** Returns a line for a known_hosts file: sshd(8), "SSH_KNOWN_HOSTS FILE FORMAT". */
function knownHost({ name, address, sshPort = SSH_PORT, hostKey }: MemberHost): string[] {
  if (hostKey === undefined) return [];
  const names = [name, address].map((host) => (sshPort === SSH_PORT ? host : `[${host}]:${sshPort}`));
  return [`${names.join(',')} ${hostKey}`];
}
