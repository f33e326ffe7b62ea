/** Asks this computer's OpenSSH for its version, for the settings in ~/.ssh/config, and whether its agent answers. */
import { spawnSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { isIP } from 'node:net';
import { userInfo } from 'node:os';
import { type Connection, usesOpenSsh } from '../../core/ssh/connection';
import { parseSettings, readSettings } from '../../core/ssh/openssh/settings';

/**
 * Version 7.6, as major * 100 + minor. It has brought `StrictHostKeyChecking=accept-new`, which first contacts need.
 */
const OLDEST = 706;

const QUIET = { encoding: 'utf8', timeout: 5000 } as const;

/** True if `ssh` is an OpenSSH that is new enough for the setting `ssh.client: openssh`. */
export function hasOpenSsh(): boolean {
  const { error, stderr } = spawnSync('ssh', ['-V'], { ...QUIET, env: process.env });
  const [, major, minor] = (error ? undefined : /^OpenSSH_(\d+)\.(\d+)/.exec(stderr)) ?? [];
  return Number(major) * 100 + Number(minor) >= OLDEST;
}

/** Returns the users that the configuration of `ssh` names for machines; undefined unless it names one for each. */
export function configuredUsers(hosts: readonly string[]): string[] | undefined {
  const users: string[] = [];
  for (const host of hosts) {
    const { status, stdout } = spawnSync('ssh', ['-G', '--', host], { ...QUIET, env: process.env });
    // Where its configuration names no user, ssh prints the local user, so that name counts as none.
    const user = status === 0 ? parseSettings(stdout).user : undefined;
    if (user === undefined || user === userInfo().username) return undefined;
    users.push(user);
  }
  return users;
}

/** Returns the host that each alias in the configuration of `ssh` stands for. */
export async function hostNamesOf(connections: readonly Connection[]): Promise<Map<string, string>> {
  const hostNames = new Map<string, string>();
  for (const connection of connections.filter((one) => usesOpenSsh(one) && !isIP(one.host))) {
    const settings = await readSettings(connection, AbortSignal.timeout(QUIET.timeout)).catch(() => undefined);
    if (settings) hostNames.set(connection.host, settings.hostName);
  }
  return hostNames;
}

/**
 * True if SSH_AUTH_SOCK refers to an agent that no longer exists, for example after a reconnection. The official plugin
 * `command` then fails for every machine, whatever key it is given.
 */
export function isAgentGone(): boolean {
  const { SSH_AUTH_SOCK: socket } = process.env;
  if (!socket) return false;
  if (!statSync(socket, { throwIfNoEntry: false })?.isSocket()) return true;
  // Status 1 means that the agent has no keys. Without ssh-add, there is neither a status nor a signal.
  const { status, signal } = spawnSync('ssh-add', ['-l'], { timeout: 5000 });
  return signal !== null || (status ?? 0) > 1;
}
