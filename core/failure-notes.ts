/**
 * After a failure, `up` runs Pulumi again for the other resources (command/deploy/passes.ts). Each pass has new provider
 * processes, which learn from a file what has failed in the earlier ones. The notes hold names, and no messages.
 */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';

/** Environment variable with the path of the file. */
export const NOTES_VARIABLE = 'SWARM_FAILURES';

/** Ends the names of resources that only tell a host about the others. Their failure prevents no deletion. */
export const MEMBERS_SUFFIX = '-members';

export interface FailureNote {
  /** Name of the provider resource; environments of a program may have machines of the same name. */
  provider: string;
  /**
   * `wait`: the resource only stopped waiting for another one, so the next pass can try it again.
   * `contained`: the state is still true after the resource's failure, so the next run needs no refresh.
   */
  kind: 'machine' | 'stack' | 'build' | 'rolling update' | 'wait' | 'contained';
  /** Of the machine, the stack or the build; for the last two kinds, the URN of the resource. */
  name: string;
}

export function appendNote(file: string, note: FailureNote): void {
  appendFileSync(file, `${JSON.stringify(note)}\n`);
}

export function readNotes(file: string): FailureNote[] {
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : [];
  return lines.filter((line) => line !== '').map((line) => JSON.parse(line) as FailureNote);
}

/** Set by the command to the name of the environment if the state may lack the work of a killed run. */
export const CONTINUED = 'SWARM_CONTINUED';

/** The cause of a failed image on every node but the first, as all of them wait for the same build. */
export const SEE_OTHER_NODE = 'see the error of another node’s image';
