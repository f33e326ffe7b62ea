/**
 * The new stacks that a run has begun to deploy. Pulumi records a resource only when its creation ends, so after a kill, these
 * stacks would look like somebody else's: a change would be refused as a takeover, and a removal would leave them running. The
 * provider notes them in a file, from which the command puts them into the state.
 */
import { appendFileSync, existsSync } from 'node:fs';
import { readText } from './read-text';

/** The environment variable with the path of the file. Plain `pulumi` doesn't set it. */
export const BEGUN_STACKS_VARIABLE = 'SWARM_BEGUN_STACKS';

export function noteBegunStack(urn: string): void {
  const file = process.env[BEGUN_STACKS_VARIABLE];
  if (file && existsSync(file)) appendFileSync(file, `${urn}\n`, { flush: true });
}

/** Returns the URNs of the stacks that the file lists. */
export function readBegunStacks(file: string): string[] {
  const read = readText(file);
  return 'text' in read ? read.text.split('\n').filter((line) => line.startsWith('urn:')) : [];
}
