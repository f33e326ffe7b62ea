/** Parses the output of usage.sh, which says how full and how busy a machine is, and formats the figures. */
import { JSON_FILE } from '../engine/daemon-file';
import { type LogDefault } from '../swarm/services/log-limit';
import { sizeText } from '../text/sizes';
import { wholeNumber } from './numbers';

/** Sizes are bytes. */
export interface DiskUsage {
  /** Where it is mounted. */
  path: string;
  used: number;
  free: number;
  /** From 0 to 1; 0 for a file system without a fixed number of inodes. */
  inodesUsed: number;
}

/** Figures that the machine didn't give are absent. */
export interface Usage {
  /** Bytes. `available` includes the caches that the kernel would give up. */
  memory?: { total: number; available: number };
  /** The fullest of the file systems with the system and with Docker's data. */
  disk?: DiskUsage;
  /** Average of five minutes. */
  load?: number;
  processors?: number;
  /** Seconds that its clock is ahead of this computer's; 0 if the difference is too small to measure. */
  clockAheadSeconds?: number;
  isDockerStopped?: boolean;
  /** Absent if Docker starts at boot, or if that is unknown. */
  isDockerDisabled?: true;
  /** The systemd timers of scheduled jobs that don't run. Absent if there are none. */
  stoppedTimers?: string[];
  /** From daemon.json and the flags of the running engine. */
  logDefault?: LogDefault;
}

/**
 * A disk is nearly full if 90% is used and less than 5 GB is free. The share alone would flag large disks with plenty
 * of room, and the size alone would flag every small disk.
 */
const NEARLY_FULL = { share: 0.9, freeBytes: 5e9 };
const FEW_INODES = 0.95;

/**
 * @param text output of usage.sh
 * @param asked when the script was started, and when it had answered: milliseconds since 1970
 */
export function parseUsage(text: string, asked: { begin: number; end: number }): Usage {
  const numberAfter = (key: string): number | undefined =>
    wholeNumber(new RegExp(`^${key} *(\\d{1,15})\\b`, 'm').exec(text)?.[1]);
  const [total, available, clock] = ['MemTotal:', 'MemAvailable:', 'clock='].map(numberAfter);
  const load = /^load=[\d.]+ (\d{1,6}\.\d+) /m.exec(text)?.[1];
  return {
    memory: total && available !== undefined ? { total: total * 1024, available: available * 1024 } : undefined,
    disk: disksIn(text).sort((one, other) => fullnessOf(other) - fullnessOf(one))[0],
    load: load === undefined ? undefined : Number(load),
    processors: numberAfter('processors='),
    isDockerStopped: /^docker=stopped$/m.test(text),
    isDockerDisabled: /^boot=disabled$/m.test(text) || undefined,
    stoppedTimers: text.match(/(?<=^stopped=)[\w.-]+$/gm) ?? undefined,
    logDefault: logDefaultIn(text),
    clockAheadSeconds: clock === undefined ? undefined : secondsAhead(clock, asked),
  };
}

/** The machine read its clock at some time during the call, so only the distance from that interval counts. */
function secondsAhead(clock: number, asked: { begin: number; end: number }): number {
  const nearestTimeOfCall = Math.min(Math.max(clock, seconds(asked.begin)), seconds(asked.end));
  return clock - nearestTimeOfCall;
}

/**
 * Reads the line `logs=`, which has the parts of daemon.json and of the engine's flags that are about logs, such as
 * `--log-driver=local`. Returns undefined if the engine is stopped, or its settings couldn't be read.
 */
function logDefaultIn(text: string): LogDefault | undefined {
  const settings = /^logs=(.*)$/m.exec(text)?.[1];
  if (settings === undefined || settings.includes('Permission denied')) return undefined;
  // There may be several drivers, as the flags of engines in containers are printed too. Any other than the default
  // wins.
  const drivers = [...settings.matchAll(/log-driver[" :=]+(\S+)/g)].map(([, name]) => name);
  return { driver: drivers.find((name) => name !== JSON_FILE) ?? JSON_FILE, hasMaxSize: settings.includes('max-size') };
}

function seconds(milliseconds: number): number {
  return Math.floor(milliseconds / 1000);
}

function disksIn(text: string): DiskUsage[] {
  return [...text.matchAll(/^disk= *(\d{1,15}) +(\d{1,15}) +(\d{1,3}%|-) +(.+)$/gm)].map(
    ([, used, free, inodes = '', path = '']) => ({
      path,
      used: Number(used) * 1024,
      free: Number(free) * 1024,
      inodesUsed: (parseInt(inodes, 10) || 0) / 100,
    }),
  );
}

/** As df counts: without the blocks that are reserved for root. */
function usedShare({ used, free }: DiskUsage): number {
  return used === 0 ? 0 : used / (used + free);
}

/** Ranks disks: a nearly full one comes before all others, and otherwise the used share decides. */
function fullnessOf(disk: DiskUsage): number {
  return usedShare(disk) + (isNearlyFull(disk) ? 1 : 0);
}

export function isNearlyFull(disk: DiskUsage): boolean {
  return (usedShare(disk) >= NEARLY_FULL.share && disk.free < NEARLY_FULL.freeBytes) || lacksInodes(disk);
}

export function lacksInodes({ inodesUsed }: DiskUsage): boolean {
  return inodesUsed >= FEW_INODES;
}

/** Returns `8 MB of 5.2 GB free on /`. */
export function freeSpaceText(disk: DiskUsage): string {
  const { path, used, free, inodesUsed } = disk;
  const inodes = lacksInodes(disk) ? `, and ${percent(inodesUsed)} of its inodes in use` : '';
  return `${sizeText(free)} of ${sizeText(used + free)} free on ${path}${inodes}`;
}

/** Returns the table cells for memory, disk and load. The load is followed by the number of processors: `0.42/4`. */
export function usageCells({ memory, disk, load, processors }: Usage = {}): [string, string, string] {
  return [
    memory ? `${percent(1 - memory.available / memory.total)} of ${sizeText(memory.total)}` : '-',
    disk ? `${percent(usedShare(disk))} of ${sizeText(disk.used + disk.free)}` : '-',
    load === undefined ? '-' : `${load.toFixed(2)}${processors ? `/${processors}` : ''}`,
  ];
}

function percent(share: number): string {
  return `${Math.round(share * 100)}%`;
}
