/**
 * Chooses `machines.portOffset` for a new environment whose machines are containers. With the offset 8000, the swarm's
 * port 80 opens at 127.0.0.1:8080. Each environment of a project gets another offset, so that they can run side by
 * side.
 */
import { readdirSync, readFileSync } from 'node:fs';
import * as path from 'node:path';

const FIRST = 8000;

/** With a step of 8000, port 8080 of one environment and port 80 of the next would both open at 16080. */
const STEP = 10_000;

/** The highest offset. It leaves room for published ports up to 17535, as port numbers end at 65535. */
const LAST = 48_000;

/** Returns the first of 8000, 18000, … that no environment file in the folder has; 48000 if all are taken. */
export function freePortOffset(folder: string): number {
  const files = readdirSync(folder).filter((name) => /^Pulumi\..+\.yaml$/.test(name));
  // The files are searched and not parsed, as a mistake in another environment must not stop `init`.
  const taken = files.map((name) => /portOffset: (\d+)/.exec(readFileSync(path.join(folder, name), 'utf8'))?.[1]);
  let offset = FIRST;
  while (offset < LAST && taken.includes(String(offset))) offset += STEP;
  return offset;
}
