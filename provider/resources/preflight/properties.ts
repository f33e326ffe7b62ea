/** Inputs and outputs of the resource Preflight. */
import { DATA_PATH_PORT } from '../../../core/settings/cluster';
import { type PreflightInputs } from '../../../core/settings/values';
import { ETHERNET_MTU } from '../../../core/swarm/mtu';
import { type PreflightSettings } from '../../../core/swarm/preflight/machine';
import { type MeasuredMtu } from '../../../core/swarm/preflight/path-mtu';
import { type PreviewInputs } from '../../protocol/resource';
import { getResolved } from '../../run/inputs';

export type { PreflightInputs, PreflightMachine } from '../../../core/settings/values';

/** What was found on a machine. */
export interface FoundMachine {
  /** Advertise address, declared or chosen. */
  address: string;
  /** Port of its SSH server inside the network of the machines. Default 22. */
  sshPort?: number;
  role: 'manager' | 'worker';
  hostKey?: string;
  kernelVersion: string;
  architecture: string;
  /** Such as `debian 13`. */
  distribution: string;
  /**
   * Set if an interface has a public IPv4 address. IPv6 doesn't count, as most machines in a home network have a public
   * IPv6 address too.
   */
  isPublic?: true;
  /** Largest IP packet between it and other machines, if that is less than 1500 bytes. */
  mtu?: number;
  /** Set if its interface has a larger MTU than the network between the machines. */
  sendsTooLarge?: true;
}

export interface PreflightOutputs {
  /** What was found on each machine when it passed, by name. */
  found: Record<string, FoundMachine>;
  /** Settings that the machines were checked for. */
  settings: PreflightSettings;
  /** Set if a refresh found all managers off. The next update checks this first. */
  areOff?: true;
}

/**
 * Returns the machine with its measured MTU, which is only stored if it is below 1500. Without a measurement, the last
 * known MTU stays.
 */
export function withMeasuredMtu(machine: FoundMachine, measured: MeasuredMtu | undefined): FoundMachine {
  if (!measured) return machine;
  const { mtu, ofInterface } = measured;
  return {
    ...machine,
    mtu: mtu < ETHERNET_MTU ? mtu : undefined,
    sendsTooLarge: mtu < ofInterface ? true : undefined,
  };
}

/**
 * Returns the settings that the machines are checked for.
 * @param before the settings of the last run: if `encryptedNetworks` isn't declared, it stays as it was
 */
export function settingsOf(
  inputs: Pick<PreflightInputs, keyof PreflightSettings>,
  before: PreflightSettings | undefined,
): PreflightSettings {
  const {
    dataPathPort = DATA_PATH_PORT,
    encryptedNetworks = before?.encryptedNetworks ?? false,
    architecture,
  } = inputs;
  return { dataPathPort, encryptedNetworks, ...(architecture === undefined ? {} : { architecture }) };
}

/** Returns the settings to check for; undefined while one of them is unknown. */
export function knownSettings(
  news: PreviewInputs<PreflightInputs>,
  before: PreflightSettings | undefined,
): PreflightSettings | undefined {
  const { dataPathPort, encryptedNetworks, architecture } = news;
  const known = getResolved({ dataPathPort, encryptedNetworks, architecture } as Omit<PreflightInputs, 'machines'>);
  return known && settingsOf(known, before);
}
