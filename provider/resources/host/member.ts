/**
 * Selects the data about other hosts that a host needs. The state only contains a digest of it, as there may be many
 * hosts.
 */
import { createHash } from 'node:crypto';
import { containsUnknown, UNKNOWN, type Unknown } from '../../../core/state/values';
import { type PreviewInputs, type WithUnknowns } from '../../protocol/resource';
import { getResolved } from '../../run/inputs';
import { type FoundMachine, type PreflightMachine } from '../preflight/properties';
import { type MemberHost } from './member';
import { type HostInputs } from './properties';

/**
 * Returns the machines of an environment with the data that other hosts need. If this computer connects to a machine at
 * its advertise address, other hosts use the same port; otherwise they use the port that was found on the machine.
 */
export function membersAmong(
  machines: WithUnknowns<PreflightMachine[]>,
  found: WithUnknowns<Record<string, FoundMachine>>,
): MemberHost[] | Unknown {
  if (machines === UNKNOWN || found === UNKNOWN) return UNKNOWN;
  const members = machines.map((machine) => {
    if (machine === UNKNOWN || machine.name === UNKNOWN) return UNKNOWN;
    const seen = found[machine.name];
    if (seen === undefined || seen === UNKNOWN) return UNKNOWN;
    const { host, port, hostKey } = machine.connection === UNKNOWN ? {} : machine.connection;
    return {
      name: machine.name,
      address: seen.address,
      sshPort: host === seen.address ? port : seen.sshPort,
      // In a preview, the output of a machine can be unknown and still stay the same.
      hostKey: hostKey === UNKNOWN ? seen.hostKey : hostKey,
    };
  });
  return containsUnknown(members) ? UNKNOWN : (members as MemberHost[]);
}

/**
 * Returns a digest of the data about other hosts that a host needs, so that it only changes with relevant data. Returns
 * undefined if the host needs none, or if the hosts of the environment are unknown.
 */
export function otherHostsDigest(
  inputs: PreviewInputs<HostInputs>,
  members: WithUnknowns<MemberHost[]> | undefined,
): string | Unknown | undefined {
  const { name, entries, sshKeys, nfs, firewall, openSwarmPorts } = inputs;
  const plain = getResolved({ name, entries, nfs, firewall, openSwarmPorts });
  if (!plain) return UNKNOWN;
  const hasKeys = sshKeys === UNKNOWN || (sshKeys !== undefined && sshKeys.length > 0);
  const settings = plain as SharedSettings;
  const interest = interestOf(settings, hasKeys);
  if (!interest || members === undefined) return undefined;
  if (members === UNKNOWN) return UNKNOWN;
  const cache = digests.get(members) ?? new Map<string, string | Unknown>();
  const digest =
    cache.get(interest.key) ??
    (getResolved(members) ? digestOf((members as MemberHost[]).flatMap(interest.select)) : UNKNOWN);
  digests.set(members, cache.set(interest.key, digest));
  return digest;
}

/** Digests by list of hosts and interest. Computed for each host, they would take time in the square of their number. */
const digests = new WeakMap<object, Map<string, string | Unknown>>();

/** The data that a host needs about another one. Interests with the same key select the same data. */
interface Interest {
  key: string;
  select: (member: MemberHost) => unknown[];
}

/** The settings that may need data about other hosts. */
type SharedSettings = Pick<HostInputs, 'name' | 'entries' | 'nfs' | 'firewall' | 'openSwarmPorts'>;

/** Returns undefined if the host needs no data about others. */
function interestOf(
  { name, entries, nfs, firewall, openSwarmPorts }: SharedSettings,
  hasKeys: boolean,
): Interest | undefined {
  if (hasKeys) return { key: 'all', select: (member) => [member] };
  if (entries) return { key: 'names', select: ({ name: other, address }) => [[other, address]] };
  const isGuarded = firewall !== undefined && firewall.policy !== 'none';
  const isServer = nfs?.server === name && nfs.exports.some(({ clients }) => clients.includes('members'));
  if (isGuarded || isServer || openSwarmPorts) return { key: 'addresses', select: ({ address }) => [address] };
  const servers = new Set(nfs?.mounts.map(({ server = nfs.server }) => server));
  servers.delete(name);
  servers.delete(undefined);
  if (servers.size === 0) return undefined;
  return {
    key: JSON.stringify([...servers]),
    select: ({ name: other, address }) => (servers.has(other) ? [address] : []),
  };
}

/** Returns a short hash of a value. */
export function digestOf(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 12);
}

export type { MemberHost } from '../../../core/settings/values';
