/**
 * Some settings of a host depend on the other hosts: /etc/hosts needs their names, the firewall their addresses, and
 * SSH their keys. This file selects the data that a host needs, and hashes it. The state stores only that digest, as
 * there may be many hosts, and a host is updated when its digest changes.
 */
import { createHash } from 'node:crypto';
import { type MemberHost } from '../../../core/settings/values';
import { containsUnknown, UNKNOWN, type Unknown } from '../../../core/state/values';
import { type PreviewInputs, type WithUnknowns } from '../../protocol/resource';
import { getResolved } from '../../run/inputs';
import { type FoundMachine, type PreflightMachine } from '../preflight/properties';
import { type HostInputs } from './properties';

/**
 * Returns the machines of an environment with the data that other hosts need; UNKNOWN if a preview lacks any of it. If
 * this computer connects to a machine at its advertise address, other hosts use the same SSH port; otherwise they use
 * the port that preflight found on the machine.
 */
export function membersAmong(
  machines: WithUnknowns<PreflightMachine[]>,
  found: WithUnknowns<Record<string, FoundMachine>>,
): MemberHost[] | Unknown {
  if (machines === UNKNOWN || found === UNKNOWN) return UNKNOWN;
  const members = machines.map((machine) => {
    if (machine === UNKNOWN || machine.name === UNKNOWN) return UNKNOWN;
    const foundMachine = found[machine.name];
    if (foundMachine === undefined || foundMachine === UNKNOWN) return UNKNOWN;
    const { host, port, hostKey } = machine.connection === UNKNOWN ? {} : machine.connection;
    return {
      name: machine.name,
      address: foundMachine.address,
      sshPort: host === foundMachine.address ? port : foundMachine.sshPort,
      // A preview may not know the host key although it stays the same, so the last known key is used.
      hostKey: hostKey === UNKNOWN ? foundMachine.hostKey : hostKey,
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
  const needed = neededDataOf(settings, hasKeys);
  if (!needed || members === undefined) return undefined;
  if (members === UNKNOWN) return UNKNOWN;
  const cache = digests.get(members) ?? new Map<string, string | Unknown>();
  let digest = cache.get(needed.key);
  digest ??= getResolved(members) ? digestOf((members as MemberHost[]).flatMap(needed.select)) : UNKNOWN;
  digests.set(members, cache.set(needed.key, digest));
  return digest;
}

/** Cache of the digests, by list of hosts and `NeededData.key`. Without it, each of n hosts would hash n entries. */
const digests = new WeakMap<object, Map<string, string | Unknown>>();

/** The data that a host needs about each other host. Hosts with the same key need the same data. */
interface NeededData {
  key: string;
  select: (member: MemberHost) => unknown[];
}

/** The settings that may need data about other hosts. */
type SharedSettings = Pick<HostInputs, 'name' | 'entries' | 'nfs' | 'firewall' | 'openSwarmPorts'>;

/**
 * Returns the data that a host's settings need; undefined if they need none. The cases go from most data to least.
 * @param hasKeys true if the host has `sshKeys`, for SSH between the hosts
 */
function neededDataOf(
  { name, entries, nfs, firewall, openSwarmPorts }: SharedSettings,
  hasKeys: boolean,
): NeededData | undefined {
  if (hasKeys) return { key: 'all', select: (member) => [member] };
  if (entries) return { key: 'names', select: ({ name: other, address }) => [[other, address]] };
  const hasFirewall = firewall !== undefined && firewall.policy !== 'none';
  const exportsToMembers = nfs?.server === name && nfs.exports.some(({ clients }) => clients.includes('members'));
  if (hasFirewall || exportsToMembers || openSwarmPorts)
    return { key: 'addresses', select: ({ address }) => [address] };
  // An NFS client needs only the addresses of the servers that it mounts from.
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
