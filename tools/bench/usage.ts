/** Measures processor time and memory of the processes behind a `pulumi` command, by role. */
import { readFileSync } from 'node:fs';
import { descendants } from './process';

const INTERVAL = 100; // ms
/** Clock ticks per second in /proc, which are the same on every Linux (proc_pid_stat(5), sysconf(_SC_CLK_TCK)). */
const TICKS = 100;

/** The program, the provider `swarm` and the plugin `command`. All other processes belong to the command line. */
export const roles = ['program', 'provider', 'command'] as const;
export type Role = (typeof roles)[number];

export interface Usage {
  /** User and system time of all processes of the role. */
  cpuSeconds: number;
  /** Highest peak memory of a single process. */
  peakBytes: number;
}

const NOTHING: Usage = { cpuSeconds: 0, peakBytes: 0 };

/** Observes all descendants of a process. */
export class UsageWatch {
  private readonly seen = new Map<number, Usage & { role: Role }>();
  private readonly timer: NodeJS.Timeout;

  constructor(private readonly pid: number) {
    this.timer = setInterval(() => {
      this.update();
    }, INTERVAL);
  }

  stop(): Record<Role, Usage> {
    clearInterval(this.timer);
    const usage = { program: NOTHING, provider: NOTHING, command: NOTHING };
    for (const { role, cpuSeconds, peakBytes } of this.seen.values()) {
      const sum = usage[role];
      usage[role] = {
        cpuSeconds: sum.cpuSeconds + cpuSeconds,
        peakBytes: Math.max(sum.peakBytes, peakBytes),
      };
    }
    return usage;
  }

  /** Updates the values. The kernel accumulates them, so only the time after the last update is missing. */
  private update(): void {
    for (const pid of descendants(this.pid)) {
      try {
        const role = roleOf(readFileSync(`/proc/${pid}/cmdline`, 'utf8'));
        const peak = role && peakBytes(readFileSync(`/proc/${pid}/status`, 'utf8'));
        if (!role || peak === undefined) continue;
        this.seen.set(pid, {
          role,
          peakBytes: peak,
          cpuSeconds: cpuSeconds(readFileSync(`/proc/${pid}/stat`, 'utf8')),
        });
      } catch {
        // The process ended after it was listed.
      }
    }
  }
}

/** @param commandLine of a process, with NUL characters between its arguments */
export function roleOf(commandLine: string): Role | undefined {
  if (commandLine.includes('\0provider-swarm\0')) return 'provider';
  if (/\0provider-command\0|pulumi-resource-command/.test(commandLine)) return 'command';
  return /^[^\0]*node\0.*@pulumi\/pulumi\/cmd\/run/.test(commandLine) ? 'program' : undefined;
}

/** Parses VmHWM, in KiB, of a /proc/<pid>/status file (proc_pid_status(5)). */
export function peakBytes(status: string): number | undefined {
  const kibibytes = /^VmHWM:\s+(\d+) kB$/m.exec(status)?.[1];
  return kibibytes === undefined ? undefined : Number(kibibytes) * 1024;
}

/**
 * Parses utime and stime of a /proc/<pid>/stat file. The process name before them may contain spaces and parentheses.
 */
export function cpuSeconds(stat: string): number {
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[11]) + Number(fields[12])) / TICKS;
}
