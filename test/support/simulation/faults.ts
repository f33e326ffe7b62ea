/** Injects faults into simulated machines. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type SimulatedMachine } from './machines/machine';
import { type Refusal } from './docker/refusal';

export interface Fault {
  /** Name of the machine that receives the request. Default: any. */
  machine?: string;
  /** A request such as `POST /swarm/join`, or a command such as `exec facts`. */
  request: string | RegExp;
  /** Before the request is executed, or after that but before the answer. Default: before. */
  when?: 'before' | 'after';
  /** Number of times that the fault occurs. Default: 1. */
  times?: number;
  /** Delay of the answer in milliseconds. */
  delay?: number;
  /** Error to return instead of the answer. */
  refusal?: Refusal;
  /** Function to run before the answer, such as `(machine) => machine.setPower('off')`. */
  happens?: (machine: SimulatedMachine) => void | Promise<void>;
}

export class Faults {
  private readonly pending: (Fault & { left: number })[] = [];

  add(fault: Fault): void {
    this.pending.push({ ...fault, left: fault.times ?? 1 });
  }

  clear(): void {
    this.pending.length = 0;
  }

  /** True if a fault is still to occur at this request. */
  awaits(machine: SimulatedMachine, request: string): boolean {
    return this.pending.some((fault) => fault.left > 0 && concerns(fault, machine, request));
  }

  before(machine: SimulatedMachine, request: string): Promise<void> {
    return this.strike(machine, request, 'before');
  }

  after(machine: SimulatedMachine, request: string): Promise<void> {
    return this.strike(machine, request, 'after');
  }

  private async strike(machine: SimulatedMachine, request: string, when: Fault['when']): Promise<void> {
    for (const fault of this.pending) {
      if (fault.left === 0 || (fault.when ?? 'before') !== when || !concerns(fault, machine, request)) continue;
      fault.left--;
      if (fault.delay !== undefined) await sleep(fault.delay);
      await fault.happens?.(machine);
      if (fault.refusal) throw fault.refusal;
    }
  }
}

function concerns(fault: Fault, machine: SimulatedMachine, request: string): boolean {
  if (fault.machine !== undefined && fault.machine !== machine.name) return false;
  return typeof fault.request === 'string' ? fault.request === request : fault.request.test(request);
}
