/**
 * Runs a function, and measures the processor time of this thread. The computer may be busy with other processes, and
 * other threads of this one with the garbage of earlier test files.
 */
export function timed<Result>(work: () => Result): { result: Result; milliseconds: number } {
  const before = process.threadCpuUsage();
  const result = work();
  const { user, system } = process.threadCpuUsage(before);
  // Only the sum is exact: Linux estimates the two shares from samples.
  return { result, milliseconds: (user + system) / 1000 };
}
