/** Decides which end-to-end test files `make test-all` runs, and in which order. */

/** Seconds by test file. */
export type Durations = Readonly<Partial<Record<string, number>>>;

/** Estimated seconds for a file without a measurement. */
const UNMEASURED = 120;

/** Files that assert how long something takes. */
const ALONE = ['incidents', 'swarm'];

/** Files with emulated processors, which take two hours by themselves. They run only on request, before a release. */
const EMULATED = ['odroid', 'virtualbox-boot'];

/**
 * Selects the requested test files, or all but those with emulated processors.
 * @throws RangeError for an unknown name
 */
export function choose(all: readonly string[], only: readonly string[]): string[] {
  const unknown = only.filter((name) => !all.includes(name));
  if (unknown.length > 0) throw new RangeError(`unknown test file ${unknown.join(', ')}; available: ${all.join(' ')}`);
  return all.filter((name) => (only.length === 0 ? !EMULATED.includes(name) : only.includes(name)));
}

/** Returns the files that haven't passed yet, or all of them if none is left. */
export function remaining(chosen: readonly string[], passed: readonly string[]): string[] {
  const left = chosen.filter((name) => !passed.includes(name));
  return left.length === 0 ? [...chosen] : left;
}

/** Sorts the files by duration, longest first, so that a long one doesn't run alone at the end. */
export function longestFirst(names: readonly string[], durations: Durations): string[] {
  return [...names].sort((a, b) => secondsOf(b, durations) - secondsOf(a, durations));
}

/** Divides the files into those that may run at the same time, and those that run alone. */
export function divide(names: readonly string[]): { together: string[]; alone: string[] } {
  return {
    together: names.filter((name) => !ALONE.includes(name)),
    alone: names.filter((name) => ALONE.includes(name)),
  };
}

/** Estimates the total time in seconds, if `atOnce` files run at the same time. */
export function estimate(names: readonly string[], durations: Durations, atOnce: number): number {
  const ends = Array<number>(atOnce).fill(0);
  for (const name of names) {
    const first = ends.indexOf(Math.min(...ends));
    ends[first] = (ends[first] ?? 0) + secondsOf(name, durations);
  }
  return Math.max(...ends);
}

function secondsOf(name: string, durations: Durations): number {
  return durations[name] ?? UNMEASURED;
}
