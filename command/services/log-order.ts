/**
 * Prints the lines of `logs` in the order of time. Docker sends the lines of tasks mixed, as they arrive from the
 * nodes, so they are collected and sorted first. Without --follow, they are printed at the end. With --follow, the
 * backlog (the lines from before the command's start) is printed once it seems complete, and later lines in short
 * batches.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { LogSorter, type TimedLine } from './log-sorter';

/** With --follow, new lines are collected, sorted and printed at this interval. */
const BATCH_MS = 200;
/** The engine doesn't mark where the backlog of --follow ends. It counts as complete after this time without an old line. */
const BACKLOG_GAP_MS = 1000;
/** Limits the wait for the backlog, as all lines of a node whose clock is slow seem to be old. */
const BACKLOG_LIMIT_MS = 30_000;
/** Without --follow, a log that stalls for this time is printed as far as it has arrived: a node may be unreachable. */
const STALL_MS = 10_000;
/** Printing is synchronous, so Ctrl-C and the connections get a turn after this many lines. */
const LINES_PER_TURN = 1000;

/** @param read reads the logs, and passes each line to `add`. If it fails, the lines so far are still printed. */
export async function printInOrder(
  read: (add: (line: TimedLine) => void) => Promise<void>,
  { follow, signal }: { follow?: boolean; signal: AbortSignal },
): Promise<void> {
  const start = Date.now();
  let sorter = new LogSorter();
  /** When the last line arrived. With --follow, lines that were written after the start don't count, except the first. */
  let lastArrival: number | undefined;
  const reading = read((line) => {
    sorter.add(line);
    const isOld = !follow || Date.parse(line.time) < start;
    if (isOld || lastArrival === undefined) lastArrival = Date.now();
  });
  const quietMs = (): number => (lastArrival === undefined ? 0 : Date.now() - lastArrival);
  const isBacklogComplete = (): boolean => quietMs() >= BACKLOG_GAP_MS || Date.now() - start >= BACKLOG_LIMIT_MS;
  const hasStalled = (): boolean => quietMs() >= STALL_MS;
  const isDue = follow ? isBacklogComplete : hasStalled;
  const printBatch = async (): Promise<void> => {
    const batch = sorter;
    sorter = new LogSorter();
    let count = 0;
    for (const text of batch.sorted()) {
      console.log(text);
      if (++count % LINES_PER_TURN > 0) continue;
      await nextTurn();
      if (signal.aborted) return;
    }
  };
  let printing = Promise.resolve();
  const timer = setInterval(() => {
    printing = printing.then(() => (isDue() ? printBatch() : undefined));
  }, BATCH_MS);
  try {
    await reading;
  } finally {
    clearInterval(timer);
    await printing.then(printBatch);
  }
}
