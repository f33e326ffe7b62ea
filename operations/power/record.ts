/**
 * A file in `.state/off/` with what the command `on` has to know about machines that are off. The command `off` writes
 * it. The hardware addresses stay in it afterwards, so that `on` can also wake the machines after a power cut.
 */
import { readFileSync } from 'node:fs';
import * as path from 'node:path';
import { parseRunRecord, writeRunRecord } from '../../core/run-records';

export interface PowerRecord {
  /** The command that has begun and not ended. */
  unfinished?: 'off' | 'on';
  /** Name of the manager that was switched off last: it has the newest state of the swarm. */
  lastManager?: string;
  /** Names of the machines that have received the command to power off. If they don't answer, they count as off. */
  switchedOff?: string[];
  /** Addresses of the network cards for Wake-on-LAN, by name of the machine. */
  hardwareAddresses: Record<string, string[]>;
}

/** Prints the addresses of a machine's network cards. Virtual interfaces, which have no device, are left out. */
export const LIST_HARDWARE_ADDRESSES = 'cat $(ls -d /sys/class/net/*/device | sed s/device$/address/)';

/** @param folder of the project */
export function writeRecord(folder: string, environment: string, record: PowerRecord): void {
  writeRunRecord(recordFile(folder, environment), record);
}

/** Returns an empty record if the environment was never switched off by `off`. */
export function readRecord(folder: string, environment: string): PowerRecord {
  const file = recordFile(folder, environment);
  try {
    return parseRunRecord(file, readFileSync(file, 'utf8')) as PowerRecord;
  } catch {
    return { hardwareAddresses: {} };
  }
}

export function recordFile(folder: string, environment: string): string {
  return path.join(folder, '.state', 'off', `${environment}.json`);
}
