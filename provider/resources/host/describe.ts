/**
 * Describes the changes of a host for the preview. A part of a host is one of its top-level inputs, such as `sysctl`
 * or `firewall`. The old and the new value of each part are flattened to texts by path, and each path that differs gets
 * a line.
 */
import { DATA_PATH_PORT } from '../../../core/settings/cluster';
import { UNKNOWN, type Unknown } from '../../../core/state/values';
import { type Existing, type PreviewInputs } from '../../protocol/resource';
import { changeLine } from '../../run/drift';
import { describeIdentity, getResolved } from '../../run/inputs';
import { UNCHECKED } from '../../run/outages/unchecked';
import { driftedPaths, OTHER_HOSTS } from './diff';
import { digestOf } from './member';
import {
  type HostPartInputs,
  PART_NAMES,
  partOf,
  type HostInputs,
  type HostOutputs,
  type SettingsByPath,
} from './properties';

/** What remains on a host of a setting that was removed from the environment. */
const AFTER_REMOVAL: Partial<Record<string, string>> = {
  packages: 'left installed',
  kernelModules: 'loaded until the next boot',
  sysctl: 'kept until the next boot',
};

/**
 * Returns the lines for an update of a host, such as `sysctl.vm.max_map_count: 65530 => 262144`.
 * @param changes paths of the changed properties
 */
export function describeHost(
  news: PreviewInputs<HostInputs>,
  { inputs, outputs }: Existing<HostInputs, HostOutputs>,
  changes: readonly string[],
): string[] {
  const given = PART_NAMES.filter((name) => news[name] !== undefined);
  const declaredChanges = given.flatMap((name) => partLines(name, inputs[name], news[name]));
  const { found, expected = {}, told: otherHostsDigest } = outputs;
  // An empty text stands for a setting that should not exist.
  const expectedAt = (path: string): string | undefined => (expected[path] === '' ? undefined : expected[path]);
  const drift = driftedPaths(outputs, news).filter(
    (path) => !declaredChanges.some((line) => line.startsWith(`${path}: `)),
  );
  return [
    ...declaredChanges,
    ...drift.map((path) => driftLine(path, found[path], expectedAt(path))),
    ...(changes.includes(OTHER_HOSTS) && otherHostsDigest !== undefined
      ? ['updating the names, addresses and keys of the other hosts']
      : []),
    ...(changes.includes(UNCHECKED) ? ['the machine could not be reached before: checking its host settings'] : []),
    ...describeIdentity(inputs.connection, news.connection, 'it is set up again'),
  ];
}

function driftLine(path: string, found: string | undefined, expected: string | undefined): string {
  // inspect/open-ports.sh lists each active firewall, also one without rules.
  const [, firewall] = /^openSwarmPorts\.(\w+)$/.exec(path) ?? [];
  if (firewall && found === undefined) return `${path}: ${firewall} is no longer active, and stays switched off`;
  if (firewall && expected === undefined) return `${path}: ${firewall} has been switched on: opening the swarm’s ports`;
  return changeLine(path, found, expected, true);
}

function partLines<Name extends keyof HostPartInputs>(
  name: Name,
  before: HostPartInputs[Name],
  next: unknown,
): string[] {
  const known = getResolved(next) as HostPartInputs[Name] | Unknown | undefined;
  if (known === undefined || known === UNKNOWN) return [`${name}: [unknown]`];
  const [old, wanted] = [settingsOf({ [name]: before }), settingsOf({ [name]: known })];
  const paths = [...new Set([...Object.keys(old), ...Object.keys(wanted)])].filter((key) => old[key] !== wanted[key]);
  // A part that is new but empty, such as a firewall with the policy `none`, removes what another Host resource has set
  // up on the machine.
  if (paths.length === 0 && before === undefined) return [`${name}: removing the existing settings`];
  return paths.map((path) => changeLine(path, old[path], wanted[path] ?? AFTER_REMOVAL[partOf(path)], false));
}

/** Returns the settings of a host by path, each as a text that changes whenever the setting does. */
function settingsOf({ nfs, firewall, ...parts }: HostPartInputs): SettingsByPath {
  const { hostname, packages = [], kernelModules = [], sysctl = {}, registryAuthorities = {}, ...rest } = parts;
  const { dockerDisk, entries, sshKeys = [], openSwarmPorts } = rest;
  return {
    ...(hostname !== undefined && { hostname }),
    // A package may have two names, for apt and dnf, with a space between them. The path has the first.
    ...Object.fromEntries(packages.map((name) => [`packages.${name.replace(/ .*/, '')}`, 'installed'])),
    ...Object.fromEntries(kernelModules.map((name) => [`kernelModules.${name}`, 'loaded'])),
    ...under('sysctl', sysctl),
    ...under('registryAuthorities', registryAuthorities, (pem) => `certificate ${digestOf(pem)}`),
    ...(dockerDisk && {
      dockerDisk: `${dockerDisk.device} with ${dockerDisk.filesystem} at ${dockerDisk.dataRoot}`,
    }),
    ...(entries && { entries: 'names and addresses of all hosts' }),
    ...Object.fromEntries(sshKeys.map(({ user, publicKey }) => [`sshKeys.${user}`, publicKey])),
    ...(firewall && firewall.policy !== 'none' && under('firewall', { ...firewall }, formatTraffic)),
    ...(openSwarmPorts && {
      openSwarmPorts: `open to the other nodes, with data path port ${openSwarmPorts.dataPathPort ?? DATA_PATH_PORT}`,
    }),
    ...(nfs && nfsSettings(nfs)),
  };
}

function nfsSettings({ server, exports, mounts, service }: NonNullable<HostPartInputs['nfs']>): SettingsByPath {
  const exported = exports.map(({ path, clients, options }): [string, string] => {
    return [`nfs.exports.${path}`, `${clients.join(' ')} (${options.join(',')})`];
  });
  const mounted = mounts.map((mount): [string, string] => {
    const from = mount.server ?? server ?? service?.server ?? '';
    const options = mount.options.length > 0 ? mount.options : (service?.options ?? []);
    return [
      `nfs.mounts.${mount.target}`,
      [`${from}:${mount.source}`, options.join(','), ...(mount.folders ?? [])].join(' ').trim(),
    ];
  });
  return Object.fromEntries([...exported, ...mounted]);
}

function under<Value>(
  part: string,
  values: Readonly<Record<string, Value>>,
  format: (value: Value) => string = String,
): SettingsByPath {
  const declared = Object.entries(values).filter(([, value]) => !Array.isArray(value) || value.length > 0);
  return Object.fromEntries(declared.map(([name, value]) => [`${part}.${name}`, format(value)]));
}

/** Formats a list of allowed traffic: `80 udp from members, 443`. */
export function formatTraffic(value: unknown): string {
  if (!Array.isArray(value)) return String(value);
  const descriptions = value.map((entry: unknown) => {
    if (typeof entry !== 'object' || entry === null) return String(entry);
    const { port, protocol, from } = entry as { port?: number | string; protocol?: string; from?: readonly string[] };
    return [port, protocol, from && `from ${from.join(' ')}`].filter((word) => word !== undefined).join(' ');
  });
  return descriptions.join(', ');
}
