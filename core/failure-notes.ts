/**
 * After a failure, `up` runs Pulumi again for the other resources (command/deploy/passes.ts). Each pass has new
 * provider processes, which learn from a file what has failed in the earlier ones. The notes have names, and no
 * messages.
 */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';

/** Environment variable with the path of the file. */
export const NOTES_VARIABLE = 'SWARM_FAILURES';

/**
 * The end of the name of a resource that only tells a host about the other hosts, such as `node2-members`. If it fails,
 * later passes still delete resources: a host that is off mustn't keep a node from leaving.
 */
export const MEMBERS_SUFFIX = '-members';

export interface FailureNote {
  /** Name of the provider resource; environments of a program may have machines of the same name. */
  provider: string;
  /**
   * What has failed. Two kinds say more about the failure of a resource:
   * `wait`: the resource only stopped waiting for another one, so the next pass can try it again.
   * `contained`: the state is still true after the resource's failure, so the next run needs no refresh.
   */
  kind: 'machine' | 'stack' | 'build' | 'rolling update' | 'wait' | 'contained';
  /** Name of the machine, the stack or the build; for `wait` and `contained`, the URN of the resource. */
  name: string;
}

export function appendNote(file: string, note: FailureNote): void {
  appendFileSync(file, `${JSON.stringify(note)}\n`);
}

export function readNotes(file: string): FailureNote[] {
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : [];
  return lines.filter((line) => line !== '').map((line) => JSON.parse(line) as FailureNote);
}

/**
 * Environment variable that tells the provider that this run continues a killed run, whose work the state may lack. The
 * command sets it to the name of the environment.
 */
export const CONTINUED = 'SWARM_CONTINUED';

/** All nodes wait for the same build of an image. If it fails, the first node reports why, and the others this. */
export const SEE_OTHER_NODE = 'see the error of another node’s image';
