/** Inputs and outputs of the resource Host. */
import { type HostInputs } from '../../../core/settings/values';
import { type Checked } from '../../run/outages/unchecked';

export type { HostInputs } from '../../../core/settings/values';

/** In the order of their set-up: later parts may need earlier ones. */
export const PART_NAMES = [
  'hostname',
  'packages',
  'kernelModules',
  'sysctl',
  'registryAuthorities',
  'dockerDisk',
  'entries',
  'sshKeys',
  'firewall',
  'openSwarmPorts',
  'nfs',
] as const satisfies readonly (keyof HostInputs)[];

export type PartName = (typeof PART_NAMES)[number];

/** The settings to set up on a host. */
export type HostPartInputs = Pick<HostInputs, PartName>;

/** Values by path, such as `sysctl.vm.max_map_count`, which begins with the part. Long values are replaced by a digest. */
export type SettingsByPath = Record<string, string>;

export interface HostOutputs extends Checked {
  name: string;
  /** Actual state of the parts. */
  found: SettingsByPath;
  /** Values that were set, for the settings where a refresh found others; empty for settings that should not exist. */
  expected?: SettingsByPath;
  /** Digest of the names, addresses and keys of the other hosts. Stored states have it under this name. */
  told?: string;
  /** While the host is pending: the rules of `firewall.allow` that the machine has already. */
  appliedRules?: NonNullable<HostInputs['firewall']>['allow'];
}

/** Returns the part that a path belongs to. */
export function partOf(place: string): string {
  return place.split('.', 1)[0] ?? '';
}
