/** Runs a function, and measures the processor time of this process, as the computer may be busy with others. */
export function timed<Result>(work: () => Result): { result: Result; milliseconds: number } {
  const before = process.cpuUsage().user;
  const result = work();
  return { result, milliseconds: (process.cpuUsage().user - before) / 1000 };
}
