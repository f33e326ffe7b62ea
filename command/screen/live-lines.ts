/**
 * Shows the "live lines": the steps that are running right now. On a terminal, they are redrawn in place below the
 * permanent output. A log, as in CI, can't be redrawn, so it gets them whenever it has been quiet for a while.
 */
import { formatFor, isTerminal, print } from '../terminal/print';

/** The times on the lines are whole seconds. */
const REDRAW_MS = 200;

/** A log gets the current lines after this time without any other line. */
const QUIET_MS = 20_000;

export interface LiveLines {
  /** True if the lines are replaced in place. */
  isRedrawn: boolean;
  /** Shows the lines that `current` returns, from now until `stop`. */
  start(current: () => string[]): void;
  stop(): void;
  /** Prints a text that stays. */
  print(text: string): void;
}

export async function openLiveLines(): Promise<LiveLines> {
  return isTerminal(process.stdout) ? onTerminal() : inLog();
}

async function onTerminal(): Promise<LiveLines> {
  const { createLogUpdate } = await import('log-update');
  // To hide the cursor, the library would install its own handlers for signals.
  const region = createLogUpdate(process.stdout, { showCursor: true });
  let timer: NodeJS.Timeout | undefined;
  return {
    isRedrawn: true,
    start(current) {
      const draw = (): void => {
        region(formatFor(process.stdout, current().join('\n')));
      };
      draw();
      timer = setInterval(draw, REDRAW_MS).unref();
    },
    stop() {
      clearInterval(timer);
      region.clear();
    },
    print(text) {
      region.clear();
      print(text);
    },
  };
}

export function inLog(): LiveLines {
  let timer: NodeJS.Timeout | undefined;
  return {
    isRedrawn: false,
    start(current) {
      timer = setInterval(() => {
        for (const line of current()) print(line);
      }, QUIET_MS).unref();
    },
    stop() {
      clearInterval(timer);
      timer = undefined;
    },
    print(text) {
      timer?.refresh();
      print(text);
    },
  };
}
