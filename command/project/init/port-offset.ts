/** Chooses where the ports of a new environment on containers open, so that it can run beside the project's others. */
import { readdirSync, readFileSync } from 'node:fs';
import * as path from 'node:path';

const FIRST = 8000;

/** With a step of 8000, port 8080 of one environment would meet port 80 of the next. */
const STEP = 10_000;

/** Leaves room for ports up to 17535. */
const LAST = 48_000;

export function freePortOffset(folder: string): number {
  const files = readdirSync(folder).filter((name) => /^Pulumi\..+\.yaml$/.test(name));
  // Not parsed, as a mistake in another environment must not stop `init`.
  const taken = files.map((name) => /portOffset: (\d+)/.exec(readFileSync(path.join(folder, name), 'utf8'))?.[1]);
  let offset = FIRST;
  while (offset < LAST && taken.includes(String(offset))) offset += STEP;
  return offset;
}
