/** Explains what is wrong with a node: its disk, or the error that keeps its engine out of the swarm. */
import { page } from '../../command-line';
import { type DiskUsage, freeSpaceText } from '../../hosts/usage';
import type { Cause } from '../cause';
import { reportsFullDisk } from './task';

export function fullDisk(node: string, disk: DiskUsage): Cause {
  return {
    cause: `the disk of ${node} is nearly full: ${freeSpaceText(disk)}`,
    fix: `free some space on ${node}: \`du -xh -d 3 ${disk.path} | sort -h\` there shows the largest folders; see ${page('recovery.md#full-disk')}`,
  };
}

/** Why an engine can't use its swarm state: the certificates and the Raft log in /var/lib/docker/swarm. */
export interface UnusableState {
  cause: string;
  /**
   * True if the state is damaged, or its certificate has really expired. False if only the machine's clock is wrong.
   */
  isLost: boolean;
}

/**
 * Explains `Swarm.Error` of an engine. Source of the texts: swarmkit, ca/certificates.go and
 * manager/state/raft/storage.go.
 * @param now by this computer's clock, in milliseconds since 1970
 * @returns undefined for an error that isn't about those files
 */
export function unusableState(error: string, now = Date.now()): UnusableState | undefined {
  const [, side, date = '', clock] =
    /not valid (after|before) (.+?), and it is currently (.+?): x509/.exec(error) ?? [];
  if (side !== undefined) {
    const limit = side === 'after' ? 'has expired' : 'begins';
    const isLost = side === 'after' && Date.parse(date) < now;
    return { cause: `its certificate for the swarm ${limit} on ${date}; its clock says ${clock}`, isLost };
  }
  const isDamaged = /\bWAL\b|snapshot|error while (loading|validating)/.test(error) && !reportsFullDisk(error);
  return isDamaged ? { cause: `its swarm state is damaged: ${error}`, isLost: true } : undefined;
}
