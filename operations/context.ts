/** The context that an operation gets from its caller, which is a command or a resource of the provider. */

export interface StepContext {
  /** Aborted when the user cancels, or the time is up. */
  signal: AbortSignal;
  /** Shows what is going on, until the next such line. */
  status(message: string): void;
  /** Shows a line that stays in the output. */
  info(message: string): void;
  warn(message: string): void;
  /** True to wait for an election, but not for managers that are off, as they may stay off for long. Default: false. */
  waitsForElectionsOnly?: boolean;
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
