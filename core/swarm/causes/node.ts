/** Explains what is wrong with a node: its disk, a stopped engine, or the error that keeps its engine out of the swarm. */
import { page } from '../../command-line';
import { type Disk, freeSpaceText } from '../../hosts/usage';
import type { Cause } from '../cause';

export const STOPPED_DOCKER: Cause = {
  cause: 'the machine runs, but Docker is stopped',
  fix: 'run `systemctl start docker` there, or `up` with --refresh; if it stops again, `journalctl -u docker` says why',
};

export const LOCKED: Cause = {
  cause: 'it is locked',
  fix: '`up` with --refresh unlocks the managers of the environment',
};

export function fullDisk(node: string, disk: Disk): Cause {
  return {
    cause: `the disk of ${node} is nearly full: ${freeSpaceText(disk)}`,
    fix: `free some space on ${node}: \`docker system df\` there shows what Docker takes; see ${page('recovery.md#full-disk')}`,
  };
}

/**
 * Explains `Swarm.Error` of an engine. Source of the texts: swarmkit, ca/certificates.go, checkCertValidity.
 * @returns undefined if it isn't about the node's certificate
 */
export function invalidCertificate(error: string, role: 'manager' | 'worker'): Cause | undefined {
  const [, side, date = '', now = ''] =
    /not valid (after|before) (.+?), and it is currently (.+?): x509/.exec(error) ?? [];
  if (side === undefined) return undefined;
  const clock = 'correct the clock of the machine, and restart Docker there';
  if (side === 'before')
    return { cause: `its certificate for the swarm begins on ${date}, but its clock says ${now}`, fix: clock };
  const renewal =
    role === 'worker'
      ? 'run `docker swarm leave --force` there, and then `up` with --refresh'
      : `see ${page('recovery.md#expired-certificates')}`;
  return {
    cause: `its certificate for the swarm has expired on ${date}; its clock says ${now}`,
    fix: `if that date is wrong, ${clock}; otherwise ${renewal}`,
  };
}
