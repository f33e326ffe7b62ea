/** Inputs and outputs of the resource Host. */
import { type HostInputs } from '../../../core/settings/values';
import { type Checked } from '../../run/outages/unchecked';

export type { HostInputs } from '../../../core/settings/values';

/**
 * The parts of a host: the inputs that are each inspected and set up by scripts of their own (parts.ts). They are in
 * the order of their set-up, as later parts may need earlier ones.
 */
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

/**
 * Settings as texts, by a path that begins with the name of their part, such as `sysctl.vm.max_map_count`. Long values
 * are replaced by a digest.
 */
export type SettingsByPath = Record<string, string>;

export interface HostOutputs extends Checked {
  name: string;
  /** The settings as they were last read from the machine. */
  found: SettingsByPath;
  /**
   * Drift: for each setting that a refresh has found changed, its value after the last set-up. The text is empty if the
   * setting didn't exist then.
   */
  expected?: SettingsByPath;
  /** Digest of the names, addresses and keys of the other hosts. Stored states have it under this name. */
  told?: string;
  /** While a change of `firewall.allow` waits for the machine, which is down: the wanted rules that it has already. */
  appliedRules?: NonNullable<HostInputs['firewall']>['allow'];
}

/** Returns the part that a path belongs to: `sysctl` for `sysctl.vm.max_map_count`. */
export function partOf(path: string): string {
  return path.split('.', 1)[0] ?? '';
}
