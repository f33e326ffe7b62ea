/** Reads logs from several sources, and prints their lines in the order of time, each with its label. */
import type { ServiceLogOptions } from '../../core/docker/requests';
import type { LogLine } from '../../core/docker/service-log';
import { printInOrder } from './log-order';
import type { TimedLine } from './log-sorter';

export interface LogOptions extends ServiceLogOptions {
  /** True if each line begins with its time. */
  timestamps?: boolean;
}

export interface LogSource {
  read(): AsyncIterable<LogLine>;
  /** Returns what comes before the text of a line, such as its node. */
  labelOf(line: LogLine): string;
  /** Reports why the log couldn't be read. If it throws, the command fails after the lines so far. */
  onError(error: unknown): void;
}

/** `2026-01-31T12:00:00.123`, of a time with nine decimals. */
const TIME_LENGTH = 23;

/** @param onLine is called when a line arrives, which may be long before it is printed */
export function printSources(
  sources: readonly LogSource[],
  options: LogOptions,
  signal: AbortSignal,
  onLine?: () => void,
): Promise<void> {
  const { follow, timestamps } = options;
  const read = async (source: LogSource, add: (line: TimedLine) => void): Promise<void> => {
    try {
      let time = '';
      for await (const line of source.read()) {
        onLine?.();
        // A line without a time stays behind the line before it.
        time = line.time ?? time;
        const shownTime = timestamps ? [formatTime(time)] : [];
        add({ time, text: [...shownTime, source.labelOf(line), line.text].join('  ') });
      }
    } catch (error) {
      // After Ctrl-C, errors of the closed connection don't matter.
      if (!signal.aborted) source.onError(error);
    }
  };
  const readAll = async (add: (line: TimedLine) => void): Promise<void> => {
    await Promise.all(sources.map((source) => read(source, add)));
  };
  return printInOrder(readAll, { follow, signal });
}

function formatTime(time: string): string {
  return time === '' ? ' '.repeat(TIME_LENGTH + 1) : `${time.slice(0, TIME_LENGTH)}Z`;
}
