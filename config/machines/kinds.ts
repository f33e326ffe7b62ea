/**
 * The traits of each kind of machine (`machines.kind`), so that other code asks for a trait instead of listing kinds.
 */
import type { EnvironmentFile } from '../schema';

type MachineKind = EnvironmentFile['machines']['kind'];

export interface MachineTraits {
  /** True if the program creates the machines, so that `down` deletes them with their disks. */
  isCreated: boolean;
  /** True if they run on this computer, so that everybody has their own machines and their own state. */
  isLocal: boolean;
  /** True if they need the scripts in lab/, which a clone has and the npm package lacks. */
  needsLab: boolean;
  /** True if they need Pulumi's package and plugin for AWS, and a login there. */
  needsAws: boolean;
  /** True if the environment file shows whether a run replaces a machine. Otherwise only a preview can tell. */
  isPredictable: boolean;
  /** The setting whose rules open published ports. With `machines.publish`, a port without a rule is closed. */
  portRules: 'hosts.firewall.allow' | 'machines.publish';
}

const MACHINE_KINDS: Readonly<Record<MachineKind, MachineTraits>> = {
  existing: {
    isCreated: false,
    isLocal: false,
    needsLab: false,
    needsAws: false,
    isPredictable: true,
    portRules: 'hosts.firewall.allow',
  },
  containers: {
    isCreated: true,
    isLocal: true,
    needsLab: false,
    needsAws: false,
    isPredictable: true,
    portRules: 'hosts.firewall.allow',
  },
  uml: {
    isCreated: true,
    isLocal: true,
    needsLab: true,
    needsAws: false,
    isPredictable: true,
    portRules: 'hosts.firewall.allow',
  },
  virtualbox: {
    isCreated: true,
    isLocal: true,
    needsLab: false,
    needsAws: false,
    isPredictable: false,
    portRules: 'hosts.firewall.allow',
  },
  aws: {
    isCreated: true,
    isLocal: false,
    needsLab: false,
    needsAws: true,
    isPredictable: false,
    portRules: 'machines.publish',
  },
};

/** For a file that is invalid, or leaves the settings to a program. */
const UNKNOWN_KIND: MachineTraits = { ...MACHINE_KINDS.existing, isPredictable: false };

/** @param kind the value of `machines.kind`, which needn't be validated */
export function traitsOf(kind: unknown): MachineTraits {
  return typeof kind === 'string' && Object.hasOwn(MACHINE_KINDS, kind)
    ? MACHINE_KINDS[kind as MachineKind]
    : UNKNOWN_KIND;
}
