/** The context that an operation gets from its caller, which is a command or a resource of the provider. */
import { type SubstepProgress } from '../core/progress';
import type { Notice } from '../core/swarm/data/refusals';

export interface StepContext {
  /** Aborted when the user cancels, or the time is up. */
  signal: AbortSignal;
  /** Shows what is going on, until the next such line. */
  status(message: string): void;
  /** Shows a line that stays in the output. */
  info(message: string): void;
  warn(message: string): void;
  /** Shows a sub-step, such as the copy of an image to one node, on its own line. Absent if only `status` is shown. */
  report?(progress: SubstepProgress): void;
  /**
   * What to do if no manager works. True: wait only while the managers elect a leader, and not for managers that are
   * off, as they may stay off for long. Default: wait for both.
   */
  waitsForElectionsOnly?: boolean;
}

/** Shows each notice as an info or a warning, by its level. */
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

/** Runs `work` as a sub-step with its own line. A failure isn't reported here, but by the step that contains it. */
export async function asSubstep(
  context: StepContext,
  label: string,
  machine: string,
  work: () => Promise<void>,
): Promise<void> {
  context.report?.({ state: 'running', label, machine });
  await work();
  context.report?.({ state: 'done', label, machine });
}
