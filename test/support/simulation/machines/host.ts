/**
 * Simulates the scripts of provider/resources/host. Their variables identify them and contain the wanted settings. A machine
 * stores these settings, long ones as a hash.
 */
import { createHash } from 'node:crypto';
import { partOf, type SettingsByPath } from '../../../../provider/resources/host/properties';
import { type SimulatedMachine } from './machine';

const digest = (text: string): string =>
  text === '' ? '' : createHash('sha256').update(text).digest('hex').slice(0, 12);
const lines = (text: string): string[] => text.split('\n').filter((line) => line !== '');

/** For each variable, the part of the host that it belongs to, and the wanted settings by their place. */
const PARTS: Record<string, { part: string; places: (text: string) => SettingsByPath }> = {
  HOST_PACKAGES: { part: 'packages', places: (text) => each('packages', lines(text), 'installed') },
  EXTRA_MODULES: { part: 'kernelModules', places: (text) => each('kernelModules', lines(text), 'loaded') },
  EXTRA_PARAMETERS: {
    part: 'sysctl',
    places: (text) => Object.fromEntries(lines(text).map((line) => `sysctl.${line}`.split('=', 2) as [string, string])),
  },
  CERTIFICATES: { part: 'registryAuthorities', places: (text) => ({ registryAuthorities: digest(text) }) },
  DOCKER_DISK: { part: 'dockerDisk', places: (text) => ({ dockerDisk: text }) },
  HOST_ENTRIES: { part: 'entries', places: (text) => ({ entries: digest(text) }) },
  SSH_KNOWN_HOSTS: { part: 'sshKeys', places: (text) => ({ sshKeys: digest(text) }) },
  NFTABLES_RULES: { part: 'firewall', places: (text) => ({ firewall: digest(text) }) },
  NFTABLES_FILTER: { part: 'publishedPorts', places: (text) => ({ publishedPorts: digest(text) }) },
  FIREWALL: { part: 'firewall', places: () => ({}) },
  NFS_EXPORTS: { part: 'nfs', places: (text) => ({ 'nfs.exports': digest(text) }) },
  NFS_MOUNTS: { part: 'nfs', places: (text) => ({ 'nfs.mounts': lines(text).join(', ') }) },
};

/** Returns true if the script only checks the parts of a host. */
export function isHostLook(stdin: string): boolean {
  return stdin.includes("\nbegin 'check the host'\n");
}

/** Returns the output of the check, in the format of provider/resources/host/inspect/begin.sh. */
export function lookAtHost({ hostname, settings, portFilters, timers }: SimulatedMachine, stdin: string): string {
  const { parts, wanted } = wantedBy(stdin);
  const filter = variableIn(stdin, 'FILTER_ID');
  const stack = variableIn(stdin, 'STACK');
  if (stack !== undefined) return `schedules\t${timers.has(stack) ? 'timer' : ''}\ttimer\n`;
  // A machine from a recorded state only has the digest.
  const loaded = filter !== undefined &&
    portFilters.size > 0 && { publishedPorts: digest(portFilters.get(filter) ?? '') };
  const found = { hostname, ...settings, ...loaded };
  const places = [...new Set([...Object.keys(found), ...Object.keys(wanted)])].filter((place) =>
    isConcerned(place, parts, wanted),
  );
  return places
    .map((place) => `${place}\t${(found as SettingsByPath)[place] ?? ''}\t${wanted[place] ?? ''}\n`)
    .join('');
}

export function setUpHost(machine: SimulatedMachine, stdin: string): string {
  const { parts, wanted } = wantedBy(stdin);
  const { hostname = machine.hostname, ...others } = wanted;
  machine.hostname = hostname;
  changeFilters(machine, stdin);
  for (const [, stack = ''] of stdin.matchAll(/^STACK='(.*)'$/gm))
    machine.timers[variableIn(stdin, 'TIMER') === undefined ? 'delete' : 'add'](stack);
  machine.partsSetUp.push(...parts);
  const kept = Object.entries(machine.settings).filter(([place]) => !isConcerned(place, parts, wanted));
  machine.settings = { ...Object.fromEntries(kept), ...others };
  return '';
}

/** The scripts neither list nor remove the packages that they don't name. */
function isConcerned(place: string, parts: ReadonlySet<string>, wanted: SettingsByPath): boolean {
  return partOf(place) === 'packages' ? place in wanted : parts.has(partOf(place));
}

function changeFilters({ portFilters }: SimulatedMachine, stdin: string): void {
  const [added, rules] = [variableIn(stdin, 'FILTER_ID'), variableIn(stdin, 'NFTABLES_FILTER')];
  if (added !== undefined && rules !== undefined) {
    portFilters.delete(added);
    portFilters.set(added, rules);
  }
  const [, which, named] = /^remove_(own|other)_filters? (\w+)$/m.exec(stdin) ?? [];
  if (which === undefined) return;
  for (const id of portFilters.keys()) if ((id === named) === (which === 'own')) portFilters.delete(id);
}

/** Returns the value of a script's variable, up to its first quote. */
export function variableIn(script: string, name: string): string | undefined {
  return new RegExp(`^${name}='([^']*)'`, 'm').exec(script)?.[1];
}

function wantedBy(stdin: string): { parts: Set<string>; wanted: SettingsByPath } {
  const assignments = [...stdin.matchAll(/^([A-Z][A-Z_0-9]*)='((?:[^']|'\\'')*)'$/gm)];
  const parts = new Set<string>();
  const wanted: SettingsByPath = {};
  // The first variable is the name of the machine for messages.
  for (const [, variable = '', quoted = ''] of assignments.slice(1)) {
    const text = quoted.replaceAll("'\\''", "'");
    const known = variable === 'MACHINE' ? { part: 'hostname', places: () => ({ hostname: text }) } : PARTS[variable];
    if (!known) continue;
    parts.add(known.part);
    for (const [place, value] of Object.entries(known.places(text))) if (value !== '') wanted[place] = value;
  }
  return { parts, wanted };
}

function each(part: string, names: readonly string[], text: string): SettingsByPath {
  return Object.fromEntries(names.map((name) => [`${part}.${name.replace(/ .*/, '')}`, text]));
}
