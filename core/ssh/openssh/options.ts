/** Options of ssh (ssh_config(5)). Given on its command line, they override the user's configuration. */
import { type Connection } from '../connection';

/** Returns the options that make ssh trust the keys in one file, and no others. */
export function trustOnly(knownHostsFile: string): string[] {
  return [
    'StrictHostKeyChecking=yes',
    `UserKnownHostsFile=${knownHostsFile}`,
    'GlobalKnownHostsFile=/dev/null',
    'UpdateHostKeys=no',
  ];
}

/** Turns off the other ways in which a user's configuration can make ssh accept a host key. */
export const NO_OTHER_TRUST = ['VerifyHostKeyDNS=no', 'NoHostAuthenticationForLocalhost=no', 'CheckHostIP=no'];

/** Turns off what a user's configuration may add for interactive sessions: forwards, commands, a terminal, a tunnel. */
export const NO_EXTRAS = [
  'ClearAllForwardings=yes',
  'PermitLocalCommand=no',
  'RemoteCommand=none',
  'RequestTTY=no',
  'Tunnel=no',
];

/** Returns a path as the value of an option. */
export function pathValue(file: string): string {
  return /[\s"'#\\]/.test(file) ? `"${file.replaceAll(/["\\]/g, '\\$&')}"` : file;
}

export function asArguments(options: readonly string[]): string[] {
  return options.flatMap((option) => ['-o', option]);
}

/** Returns the last arguments of ssh: user, port and host. A user or port that isn't set is left to ~/.ssh/config. */
export function destination({ host, user, port }: Pick<Connection, 'host' | 'user' | 'port'>): string[] {
  return [...(user === undefined ? [] : ['-l', user]), ...(port === undefined ? [] : ['-p', String(port)]), '--', host];
}
