/** Keeps the resources of a run from repeating one another's messages. Any resource adds to it, at any time. */
export class Notices {
  private readonly shown = new Set<string>();
  private readonly busyMachines = new Set<string>();

  /** Returns true the first time it gets a message, so that a message for many resources is shown in full only once. */
  isFirstTime(message: string): boolean {
    const isFirst = !this.shown.has(message);
    this.shown.add(message);
    return isFirst;
  }

  /** Records that this run changes a machine or tries to reach it, so the machine's own resources report on it. */
  markBusy(machine: string): void {
    this.busyMachines.add(machine);
  }

  /** Returns true, once, if nothing else in this run reports that a machine is Down. */
  shouldReportDown(machine: string): boolean {
    return !this.busyMachines.has(machine) && this.isFirstTime(`${machine} is Down`);
  }
}
