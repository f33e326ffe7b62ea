/** The context that an operation gets from its caller, which is a command or a resource of the provider. */
import { type PartProgress } from '../core/progress';
import type { Notice } from '../core/swarm/data/refusals';

export interface StepContext {
  /** Aborted when the user cancels, or the time is up. */
  signal: AbortSignal;
  /** Shows what is going on, until the next such line. */
  status(message: string): void;
  /** Shows a line that stays in the output. */
  info(message: string): void;
  warn(message: string): void;
  /** Shows a part of the work on a line of its own. Absent where only the status is shown. */
  report?(progress: PartProgress): void;
  /** True to wait for an election, but not for managers that are off, as they may stay off for long. Default: false. */
  waitsForElectionsOnly?: boolean;
}

export function tell(notices: readonly Notice[], context: Pick<StepContext, 'info' | 'warn'>): void {
  for (const { level, text } of notices) context[level](text);
}

/** Prints a line about a machine. */
export type MachineLog = (machine: string, message: string) => void;

/** Returns a context that prints all its messages as lines about a machine, and repeated ones once. */
export function loggingContext(machine: string, signal: AbortSignal, log: MachineLog): StepContext {
  let shown = '';
  const show = (message: string): void => {
    if (message !== shown) log(machine, message);
    shown = message;
  };
  return { signal, status: show, info: show, warn: show };
}

/** Shows `work` on a line of its own. If the work fails, the end of its step says so. */
export async function asPart(
  context: StepContext,
  label: string,
  machine: string,
  work: () => Promise<void>,
): Promise<void> {
  context.report?.({ state: 'running', label, machine });
  await work();
  context.report?.({ state: 'done', label, machine });
}
